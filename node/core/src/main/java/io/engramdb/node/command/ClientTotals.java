package io.engramdb.node.command;

import org.jspecify.annotations.NullMarked;

/**
 * Sums over the connections of a shard.
 *
 * @param watching clients that watch a key
 * @param normalBytes the memory of all clients but replicas
 */
@NullMarked
public record ClientTotals(int watching, long normalBytes, long replicaBytes) {}
