package io.engramdb.node.shard;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.shard.EffectLog.Kind;
import io.engramdb.node.shard.EffectLog.Position;
import java.util.ArrayList;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A sealed record of the {@link CommitPipeline} on its way. Shard thread only. */
final class PendingRecord {
  final long sequence;
  final Kind kind;
  private @Nullable RecordPart bytes;
  final int length;

  /** Whether its number commits with it: false for all parts of a run but the last. */
  final boolean completes;

  final ArrayList<ShardClient> waiters;
  final int checksum;
  final long logTime;

  /** Effects that it carries; those of a split run count in its last part. */
  int effects;

  /** Its number for {@link KeyChangeListener}s; set for the last part of a DATA record. */
  long changeNumber;

  long term;
  long index;
  long submittedNanos;

  /** No later than the execution of its first effect. */
  long executedNanos;

  PendingRecord(
      long sequence,
      Kind kind,
      RecordPart bytes,
      boolean completes,
      ArrayList<ShardClient> waiters,
      int checksum,
      long logTime) {
    this.sequence = sequence;
    this.kind = kind;
    this.bytes = bytes;
    length = bytes.length();
    this.completes = completes;
    this.waiters = waiters;
    this.checksum = checksum;
    this.logTime = logTime;
  }

  /** The record as it is sent. */
  byte[] encoded() {
    RecordPart whole = bytes;
    Invariant.check(whole != null, "record %d was appended before", sequence);
    return whole.toArray();
  }

  void appended(Position position) {
    Objects.requireNonNull(bytes).release();
    bytes = null;

    term = position.term();
    index = position.index();
  }
}
