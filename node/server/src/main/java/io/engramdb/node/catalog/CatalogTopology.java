package io.engramdb.node.catalog;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ShardDescriptor;
import java.util.List;
import java.util.Set;

/** What the catalog needs to know about the cluster. */
public interface CatalogTopology {
  String shardId();

  String memberName();

  /** Where other shards reach this node. */
  String address();

  /** False on a snapshotter, which only replays the catalog. */
  boolean isDataNode();

  List<String> otherDataMembers();

  /** The other members that replay the log, including snapshotters and those that ask to join. */
  List<String> otherReplayers();

  /** This shard's slots; all of them outside cluster mode. */
  SlotSet slots();

  List<ShardDescriptor> otherShards();

  /** The data nodes of the other shards, including configured ones that have not answered. */
  Set<String> otherAddresses();

  /** The log addresses of this shard's data nodes, sorted. */
  List<String> dataAddresses();

  /** Whether another shard's primary currently reports slots or a slot move. */
  boolean isInUse(String shard);

  /** Receives the addresses of the other shards and the removed shards from an active catalog. */
  void registered(Set<String> addresses, Set<String> removedShards);

  /** Whether the known shards cover all slots and the others have a primary. */
  default boolean isComplete() {
    return coversAllSlotsWithout("") && otherShards().stream().allMatch(ShardDescriptor::live);
  }

  default boolean coversAllSlotsWithout(String shard) {
    return otherShards().stream()
        .filter(each -> !each.id().equals(shard))
        .map(ShardDescriptor::slots)
        .reduce(slots(), SlotSet::plus)
        .equals(SlotSet.ALL);
  }
}
