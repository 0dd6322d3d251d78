package io.engramdb.node.cluster;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.SlotSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A shard: its slots, its data nodes and which of them is the primary. Immutable.
 *
 * @param id 40 hexadecimal digits
 * @param slots those that it has
 * @param nodes the data nodes; log-only voters serve no client and are not among them
 * @param primary the node that is primary, or was last; null if this node has never heard of one
 * @param live whether it is primary now, as far as this node knows; without a live primary clients
 *     are shown the last one, as Redis does, and refused
 * @param epoch epoch of that primary
 * @param commitIndex newest committed position of its log when this was drawn
 */
public record ShardDescriptor(
    String id,
    SlotSet slots,
    List<ClusterNode> nodes,
    @Nullable ClusterNode primary,
    boolean live,
    long epoch,
    long commitIndex) {

  public ShardDescriptor {
    nodes = List.copyOf(nodes);
    Invariant.check(primary != null || !live, "a live primary that is not known");
  }

  /** The same shard when its log had reached another position. */
  public ShardDescriptor at(long otherCommitIndex) {
    return new ShardDescriptor(id, slots, nodes, primary, live, epoch, otherCommitIndex);
  }

  /** The same shard after nobody has heard of its primary for a while. */
  public ShardDescriptor silent() {
    return new ShardDescriptor(id, slots, nodes, primary, false, epoch, commitIndex);
  }

  public boolean isPrimary(ClusterNode node) {
    return primary != null && primary.id().equals(node.id());
  }

  /** Whether clients are to be told that this node works. */
  public boolean isHealthy(ClusterNode node) {
    return node.online() && (live || !isPrimary(node));
  }

  /** The nodes that are not the primary. */
  public List<ClusterNode> replicas() {
    return nodes.stream().filter(node -> !isPrimary(node)).toList();
  }
}
