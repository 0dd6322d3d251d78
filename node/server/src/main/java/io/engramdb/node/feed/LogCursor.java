package io.engramdb.node.feed;

import io.engramdb.node.checkpoint.RetentionPin;
import io.engramdb.node.shard.EffectCodec;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.api.TxLog;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads committed records in order, each once, in steps whose size the reader chooses. It never
 * skips: a compacted record is a {@link GapException}, and each DATA record must continue the
 * running checksum of the one before it.
 *
 * <p>A cursor alone does not delay compaction; a {@link RetentionPin} does. It blocks on the disk,
 * so it belongs to one thread other than the shard's.
 */
@NullMarked
public final class LogCursor {

  /** The next record has been compacted. The reader must start again from a snapshot. */
  public static final class GapException extends IOException {
    private static final long serialVersionUID = 1L;

    GapException(long index, long firstIndex, IOException cause) {
      super("index " + index + " is not in the log: it begins at " + firstIndex, cause);
    }
  }

  /** A record does not continue the running checksum. */
  public static final class HistoryException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    HistoryException(long index) {
      super("record " + index + " does not continue the records before it: not the same history");
    }
  }

  private final CommittedLog log;
  private @Nullable RetentionPin pin;
  private long nextIndex;
  private boolean knowsChecksum;
  private int checksum;

  public LogCursor(CommittedLog log, long firstIndex) {
    this.log = log;
    nextIndex = firstIndex;
  }

  /** Sets the running checksum before the first record, which is otherwise taken on trust. */
  public LogCursor continuing(int runningChecksum) {
    checksum = runningChecksum;
    knowsChecksum = true;
    return this;
  }

  /**
   * Moves a pin past every step that has been read. A reader that may have to read records again,
   * such as after a failed upload, moves its pin itself.
   */
  public LogCursor moving(RetentionPin newPin) {
    pin = newPin;
    return this;
  }

  /** The first index that has not been read. */
  public long nextIndex() {
    return nextIndex;
  }

  /**
   * Reads one step, or nothing if the cursor is past {@code lastIndex}. Raft's own entries have
   * indexes but are no records, so a step may pass fewer records than indexes.
   *
   * @param lastIndex where to stop, inclusive; at most {@link CommittedLog#lastIndex}
   * @param maxIndexes bounds the step, and so the memory of a reader that keeps the records
   * @throws IOException if the log cannot be read; the cursor stays after the last record passed
   */
  public void read(long lastIndex, int maxIndexes, TxLog.ReplayConsumer consumer)
      throws IOException {
    long last = Math.min(lastIndex, nextIndex + maxIndexes - 1);
    if (last < nextIndex) {
      return;
    }
    try {
      log.replay(
          nextIndex,
          last,
          (term, index, kind, payload) -> pass(term, index, kind, payload, consumer));
    } catch (IOException e) {
      long firstIndex = log.firstIndex();
      throw nextIndex < firstIndex ? new GapException(nextIndex, firstIndex, e) : e;
    }
    nextIndex = last + 1;
    if (pin != null) {
      pin.moveTo(last);
    }
  }

  private void pass(
      long term, long index, RecordKind kind, byte[] payload, TxLog.ReplayConsumer consumer) {
    boolean data = kind == RecordKind.DATA;
    int stated = data ? EffectCodec.runningChecksum(payload) : checksum;
    if (data
        && knowsChecksum
        && stated != EffectCodec.checksum(checksum, payload, payload.length)) {
      throw new HistoryException(index);
    }
    consumer.record(term, index, kind, payload);
    checksum = stated;
    knowsChecksum |= data;
    nextIndex = index + 1;
  }
}
