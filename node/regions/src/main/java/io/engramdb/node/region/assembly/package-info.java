/**
 * Connects the parts of active-active regions on a node. The design is in {@code
 * docs/internals/regions.md}.
 */
@NullMarked
package io.engramdb.node.region.assembly;

import org.jspecify.annotations.NullMarked;
