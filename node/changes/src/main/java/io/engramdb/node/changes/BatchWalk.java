package io.engramdb.node.changes;

import io.engramdb.node.feed.CommittedLog;
import io.engramdb.node.feed.LogCursor;
import io.engramdb.node.shard.EffectCodec;
import io.engramdb.node.shard.RecordBatches;
import io.engramdb.txlog.api.RecordKind;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Visits the batches of a log from a position, and keeps the position after the last one. It blocks
 * on the disk or the archive.
 */
final class BatchWalk {
  /** A call returns what it has after this long, so that others get their turn. */
  static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Steps double up to this, so a walk that stops early has read little in vain. */
  private static final int MAX_STEP = 32;

  /** A split batch of this size is a {@link LargeBatch}. */
  private static final int LARGE_BYTES = 2 << 20;

  /** Receives batches. */
  interface Visitor {
    /** Announces the record in which the next batches end. */
    default void record(long index, long timeMs) {}

    /**
     * Takes the effects from {@code first} to before {@code end}, or stops the walk before them.
     */
    boolean batch(RecordBatches effects, int first, int end);
  }

  private final CommittedLog log;
  private final LogCursor cursor;
  private final @Nullable Position until;
  private final LongConsumer splitBatchBytes;
  private final RecordBatches effects = new RecordBatches();
  private Position position;
  private @Nullable Integer checksum;
  private boolean stopped;
  private int takenUntil;
  private long lastIndex;

  /** The open or visited batch, if it is large. */
  private @Nullable LargeBatch large;

  /** {@code splitBatchBytes} receives the size of a split batch as it grows, and may throw. */
  BatchWalk(
      CommittedLog log, Position from, @Nullable Position until, LongConsumer splitBatchBytes) {
    this.log = log;
    this.until = until;
    this.splitBatchBytes = splitBatchBytes;
    position = from;
    checksum = from.checksum();
    cursor = new LogCursor(log, from.index());
    if (checksum != null) {
      cursor.continuing(checksum);
    }
  }

  /** During a visit, the position before the batch's record. */
  Position position() {
    return position;
  }

  /** During a visit, the batch if it is large. */
  @Nullable LargeBatch largeBatch() {
    return large;
  }

  /** Lets a visitor that stops the walk keep the effects before this one. */
  void takeUntil(int effect) {
    takenUntil = effect;
  }

  boolean hasReachedLimit() {
    return until != null && Position.ORDER.compare(position, until) >= 0;
  }

  /**
   * Walks until the visitor stops, the limit is reached or the time has passed. Missing records are
   * a failure only if they come first, because the visitor may not need them.
   *
   * @return whether it has read everything up to {@code lastIndex}
   */
  boolean run(long lastIndex, long maxNs, Visitor visitor) {
    this.lastIndex = lastIndex;
    Position from = position;
    long last =
        until == null || until.skip() > 0 ? lastIndex : Math.min(lastIndex, until.index() - 1);
    long startNs = System.nanoTime();
    try {
      for (int step = 1; !stopped && cursor.nextIndex() <= last; step *= step < MAX_STEP ? 2 : 1) {
        cursor.read(
            last, step, (term, index, kind, bytes) -> read(term, index, kind, bytes, visitor));
        passWholeRecords(cursor.nextIndex());
        if (!effects.isOpen() && System.nanoTime() - startNs > maxNs) {
          break;
        }
      }
    } catch (IOException | Refusal | LogCursor.HistoryException e) {
      passWholeRecords(cursor.nextIndex());
      if (position.equals(from) || !Refusal.of(e).isMissing()) {
        throw Refusal.of(e);
      }
      return false;
    } finally {
      effects.release();
    }
    if (until != null && !stopped && until.skip() == 0 && cursor.nextIndex() == until.index()) {
      // A batch that is still open here was cut short by the next record.
      position = until;
    }
    return !stopped && !hasReachedLimit() && cursor.nextIndex() > lastIndex;
  }

  private void passWholeRecords(long nextIndex) {
    if (!stopped && !effects.isOpen() && nextIndex > position.index()) {
      position = new Position(nextIndex, 0, checksum);
    }
  }

  private void read(long term, long index, RecordKind kind, byte[] payload, Visitor visitor) {
    if (stopped) {
      return;
    }
    effects.enterTerm(term);
    passWholeRecords(index);
    if (kind != RecordKind.DATA) {
      return;
    }
    checksum = EffectCodec.runningChecksum(payload);
    large = RecordBatches.beginsBatch(payload) ? null : large;
    if (!effects.read(term, payload)) {
      reserve(term);
      return;
    }
    visitor.record(index, EffectCodec.timeMs(payload));
    int limit = until != null && until.index() == position.index() ? until.skip() : effects.count();
    int first = position.skip();
    while (first < Math.min(limit, effects.count())
        && visitor.batch(effects, first, Math.min(limit, effects.batchEnd(first)))) {
      first = Math.min(limit, effects.batchEnd(first));
    }
    first = Math.max(first, takenUntil);
    if (first < effects.count()) {
      stopped = true;
      position = new Position(position.index(), first, position.checksum());
    }
  }

  private void reserve(long term) {
    splitBatchBytes.accept(effects.openBytes());
    if (large == null && effects.openBytes() >= LARGE_BYTES) {
      large = new LargeBatch(log, position.index(), lastIndex, term);
      Integer bytes = large.measure();
      if (bytes != null) {
        splitBatchBytes.accept(bytes);
        effects.expect(bytes);
      }
    }
  }
}
