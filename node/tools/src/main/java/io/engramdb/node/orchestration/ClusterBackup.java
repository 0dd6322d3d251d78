package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.restore.BackupFolders;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Publishes a snapshot of every shard in a store. */
public final class ClusterBackup {

  /** A snapshot and the description of its store. */
  public record Stored(StoredSnapshot snapshot, String store) {}

  private final ClusterAccess connection;
  private final Duration timeout;
  private final Progress listener;

  /** The timeout applies to taking and downloading each shard's snapshot. */
  public ClusterBackup(ClusterAccess connection, Duration timeout, Progress listener) {
    this.connection = connection;
    this.timeout = timeout;
    this.listener = listener;
  }

  public List<Stored> run(StoreUrl root) {
    try {
      return publish(root);
    } catch (IOException e) {
      throw new AdminException(Reason.OPERATION_FAILED, "the backup failed", e);
    }
  }

  private List<Stored> publish(StoreUrl root) throws IOException {
    ObservedCluster cluster = connection.observeDataNodes();
    cluster.shards().forEach(ClusterBackup::requireSource);
    Set<SlotSet> slots = Set.copyOf(cluster.settledSlots());
    BackupFolders folders = new BackupFolders(root, cluster.numbers());
    List<Stored> stored = new ArrayList<>();
    Map<String, Long> takenMs = new HashMap<>();
    long oldestMs = Long.MAX_VALUE;
    for (ObservedShard shard : cluster.shards()) {
      try (SnapshotStore store = SnapshotStore.open(folders.of(shard.id()))) {
        ClusterAccess.Backup backup = backUp(shard, store);
        stored.add(new Stored(backup.snapshot(), store.description()));
        takenMs.put(shard.id(), backup.takenMs());
        oldestMs = Math.min(oldestMs, backup.snapshot().manifest().createdMs());
      }
    }
    ObservedCluster after = connection.observeDataNodes();
    if (!after.shards().stream()
        .map(ObservedShard::slots)
        .collect(Collectors.toSet())
        .equals(slots)) {
      throw new AdminException(Reason.OPERATION_FAILED, "slots moved during the backup; repeat it");
    }
    folders.markUnused(oldestMs);
    takenMs.forEach((id, ms) -> recordBackup(after.shard(id), ms));
    return stored;
  }

  /** Returns the member that should take the shard's snapshot. */
  public static ObservedMember requireSource(ObservedShard shard) {
    return sources(shard).stream()
        .findFirst()
        .orElseThrow(
            () ->
                new AdminException(
                    Reason.UNAVAILABLE, "no data node of shard " + shard.id() + " is available"));
  }

  /** Returns snapshotters, then replicas, then the primary, whose clients would notice most. */
  private static List<ObservedMember> sources(ObservedShard shard) {
    return shard.members().stream()
        .filter(
            member ->
                member.up()
                    && member.status() != null
                    && member.info().getRole() != MemberRole.LOG_VOTER)
        .sorted(
            Comparator.comparing(ObservedMember::primary)
                .thenComparing(member -> member.info().getRole() == MemberRole.DATA))
        .toList();
  }

  private ClusterAccess.Backup backUp(ObservedShard shard, SnapshotStore store) throws IOException {
    Iterator<ObservedMember> sources = sources(shard).iterator();
    while (true) {
      ObservedMember source = sources.next();
      listener.message(source.name() + " makes a snapshot");
      try {
        return connection.backUp(source, shard.commitIndex(), store, timeout);
      } catch (AdminException e) {
        if (!e.isRetryable() || !sources.hasNext()) {
          throw e;
        }
        listener.message(e.getMessage());
      }
    }
  }

  private void recordBackup(ObservedShard shard, long takenMs) {
    for (ObservedMember member : sources(shard)) {
      try {
        connection.recordBackup(member, takenMs);
      } catch (AdminException e) {
        listener.message(
            "warning: " + member.name() + " did not record the backup: " + e.getMessage());
      }
    }
  }
}
