package io.engramdb.node.history;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.checkpoint.Genesis;
import io.engramdb.node.checkpoint.LoadedSnapshot;
import io.engramdb.node.checkpoint.PartialSnapshot;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.shard.EffectCodec;
import io.engramdb.snapshot.archive.ArchiveException;
import io.engramdb.snapshot.archive.ArchivedRecord;
import io.engramdb.snapshot.archive.Segment;
import io.engramdb.snapshot.archive.SegmentHead;
import io.engramdb.snapshot.restore.RestorePlan;
import io.engramdb.snapshot.store.SnapshotStore;
import io.engramdb.snapshot.store.StoredSnapshot;
import io.engramdb.txlog.api.RecordKind;
import java.io.IOException;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The snapshot and the archived records of one shard that a plan selects. */
record ShardLog(SnapshotStore store, RestorePlan plan, long fromLogTime) {

  /** Returns null if the log starts with the shard's creation. */
  LoadedSnapshot.@Nullable File snapshot() {
    StoredSnapshot base = plan.base();
    return base == null ? null : to -> store.read(base, to);
  }

  ShardSlots initialSlots() throws IOException {
    LoadedSnapshot.File snapshot = snapshot();
    return snapshot == null ? new ShardSlots() : PartialSnapshot.slots(snapshot);
  }

  /** Returns a reader that starts after the snapshot. */
  Reader reader() {
    return new Reader(this);
  }

  /** Reads one segment at a time, and delivers each DATA record of the plan once. */
  static final class Reader {
    private final ShardLog log;
    private final Iterator<SegmentHead> segments;
    private long index;

    private Reader(ShardLog log) {
      this.log = log;
      segments = log.plan.segments().iterator();
      index = log.plan.fromIndex() - 1;
    }

    /** Returns false if no segment was left. */
    boolean readSegment(Segment.Consumer to) throws IOException {
      if (!segments.hasNext()) {
        return false;
      }
      SegmentHead head = segments.next();
      Segment segment = log.store.archive().read(head.name());
      if (!segment.head().equals(head)) {
        throw new ArchiveException(head.name() + " was replaced while it was being read");
      }
      segment.read(record -> deliver(record, to));
      return true;
    }

    private void deliver(ArchivedRecord record, Segment.Consumer to) throws IOException {
      if (record.index() <= index || record.index() > log.plan.lastIndex()) {
        return;
      }
      index = record.index();
      if (record.kind() == RecordKind.GENESIS.code()) {
        if (Genesis.decode(record.payload()).seeded() && log.plan.base() == null) {
          throw new ArchiveException(
              log.store.description() + " lacks the snapshot that the cluster was restored from");
        }
        return;
      }
      if (record.kind() != RecordKind.DATA.code() || !EffectCodec.isReadable(record.payload())) {
        throw new ArchiveException("record " + index + " of the archive has an unknown format");
      }
      try {
        to.record(record);
      } catch (Invariant.InvariantViolation | IllegalStateException e) {
        throw new IOException("cannot use record " + index + ": " + e.getMessage(), e);
      }
    }
  }
}
