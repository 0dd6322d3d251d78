/**
 * JSON documents, JSONPath and the {@code JSON.*} commands; docs/internals/json.md has the design.
 * Other packages use {@link io.engramdb.node.json.JsonDocument} and {@link
 * io.engramdb.node.json.JsonPath}.
 */
@NullMarked
package io.engramdb.node.json;

import org.jspecify.annotations.NullMarked;
