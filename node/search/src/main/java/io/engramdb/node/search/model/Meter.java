package io.engramdb.node.search.model;

import org.roaringbitmap.RoaringBitmap;

/**
 * Charges one thread's work to a query's budget. It reads the clock and reserves memory in batches,
 * so that a small query hardly touches either. The memory returns when the meter is closed or the
 * query ends.
 */
public final class Meter implements AutoCloseable {
  private static final int STEPS_PER_CHECK = 2048;

  /** A query may hold this much without a reservation. */
  private static final long SLACK_BYTES = 16 << 10;

  private static final int BYTES_PER_STEP = 64;
  private static final int BITMAP_BYTES = 96;

  public final QueryBudget budget;
  private long steps;
  private long checkedSteps;
  private long heldBytes;
  private long reservedBytes;

  public Meter(QueryBudget budget) {
    this.budget = budget;
  }

  /** Counts about the work of visiting one document. */
  public void step() {
    step(1);
  }

  public void step(long count) {
    steps += count;
    if (steps - checkedSteps > STEPS_PER_CHECK) {
      checkedSteps = steps;
      budget.checkTime();
    }
  }

  public long steps() {
    return steps;
  }

  /** Counts the work of reading that many bytes. */
  public void scanned(long bytes) {
    step(1 + bytes / BYTES_PER_STEP);
  }

  public void reserve(long bytes) {
    heldBytes += bytes;
    if (heldBytes > reservedBytes + SLACK_BYTES) {
      budget.reserve(heldBytes - reservedBytes);
      reservedBytes = heldBytes;
    }
  }

  public void release(long bytes) {
    heldBytes -= bytes;
    if (reservedBytes > heldBytes + SLACK_BYTES) {
      budget.release(reservedBytes - heldBytes);
      reservedBytes = heldBytes;
    }
  }

  /** Counts the work and the memory of a new bitmap, and returns it. */
  public RoaringBitmap hold(RoaringBitmap ids) {
    long bytes = BITMAP_BYTES + ids.getLongSizeInBytes();
    scanned(bytes);
    reserve(bytes);
    return ids;
  }

  /** Returns a mark for {@link #releaseTo}. */
  public long mark() {
    return heldBytes;
  }

  /** Releases everything that was reserved after the mark. */
  public void releaseTo(long mark) {
    heldBytes = mark;
  }

  @Override
  public void close() {
    if (reservedBytes > 0) {
      budget.release(reservedBytes);
    }
  }
}
