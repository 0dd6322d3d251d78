package io.engramdb.node.proxy;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * One shard as the endpoint sees it.
 *
 * @param primary null while the shard has no live primary
 * @param fingerprint changes with the slots and the epoch; never 0
 */
record Route(String shard, SlotSet slots, @Nullable Node primary, long epoch, long fingerprint) {
  /** The client port of a node; local if it is the endpoint's own. */
  record Node(String id, String host, int port, boolean local) {}

  static Route of(ClusterView view, ShardDescriptor shard, boolean clusterMode) {
    ClusterNode node = shard.live() ? shard.primary() : null;
    return new Route(
        shard.id(),
        clusterMode ? shard.slots() : SlotSet.ALL,
        node == null
            ? null
            : new Node(node.id(), node.ip(), node.port(), shard.isPrimary(view.self())),
        shard.epoch(),
        fingerprint(view, shard));
  }

  /** Equal on all nodes that agree about the shard. */
  static long fingerprint(ClusterView view, ShardDescriptor shard) {
    long hash = mix(shard.epoch(), view.isUnsharded() ? 1 : 2);
    for (SlotSet.Range range : shard.slots().ranges()) {
      hash = mix(hash, (long) range.first() * SlotSet.COUNT + range.last());
    }
    return hash | 1;
  }

  static long mix(long hash, long value) {
    return (Long.rotateLeft(hash, 31) ^ value) * 0x9e3779b97f4a7c15L;
  }

  Route withPrimary(@Nullable Node node) {
    return new Route(shard, slots, node, epoch, fingerprint);
  }

  boolean isLive() {
    return primary != null;
  }
}
