package io.engramdb.node.search.aggregate;

import io.engramdb.node.search.expression.RowBudget;
import io.engramdb.node.search.model.QueryBudget;

/** The share of a query's budget that one step holds. For one thread at a time. */
final class Ledger {
  private static final long STEP_BYTES = 4 << 10;

  private final QueryBudget budget;
  private final RowBudget clock;
  private long usedBytes;
  private long reservedBytes;

  Ledger(QueryBudget budget) {
    this.budget = budget;
    clock = new RowBudget(budget);
  }

  void reserve(long bytes) {
    usedBytes += bytes;
    if (usedBytes > reservedBytes) {
      long more = usedBytes - reservedBytes + STEP_BYTES;
      budget.reserve(more);
      reservedBytes += more;
    }
    clock.work(bytes);
  }

  /** Makes memory available to this step again. */
  void release(long bytes) {
    usedBytes -= bytes;
  }

  /** Counts one step that reads so many bytes, and fails if the query's time is up. */
  void work(long bytes) {
    clock.work(bytes);
  }

  /** Returns all memory to the query. */
  void releaseAll() {
    budget.release(reservedBytes);
    reservedBytes = 0;
    usedBytes = 0;
  }
}
