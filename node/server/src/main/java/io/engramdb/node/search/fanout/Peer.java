package io.engramdb.node.search.fanout;

import io.engramdb.node.peer.MessageRouter;

/** Another data node: a member of this shard by its name, or any other by its log address. */
public record Peer(MessageRouter router, String address) {}
