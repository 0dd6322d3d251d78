package io.engramdb.node.search.expression;

import io.engramdb.node.search.model.QueryBudget;

/**
 * Charges a query for the work and the temporary values of its current row. Ordinary rows touch
 * neither the shared memory counter nor the clock. For one thread at a time.
 */
public final class RowBudget {
  private static final long FREE_BYTES = 64 << 10;

  /** A unit of work is about one byte read or written. */
  private static final long WORK_PER_CHECK = 64 << 10;

  private static final int WORK_PER_STEP = 32;

  private final QueryBudget budget;
  private long allocatedBytes;
  private long reservedBytes;
  private long work;

  public RowBudget(QueryBudget budget) {
    this.budget = budget;
  }

  /** Requests memory until the row ends. */
  public void allocate(long bytes) {
    allocatedBytes += bytes;
    if (allocatedBytes > reservedBytes + FREE_BYTES) {
      budget.reserve(allocatedBytes - reservedBytes);
      reservedBytes = allocatedBytes;
    }
    work(bytes);
  }

  /** Counts one step that reads so many bytes, and fails if the query's time is up. */
  public void work(long bytes) {
    work += WORK_PER_STEP + bytes;
    if (work >= WORK_PER_CHECK) {
      work = 0;
      budget.checkTime();
    }
  }

  /** Releases the row's memory. A step that keeps any of its values has reserved them itself. */
  public void endRow() {
    if (reservedBytes > 0) {
      budget.release(reservedBytes);
    }
    reservedBytes = 0;
    allocatedBytes = 0;
    work(0);
  }
}
