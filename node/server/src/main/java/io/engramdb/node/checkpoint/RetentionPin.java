package io.engramdb.node.checkpoint;

import org.jspecify.annotations.NullMarked;

/**
 * Keeps this node's log after an index from being compacted, until the reader closes it. A reader
 * never fills the disk: the pin yields when the log exceeds its limit or the disk is nearly full,
 * and the reader then finds a gap. Readers call it from any thread.
 */
@NullMarked
public class RetentionPin implements AutoCloseable {

  /**
   * The state of the log when the shard wants to compact it.
   *
   * @param compactedIndex how far it is compacted already
   * @param sizeBytes its size on disk
   * @param normalBytes the size that it may reach without any pin, below which no pin yields
   * @param diskShort whether the disk is running out of space
   * @param diskCritical whether writes depend on this compaction
   */
  public record LogUsage(
      long compactedIndex,
      long sizeBytes,
      long normalBytes,
      boolean diskShort,
      boolean diskCritical,
      long nowMs) {}

  private final long limitBytes;
  private volatile long index;
  private volatile boolean closed;

  /**
   * Creates a pin, which takes effect once it is added to the {@link RetentionPins}.
   *
   * @param index see {@link #index}
   * @param limitBytes the size of the log above which the pin yields
   */
  public RetentionPin(long index, long limitBytes) {
    this.index = index;
    this.limitBytes = limitBytes;
  }

  /** The last index that the reader does not need. */
  public final long index() {
    return index;
  }

  public final void moveTo(long newIndex) {
    index = newIndex;
  }

  /** Returns how far this pin lets a compaction up to {@code wanted} go. Shard thread only. */
  long allow(long wanted, LogUsage log) {
    boolean yields =
        log.diskCritical() || log.sizeBytes() > Math.max(limitBytes, log.normalBytes());
    return yields ? wanted : Math.min(wanted, index);
  }

  final boolean isClosed() {
    return closed;
  }

  @Override
  public final void close() {
    closed = true;
  }
}
