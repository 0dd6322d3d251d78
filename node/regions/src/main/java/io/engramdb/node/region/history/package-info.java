/**
 * Reads the operations that journals have spilled from the region's log again, when a region
 * returns. Start with {@link io.engramdb.node.region.history.HistoryPasses}. The design is in
 * {@code docs/internals/regions.md}.
 */
@NullMarked
package io.engramdb.node.region.history;

import org.jspecify.annotations.NullMarked;
