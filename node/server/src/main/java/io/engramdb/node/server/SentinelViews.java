package io.engramdb.node.server;

import io.engramdb.node.command.ShardMember;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.peer.EndpointExchange;
import io.engramdb.node.peer.NodeEndpoints;
import io.engramdb.node.sentinel.SentinelView;
import io.engramdb.node.shard.Shard;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Builds the current {@link SentinelView} of a shard. Shard thread only. */
@NullMarked
record SentinelViews(
    Configuration configuration, Shard shard, ShardPicture status, EndpointExchange endpoints)
    implements Supplier<SentinelView> {

  @Override
  public SentinelView get() {
    Map<String, NodeEndpoints> byNodeId = new HashMap<>();
    int voters = 0;
    for (ShardMember member : status.members()) {
      voters += member.votes() ? 1 : 0;
      NodeEndpoints declared = endpoints.known().get(member.name());
      if (declared != null) {
        byNodeId.put(member.nodeId(), declared);
      }
    }
    return new SentinelView(
        configuration.text("sentinel-master-name"),
        configuration.flag("sentinel-use-endpoint"),
        status.view(),
        byNodeId,
        shard.state().elected(),
        voters / 2 + 1,
        configuration.number("election-timeout-max-ms"));
  }
}
