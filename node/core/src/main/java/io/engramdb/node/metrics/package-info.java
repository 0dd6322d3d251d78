/**
 * Counters, latencies and the slow log of one shard. Every command updates them; INFO and the
 * monitoring pages read them.
 *
 * <p>Knows neither connections nor the log: these call the counters, never the other way round. May
 * import {@code command}. Everything belongs to the shard thread. Start with {@link
 * io.engramdb.node.metrics.CommandStats}.
 */
@NullMarked
package io.engramdb.node.metrics;

import org.jspecify.annotations.NullMarked;
