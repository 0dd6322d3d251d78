package io.engramdb.node.restore;

import io.engramdb.node.checkpoint.FileHead;
import io.engramdb.node.config.StorageNames;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.AttemptId;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.node.transaction.v1.Dependency;
import io.engramdb.node.transaction.v1.Prepare;
import io.engramdb.snapshot.store.SnapshotManifest;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;

/**
 * A position in the log of each shard, and the transactions that the shard has there. A shard
 * without a position was removed earlier, so the cut includes its whole log.
 */
@NullMarked
public final class ClusterCut {
  private final Map<UUID, Long> lastIndexes = new HashMap<>();
  private final Map<UUID, TransactionRecords> records = new HashMap<>();
  private long newestSnapshotMs;

  /** Cuts a shard at a snapshot, of which it reads only the head. */
  public void add(SnapshotStore store, StoredSnapshot snapshot) throws IOException {
    add(snapshot.manifest(), recordsOf(store, snapshot));
  }

  void add(SnapshotManifest manifest, TransactionRecords head) {
    endAt(manifest.shard(), manifest.index());
    put(manifest.shard(), head);
    newestSnapshotMs =
        Math.max(newestSnapshotMs, Math.max(manifest.timeMs(), manifest.createdMs()));
  }

  void endAt(UUID shard, long lastIndex) {
    lastIndexes.put(shard, lastIndex);
  }

  void put(UUID shard, TransactionRecords atEnd) {
    records.put(shard, atEnd);
  }

  static TransactionRecords recordsOf(SnapshotStore store, StoredSnapshot snapshot)
      throws IOException {
    return recordsOf(headOf(store, snapshot));
  }

  static FileHead headOf(SnapshotStore store, StoredSnapshot snapshot) throws IOException {
    String name = snapshot.path() + " in " + store.description();
    return FileHead.read(name, visitor -> store.read(snapshot, visitor));
  }

  static TransactionRecords recordsOf(FileHead head) throws IOException {
    TransactionRecords loaded = new TransactionRecords();
    try {
      head.states().moveInto(loaded);
    } catch (IllegalStateException damaged) {
      throw new IOException("a snapshot holds " + damaged.getMessage(), damaged);
    }
    return loaded;
  }

  /** A time that none of the snapshots is after. */
  public long newestSnapshotMs() {
    return newestSnapshotMs;
  }

  /** Whether a restore of this cut has all parts of each transaction or none. */
  public boolean isConsistent() {
    return records.values().stream().noneMatch(TransactionRecords::hasCommitted)
        || records.values().stream()
            .flatMap(each -> each.rows().stream())
            .noneMatch(this::lacksDependencyOf);
  }

  /** Whether that also holds for the keys alone, without the prepares. */
  public boolean isComplete() {
    return isConsistent() && records.keySet().stream().allMatch(id -> decided(id).isEmpty());
  }

  boolean lacksDependencyOf(Change change) {
    return change.getDependenciesList().stream().anyMatch(this::lacks)
        || change.getMovesList().stream().anyMatch(this::lacks);
  }

  boolean lacks(Dependency dependency) {
    UUID shard = StorageNames.uuidOf(dependency.getShard());
    return dependency.getIndex() > lastIndexes.getOrDefault(shard, TransactionRecords.WHOLE_LOG);
  }

  /** The prepares of a shard whose decision the cut has. */
  List<Prepare> decided(UUID shard) {
    TransactionRecords own = records.get(shard);
    return own == null
        ? List.of()
        : own.prepares().values().stream().filter(each -> isDecided(each.getId())).toList();
  }

  /** A commit proof proves a decision too, which matters only in a cut that is not consistent. */
  boolean isDecided(AttemptId id) {
    TransactionRecords coordinator = records.get(StorageNames.uuidOf(id.getShard()));
    return (coordinator != null && coordinator.decisions().containsKey(id))
        || records.values().stream().anyMatch(each -> each.commitProofs().contains(id));
  }
}
