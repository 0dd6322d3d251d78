package io.engramdb.node.restore;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.FileHead;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** At most one stored snapshot of each shard, and whether they can be restored together. */
@NullMarked
final class SnapshotSet {
  /**
   * A snapshot and its head.
   *
   * @param slots null if it does not name them
   */
  record Member(
      SnapshotStore store,
      StoredSnapshot snapshot,
      TransactionRecords records,
      @Nullable SlotSet slots) {
    static Member read(SnapshotStore store, StoredSnapshot snapshot) throws IOException {
      FileHead head = ClusterCut.headOf(store, snapshot);
      return new Member(store, snapshot, ClusterCut.recordsOf(head), head.slots());
    }

    UUID shard() {
      return snapshot.manifest().shard();
    }

    long createdMs() {
      return snapshot.manifest().createdMs();
    }
  }

  final List<Member> members;
  final ClusterCut cut = new ClusterCut();

  /** Of the shards without a member, the absent ones lack every record. The others were removed. */
  SnapshotSet(List<Member> members, Collection<UUID> absent) {
    this.members = List.copyOf(members);
    absent.forEach(shard -> cut.endAt(shard, -1));
    members.forEach(each -> cut.add(each.snapshot.manifest(), each.records));
  }

  boolean hasTransactions() {
    return members.stream().anyMatch(each -> each.records.hasCommitted());
  }

  boolean hasDependencies() {
    return members.stream().anyMatch(each -> !each.records.dependenciesWithMoves().isEmpty());
  }

  /** Whether the member has a part of a transaction or slot move that another one lacks. */
  boolean isAhead(Member member) {
    return member.records.rows().stream().anyMatch(cut::lacksDependencyOf);
  }

  /** A new shard names no slots, and has no keys. */
  boolean namesSlots() {
    return members.stream().anyMatch(each -> each.slots != null)
        && members.stream()
            .allMatch(each -> each.slots != null || each.snapshot.manifest().keys() == 0);
  }

  /** None if the snapshots do not tell. */
  SlotSet missingSlots() {
    SlotSet missing = namesSlots() ? SlotSet.ALL : SlotSet.NONE;
    for (Member each : members) {
      missing = each.slots == null ? missing : missing.minus(each.slots);
    }
    return missing;
  }

  boolean agrees() {
    return cut.isConsistent() && missingSlots().isEmpty();
  }

  /** Why the set does not agree. */
  String problem() {
    return missingSlots().isEmpty()
        ? "the shards' snapshots lie on different sides of transactions across shards"
        : "the set of snapshots has no shard with slots " + missingSlots();
  }

  Member newest() {
    return Collections.max(members, Comparator.comparingLong(Member::createdMs));
  }

  Instant oldestTime() {
    return Instant.ofEpochMilli(members.stream().mapToLong(Member::createdMs).min().orElse(0));
  }

  List<Alignment.Part> parts() {
    return members.stream()
        .map(each -> Alignment.Part.of(RestoreSource.planOf(each.store, each.snapshot), cut))
        .toList();
  }
}
