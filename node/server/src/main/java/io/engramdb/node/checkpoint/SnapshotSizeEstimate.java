package io.engramdb.node.checkpoint;

import org.jspecify.annotations.NullMarked;

/** Predicts the size of a snapshot from the memory that the data take. Shard thread only. */
@NullMarked
final class SnapshotSizeEstimate {

  /** Added to both sizes, so that the snapshot of a nearly empty shard does not set the ratio. */
  private static final double SMOOTHING_BYTES = 1 << 20;

  private double measuredRatio = 1;
  private double ratio = 1;

  long bytes(long memoryBytes) {
    return Math.max(0, Math.round(ratio * (memoryBytes + SMOOTHING_BYTES) - SMOOTHING_BYTES));
  }

  /** Data of that memory size made a snapshot of that size. */
  void measured(long snapshotBytes, long memoryBytes) {
    measuredRatio = ratio(snapshotBytes, memoryBytes);
    ratio = measuredRatio;
  }

  /** A copy may predate deletions, so it never raises the ratio above the measured one. */
  void copied(long snapshotBytes, long memoryBytes) {
    ratio = Math.min(measuredRatio, ratio(snapshotBytes, memoryBytes));
  }

  /** A snapshot ran out of space, so it is larger than what it had written. */
  void exceeded(long writtenBytes, long memoryBytes) {
    ratio = Math.max(ratio, ratio(writtenBytes + writtenBytes / 8, memoryBytes));
  }

  private static double ratio(long snapshotBytes, long memoryBytes) {
    return (snapshotBytes + SMOOTHING_BYTES) / (memoryBytes + SMOOTHING_BYTES);
  }
}
