/**
 * Connects the shard with the transaction log: sends records, receives committed ones, follows who
 * leads, rebuilds memory. Snapshots are in {@code checkpoint}.
 *
 * <p>Knows the log's contract ({@code txlog.api}) and nothing of the consensus behind it; knows no
 * network. Start with {@link io.engramdb.node.durability.DurableShard}.
 */
@NullMarked
package io.engramdb.node.durability;

import org.jspecify.annotations.NullMarked;
