package io.engramdb.node.region.membership;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.region.journal.RegionJournal;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.transaction.records.TransactionRecords;
import org.jspecify.annotations.Nullable;

/** This node's shard and its committed group. Shard thread only. */
final class LocalShard {
  private final ServerFeature.Host host;
  private @Nullable RegionGroup group;

  LocalShard(ServerFeature.Host host) {
    this.host = host;
  }

  ServerFeature.Host host() {
    return host;
  }

  FeatureShard shard() {
    return host.shard();
  }

  Keyspaces keyspaces() {
    return host.shard().keyspaces();
  }

  RegionJournal journal() {
    return RegionJournal.of(host.shard());
  }

  CopyProgress copyProgress() {
    return keyspaces().states().get(CopyProgress.class);
  }

  @Nullable RegionGroup group() {
    return group;
  }

  void groupIs(@Nullable RegionGroup committed) {
    group = committed;
  }

  boolean isPrimary() {
    return shard().state() == ShardState.LEADING;
  }

  void requirePrimary() {
    if (!isPrimary()) {
      throw Membership.tryAgain("the primary of a shard is changing");
    }
  }

  /**
   * Whether a transaction across shards may still write here. No journal records its effects, and
   * none is prepared once the shard has a group.
   */
  boolean hasPrepares() {
    return TransactionRecords.of(keyspaces()).hasPrepares();
  }

  SlotSet ownedSlots() {
    return keyspaces().ownedSlots();
  }
}
