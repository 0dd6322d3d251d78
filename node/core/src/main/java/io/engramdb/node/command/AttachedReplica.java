package io.engramdb.node.command;

/**
 * A replica of another make that this node serves.
 *
 * @param host where it is
 * @param port on which it says that it serves clients; 0 if it does not
 * @param sentIndex newest log index of which it was sent everything; 0 while it gets a snapshot
 * @param lastContactMs shard time at which it last said how far it is, Unix milliseconds; 0: never
 */
public record AttachedReplica(String host, int port, long sentIndex, long lastContactMs) {}
