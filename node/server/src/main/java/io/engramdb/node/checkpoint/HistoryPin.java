package io.engramdb.node.checkpoint;

import org.jspecify.annotations.NullMarked;

/**
 * Keeps history for readers that may come later. Every part of it is useful by itself, so this pin
 * yields only its oldest eighth at a time.
 */
@NullMarked
public final class HistoryPin extends RetentionPin {
  /** A start reads the whole log, and each entry takes some heap. */
  private static final long LIMIT_BYTES = 16L << 30;

  private static final int SHARES = 8;

  private final DiskSpace disk;

  /** Keeps the whole log until it is moved. */
  public HistoryPin(DiskSpace disk) {
    super(-1, LIMIT_BYTES);
    this.disk = disk;
  }

  @Override
  long allow(long wanted, LogUsage log) {
    if (log.diskCritical()) {
      return wanted;
    }
    // Members that share a disk so get equal parts of it, and there is room for a snapshot.
    long limitBytes = Math.max(Math.min(LIMIT_BYTES, disk.freeBytes()), log.normalBytes());
    long allowed = index();
    if (log.diskShort() || log.sizeBytes() > limitBytes) {
      long share = Math.ceilDiv(wanted - log.compactedIndex(), SHARES);
      allowed = Math.max(allowed, log.compactedIndex() + share);
    }
    return Math.min(wanted, allowed);
  }
}
