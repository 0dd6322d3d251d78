/**
 * FT.AGGREGATE and its cursors. Start with {@link io.engramdb.node.search.aggregate.Aggregation}.
 */
@NullMarked
package io.engramdb.node.search.aggregate;

import org.jspecify.annotations.NullMarked;
