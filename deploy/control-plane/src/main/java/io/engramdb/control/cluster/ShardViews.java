package io.engramdb.control.cluster;

import io.engramdb.control.cluster.ClusterViews.Endpoint;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Operation;
import io.engramdb.control.platform.NodeNaming;
import io.engramdb.control.platform.Outage;
import io.engramdb.control.platform.Topology;
import io.engramdb.node.base.SlotSet;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Renders the shards of a cluster. The list is never empty, and has no log voters, because clients
 * derive the number of replicas from the nodes of its first element.
 *
 * @param numbered whether the cluster has MemoryDB's node names, which are known in advance
 */
record ShardViews(Cluster cluster, Topology topology, NodeNaming names, boolean numbered) {
  record Node(
      String name,
      String status,
      @Nullable String availabilityZone,
      Instant createTime,
      @Nullable Endpoint endpoint) {}

  record Shard(
      String name, String status, String slots, @Nullable List<Node> nodes, int numberOfNodes) {}

  List<Shard> render() {
    return topology.shards().isEmpty()
        ? IntStream.range(0, cluster.shape().shards()).mapToObj(this::planned).toList()
        : topology.shards().stream().map(this::observed).toList();
  }

  private Shard planned(int index) {
    String shard = Topology.shardName(index);
    int count = cluster.shape().replicas() + 1;
    String status = status(false);
    List<Node> nodes =
        IntStream.rangeClosed(1, count)
            .mapToObj(number -> NodeNaming.name(cluster.name(), shard, number))
            .map(name -> new Node(name, status, null, cluster.createTime(), null))
            .toList();
    return new Shard(
        shard,
        status,
        SlotSet.share(index, cluster.shape().shards()).toString(),
        numbered ? nodes : null,
        count);
  }

  private Shard observed(Topology.Shard shard) {
    String transition = transition(shard);
    List<Node> nodes =
        shard.dataNodes().stream()
            .map(
                node ->
                    new Node(
                        names.of(node.name()),
                        transition == null ? status(node.online()) : transition,
                        node.zone(),
                        cluster.createTime(),
                        new Endpoint(node.address(), node.port())))
            .toList();
    return new Shard(
        shard.name(),
        transition == null ? status(shard.primary().isPresent()) : transition,
        shard.slots(),
        nodes,
        nodes.size());
  }

  /** Returns the status of a shard that a resharding is adding or has drained. */
  private @Nullable String transition(Topology.Shard shard) {
    if (cluster.operation() instanceof Operation.Reshape reshape && shard.slots().isEmpty()) {
      int growth = cluster.shape().shards() - reshape.previous().shards();
      if (growth != 0) {
        return growth > 0 ? "creating" : "deleting";
      }
    }
    return null;
  }

  private String status(boolean available) {
    if (!cluster.isRunning()) {
      return cluster.phase().label();
    }
    Outage outage = topology.outage();
    if (available || outage == null) {
      return available ? "available" : "unavailable";
    }
    return switch (outage.kind()) {
      case STOPPED -> "stopped";
      case LOGIN_REFUSED, NOT_OBSERVABLE -> "unknown";
      case NO_PRIMARY -> "unavailable";
    };
  }
}
