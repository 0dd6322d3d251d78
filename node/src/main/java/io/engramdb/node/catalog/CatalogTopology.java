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

  /** This shard's slots; all of them outside cluster mode. */
  SlotSet slots();

  List<ShardDescriptor> otherShards();

  /** The data nodes of the other shards, including configured ones that have not answered. */
  Set<String> otherAddresses();

  /** Whether the known shards cover all slots and the others have a primary. */
  default boolean isComplete() {
    SlotSet covered = slots();
    for (ShardDescriptor shard : otherShards()) {
      covered = covered.plus(shard.slots());
    }
    return covered.size() == SlotSet.COUNT
        && otherShards().stream().allMatch(ShardDescriptor::live);
  }
}
