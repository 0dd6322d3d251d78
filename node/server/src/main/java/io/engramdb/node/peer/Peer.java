package io.engramdb.node.peer;

import org.jspecify.annotations.NullMarked;

/** Another data node: a member of this shard by its name, or any other by its log address. */
@NullMarked
public record Peer(MessageRouter router, String address) {}
