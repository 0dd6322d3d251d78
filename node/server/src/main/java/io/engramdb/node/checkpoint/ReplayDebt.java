package io.engramdb.node.checkpoint;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Estimates how long the log after the newest snapshot would take to replay: as long as this member
 * took to execute or apply its writes. Shard thread only.
 */
@NullMarked
final class ReplayDebt {
  private static final double LEAST_LIMIT_NANOS = 2e9;

  /** The default of {@code snapshot-log-size}. A larger setting allows as much more time. */
  private static final double USUAL_LOG_BYTES = 256 << 20;

  // What a snapshot costs to take, or to copy at the default rate.
  private static final double NANOS_PER_KEY = 1_000;
  private static final double NANOS_PER_BYTE = 10;

  private final LongSupplier writeNanos;
  private long coveredNanos;

  /**
   * Begins without a debt.
   *
   * @param writeNanos the time that all writes have taken so far
   */
  ReplayDebt(LongSupplier writeNanos) {
    this.writeNanos = writeNanos;
  }

  /**
   * The replay time at which a snapshot is due. It is never less than a snapshot costs, so a large
   * shard spends less time on snapshots than on its writes.
   */
  static long limitNanos(long settingBytes, long keys, long dataBytes) {
    double snapshotNanos = NANOS_PER_KEY * keys + NANOS_PER_BYTE * dataBytes;
    double scale = Math.max(1, settingBytes / USUAL_LOG_BYTES);
    return (long) (scale * Math.max(LEAST_LIMIT_NANOS, snapshotNanos));
  }

  long nanos() {
    return writeNanos.getAsLong() - coveredNanos;
  }

  /** A snapshot covers all of the debt but that share, from 0 to 1. */
  void reduceTo(double share) {
    coveredNanos += (long) ((1 - share) * nanos());
  }
}
