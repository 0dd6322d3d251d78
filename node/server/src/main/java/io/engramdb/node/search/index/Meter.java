package io.engramdb.node.search.index;

import io.engramdb.node.search.model.QueryBudget;
import org.roaringbitmap.RoaringBitmap;

/**
 * Charges one thread's work to a query's budget. It reads the clock and reserves memory in batches,
 * so that a small query hardly touches either. Closing it returns the memory.
 */
final class Meter implements AutoCloseable {
  private static final int STEPS_PER_CHECK = 2048;

  /** A query may hold this much without a reservation. */
  private static final long SLACK_BYTES = 16 << 10;

  private static final int BYTES_PER_STEP = 64;
  private static final int BITMAP_BYTES = 96;

  final QueryBudget budget;
  private long stepsUntilCheck = STEPS_PER_CHECK;
  private long heldBytes;
  private long reservedBytes;

  Meter(QueryBudget budget) {
    this.budget = budget;
  }

  /** Counts about the work of visiting one document. */
  void step() {
    step(1);
  }

  void step(long count) {
    stepsUntilCheck -= count;
    if (stepsUntilCheck < 0) {
      stepsUntilCheck = STEPS_PER_CHECK;
      budget.checkTime();
    }
  }

  /** Counts the work of reading that many bytes. */
  void scanned(long bytes) {
    step(1 + bytes / BYTES_PER_STEP);
  }

  void reserve(long bytes) {
    heldBytes += bytes;
    if (heldBytes > reservedBytes + SLACK_BYTES) {
      budget.reserve(heldBytes - reservedBytes);
      reservedBytes = heldBytes;
    }
  }

  void release(long bytes) {
    heldBytes -= bytes;
  }

  /** Counts the work and the memory of a new bitmap, and returns it. */
  RoaringBitmap hold(RoaringBitmap ids) {
    long bytes = BITMAP_BYTES + ids.getLongSizeInBytes();
    scanned(bytes);
    reserve(bytes);
    return ids;
  }

  /** Returns a mark for {@link #releaseTo}. */
  long mark() {
    return heldBytes;
  }

  /** Releases everything that was reserved after the mark. */
  void releaseTo(long mark) {
    heldBytes = mark;
  }

  @Override
  public void close() {
    if (reservedBytes > 0) {
      budget.release(reservedBytes);
    }
  }
}
