/**
 * Copies a running Redis-compatible server into a cluster. Start with {@link
 * io.engramdb.node.importer.Import}.
 */
@NullMarked
package io.engramdb.node.importer;

import org.jspecify.annotations.NullMarked;
