/** Turns a region's writes into operations. See {@code docs/internals/regions.md}. */
@NullMarked
package io.engramdb.node.region.operations;

import org.jspecify.annotations.NullMarked;
