package io.engramdb.node.checkpoint;

import io.engramdb.node.peer.LegacyMessages;
import io.engramdb.node.peer.ShardMessages;
import io.engramdb.node.peer.v1.LogSpace;
import org.jspecify.annotations.NullMarked;

/**
 * A log voter's message to the data nodes. The voter compacts only up to their snapshots, so they
 * must take those in time for its disk.
 *
 * @param logBytes the size of the voter's log
 * @param limitBytes the size that it should never reach
 */
@NullMarked
public record LogSpaceReport(long logBytes, long limitBytes) {
  /** A log holds up to three intervals, and compaction lags. */
  private static final int INTERVALS = 6;

  /** Below this limit the log could be full before its size has been measured again. */
  private static final long SMALL_LIMIT_BYTES = 1L << 30;

  /** A voter refuses no writes, so on a small disk it may use part of its reserve. */
  public static LogSpaceReport of(long logBytes, long freeBytes, long reserveBytes) {
    long usableBytes = logBytes + Math.min(freeBytes, Long.MAX_VALUE / 2);
    return new LogSpaceReport(logBytes, Math.max(usableBytes - reserveBytes, usableBytes / 2));
  }

  /** Whether the data nodes need this report. */
  public boolean isRelevant() {
    return limitBytes < SMALL_LIMIT_BYTES || logBytes > limitBytes / (2 * INTERVALS);
  }

  /** Whether the voter needs a compaction now. */
  boolean isUrgent() {
    return logBytes > limitBytes / 2;
  }

  /** The longest snapshot interval that the voter's disk allows. */
  long intervalBytes() {
    return Math.max(DiskBudget.MIN_INTERVAL_BYTES, limitBytes / INTERVALS);
  }

  /** A voter does not replay the log, so it cannot know whether all receivers read envelopes. */
  public byte[] encode() {
    return LegacyMessages.encode(
        ShardMessages.LOG_SPACE,
        LogSpace.newBuilder().setLogBytes(logBytes).setLimitBytes(limitBytes).build());
  }
}
