package io.engramdb.node.checkpoint;

import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * A log voter's message to the data nodes. The voter compacts only up to their snapshots, so they
 * must take those in time for its disk. The layout is the type byte and both sizes, big-endian.
 *
 * @param logBytes the size of the voter's log
 * @param limitBytes the size that it should never reach
 */
@NullMarked
public record LogSpaceReport(long logBytes, long limitBytes) {
  private static final byte TYPE = 0x2c;
  private static final int BYTES = 1 + 2 * Long.BYTES;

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

  public byte[] encode() {
    return ByteBuffer.allocate(BYTES).put(TYPE).putLong(logBytes).putLong(limitBytes).array();
  }

  static boolean takes(byte[] message) {
    return message.length >= BYTES && message[0] == TYPE;
  }

  static LogSpaceReport decode(byte[] message) {
    ByteBuffer in = ByteBuffer.wrap(message, 1, BYTES - 1);
    return new LogSpaceReport(in.getLong(), in.getLong());
  }
}
