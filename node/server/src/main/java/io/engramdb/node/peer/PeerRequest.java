package io.engramdb.node.peer;

import org.jspecify.annotations.NullMarked;

/**
 * A call as its handler receives it.
 *
 * @param from the caller's member name, or its log address if it belongs to another shard
 * @param deadlineNs the shard scheduler's {@code nanoTime} after which no reply is sent
 */
@NullMarked
public record PeerRequest<Q>(String from, Q body, long deadlineNs) {}
