package io.engramdb.node.checkpoint;

import org.jspecify.annotations.NullMarked;

/**
 * What occupies a data node's disk at one moment, and what a snapshot would change. Sizes of
 * snapshots are 0 if those are on another disk.
 *
 * @param freeBytes the free space
 * @param reserveBytes the free space below which the node refuses writes
 * @param low whether it refuses them now
 * @param dataBytes the expected size of the next snapshot, on any disk
 * @param nextBytes the space that the next snapshot takes
 * @param older the older snapshot, and the log between it and the newest
 * @param newest the newest snapshot, and the log after it
 * @param recentBytes the log of the last seconds, which is likely to be written again
 */
@NullMarked
record DiskBudget(
    long freeBytes,
    long reserveBytes,
    boolean low,
    long dataBytes,
    long nextBytes,
    Generation older,
    Generation newest,
    long recentBytes) {

  /** The shortest snapshot interval. The log is deleted in segments that are larger anyway. */
  static final long MIN_INTERVAL_BYTES = 2 << 20;

  private static final long MIN_GAIN_BYTES = 1 << 20;

  /** The least that a snapshot leaves to writes, and to deletions once writes are refused. */
  private static final long WRITE_MARGIN_BYTES = 8 << 20;

  private static final long DELETE_MARGIN_BYTES = 2 << 20;

  /** A snapshot and the log that follows it up to the next one. Compaction frees them together. */
  record Generation(long snapshotBytes, long logBytes) {
    long bytes() {
      return snapshotBytes + logBytes;
    }
  }

  /**
   * The free space that a snapshot must leave to the log. While writes are accepted, it is above
   * the half of the reserve at which a running snapshot would cause {@code -NOSPACE}. A node that
   * has less than that can still take a small snapshot.
   */
  static long marginBytes(long freeBytes, long reserveBytes, boolean low) {
    long wanted =
        low
            ? Math.max(DELETE_MARGIN_BYTES, reserveBytes / 8)
            : Math.max(WRITE_MARGIN_BYTES, reserveBytes / 8 * 5);
    return Math.min(wanted, freeBytes / 2);
  }

  /** What the log may still take if the next snapshot is to stay out of the reserve. */
  long headroomBytes() {
    return freeBytes - reserveBytes - nextBytes - recentBytes;
  }

  /** The longest snapshot interval that the disk allows. */
  long intervalBytes() {
    return Math.max(shortestIntervalBytes(), headroomBytes() / 2);
  }

  /** Bounds the work: snapshots write 4 times as much as the log, or 16 times near the reserve. */
  private long shortestIntervalBytes() {
    long share = Math.clamp((freeBytes - reserveBytes) / 2, dataBytes / 16, dataBytes / 4);
    return Math.max(MIN_INTERVAL_BYTES, share);
  }

  /** What two new snapshots and a compaction would free; negative if the data have grown. */
  long garbageBytes() {
    return older.bytes() + newest.bytes() - 2 * nextBytes;
  }

  long logBytes() {
    return older.logBytes() + newest.logBytes();
  }

  boolean hasGarbage() {
    return garbageBytes() >= Math.max(MIN_GAIN_BYTES, dataBytes / 16);
  }

  /** Whether a snapshot frees space, or at least leaves the reserve intact. */
  boolean isSnapshotUseful() {
    return hasGarbage() || (!low && freeBytes + older.bytes() - nextBytes >= reserveBytes);
  }

  /** Whether this node must take a snapshot itself, whatever its role. */
  boolean isSnapshotUrgent() {
    if (low) {
      return hasGarbage();
    }
    long dueBytes = Math.max(shortestIntervalBytes(), headroomBytes());
    return Math.max(newest.logBytes(), garbageBytes() / 2) >= dueBytes && isSnapshotUseful();
  }

  boolean fits(long snapshotBytes) {
    return fits(snapshotBytes, freeBytes);
  }

  boolean fitsWithoutOlder(long snapshotBytes) {
    return fits(snapshotBytes, freeBytes + older.bytes());
  }

  private boolean fits(long snapshotBytes, long free) {
    return free - snapshotBytes >= marginBytes(free, reserveBytes, low);
  }
}
