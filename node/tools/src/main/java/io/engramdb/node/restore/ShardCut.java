package io.engramdb.node.restore;

import io.engramdb.node.engine.StateChange;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.node.transaction.v1.Change;
import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.archive.ArchivedRecord;
import io.engramdb.snapshot.archive.SegmentHead;
import io.engramdb.snapshot.restore.ClusterPlanner.ShardPlan;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.restore.RestorePlanner;
import io.engramdb.snapshot.restore.RestoreTarget;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import io.engramdb.txlog.api.RecordKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The end of one shard's restore, which can move back. It holds the last changes of transactions
 * before that end, and reads the archive again only to move back beyond them.
 */
@NullMarked
final class ShardCut {
  private static final int MAX_RECENT_BYTES = 1 << 20;
  private static final int BATCH_OVERHEAD_BYTES = 512;
  private static final byte[] EFFECT = StateChange.EFFECT.getBytes(StandardCharsets.US_ASCII);
  private static final byte[] STATE = TransactionRecords.NAME.getBytes(StandardCharsets.US_ASCII);

  /** The changes in a record or split run, and the position and time of the log before it. */
  private record Batch(long indexBefore, long timeBeforeMs, List<Change> changes) {
    long sizeBytes() {
      return BATCH_OVERHEAD_BYTES + changes.stream().mapToLong(Change::getSerializedSize).sum();
    }
  }

  private final SnapshotStore store;
  private final RestorePlan wanted;
  private final Deque<Batch> recent = new ArrayDeque<>();
  private RestorePlan plan;
  private boolean isRead;

  /** The state before the recent batches. */
  private TransactionRecords earlier = new TransactionRecords();

  ShardCut(ShardPlan shard) {
    store = shard.store();
    wanted = shard.plan();
    plan = wanted;
  }

  UUID shard() {
    return plan.history().shard();
  }

  ShardPlan plan() {
    return new ShardPlan(store, plan);
  }

  /** How many positions of the log the cut has given up. */
  long movedBack() {
    return wanted.lastIndex() - plan.lastIndex();
  }

  /** Ends before the first change that is excluded. Returns whether that has moved the cut. */
  boolean exclude(Predicate<Change> excluded) throws IOException {
    long before = plan.lastIndex();
    if (!isRead || earlier.rows().stream().anyMatch(excluded)) {
      read(excluded);
    } else {
      recent.stream()
          .filter(batch -> batch.changes().stream().anyMatch(excluded))
          .findFirst()
          .ifPresent(this::endBefore);
    }
    return plan.lastIndex() < before;
  }

  /** The state at the end, once {@link #exclude} has run. */
  TransactionRecords records() {
    TransactionRecords records = new TransactionRecords();
    earlier.rows().forEach(records::add);
    recent.forEach(batch -> batch.changes().forEach(records::add));
    return records;
  }

  private void endBefore(Batch batch) {
    long lastIndex = batch.indexBefore();
    recent.removeIf(each -> each.indexBefore() >= lastIndex);
    plan =
        new RestorePlan(
            plan.history(),
            wanted.target(),
            plan.base(),
            plan.segments().stream().filter(each -> each.firstIndex() <= lastIndex).toList(),
            lastIndex,
            batch.timeBeforeMs());
  }

  private void read(Predicate<Change> excluded) throws IOException {
    isRead = true;
    recent.clear();
    readBase(excluded);
    Scan scan = new Scan(excluded);
    for (SegmentHead each : plan.segments()) {
      if (each.firstIndex() <= plan.lastIndex()) {
        store.archive().read(each.name()).read(scan::read);
      }
    }
  }

  /** Goes back to an older snapshot for as long as the base holds an excluded change. */
  private void readBase(Predicate<Change> excluded) throws IOException {
    while (true) {
      StoredSnapshot base = plan.base();
      earlier = base == null ? new TransactionRecords() : ClusterCut.recordsOf(store, base);
      if (base == null || earlier.rows().stream().noneMatch(excluded)) {
        return;
      }
      try {
        plan =
            new RestorePlanner(store, plan.history().toString())
                .plan(new RestoreTarget.Index(base.manifest().index() - 1));
      } catch (ArchiveException e) {
        throw new ArchiveException(
            ("the snapshot %s holds a part of a transaction or slot move that another shard lacks"
                    + " at that time, so choose a later time: the log before it is missing (%s)")
                .formatted(base.path(), e.getMessage()));
      }
    }
  }

  /** One pass over the archived log of the plan. */
  private final class Scan {
    private final Predicate<Change> excluded;
    private final EffectReader reader = new EffectReader();
    private long readIndex = plan.fromIndex() - 1;
    private long readTimeMs;
    private long term;
    private long indexBefore;
    private long timeBeforeMs;
    private long recentBytes;

    Scan(Predicate<Change> excluded) {
      this.excluded = excluded;
      StoredSnapshot base = plan.base();
      readTimeMs = base == null ? 0 : base.manifest().timeMs();
    }

    void read(ArchivedRecord record) throws ArchiveException {
      if (record.index() <= readIndex
          || record.index() > plan.lastIndex()
          || record.kind() != RecordKind.DATA.code()) {
        return;
      }
      if (!reader.isWithinRun() || record.term() != term) {
        indexBefore = record.index() - 1;
        timeBeforeMs = readTimeMs;
      }
      readIndex = record.index();
      readTimeMs = record.timeMs();
      term = record.term();
      Batch batch = new Batch(indexBefore, timeBeforeMs, changesIn(record));
      if (batch.changes().stream().anyMatch(excluded)) {
        endBefore(batch);
      } else if (!batch.changes().isEmpty()) {
        keep(batch);
      }
    }

    private List<Change> changesIn(ArchivedRecord record) throws ArchiveException {
      try {
        return reader.read(record.term(), record.payload()).stream()
            .flatMap(List::stream)
            .map(Effect::words)
            .filter(words -> Arrays.equals(words[0], EFFECT) && Arrays.equals(words[1], STATE))
            .map(words -> TransactionRecords.parse(words[2]))
            .toList();
      } catch (IllegalStateException e) {
        throw new ArchiveException(
            "record " + record.index() + " of the archived log can't be read: " + e.getMessage());
      }
    }

    private void keep(Batch batch) {
      recent.addLast(batch);
      recentBytes += batch.sizeBytes();
      while (recentBytes > MAX_RECENT_BYTES) {
        Batch oldest = recent.removeFirst();
        recentBytes -= oldest.sizeBytes();
        oldest.changes().forEach(earlier::add);
      }
    }
  }
}
