package io.engramdb.node.search.text;

import io.engramdb.node.search.model.QueryBudget;

/** Charges small steps to a query's budget, without reading the clock or locking for each one. */
final class WorkMeter {
  private static final int STEPS_PER_CHECK = 4096;
  private static final int UNRESERVED_BYTES = 8192;

  final QueryBudget budget;
  private long steps;
  private long checkedSteps;
  private long pendingBytes;

  WorkMeter(QueryBudget budget) {
    this.budget = budget;
  }

  void step(int count) {
    steps += count;
    if (steps - checkedSteps >= STEPS_PER_CHECK) {
      checkedSteps = steps;
      budget.checkTime();
    }
  }

  long steps() {
    return steps;
  }

  /** Reserves memory until the query ends. */
  void allocate(long bytes) {
    pendingBytes += bytes;
    if (pendingBytes >= UNRESERVED_BYTES) {
      budget.reserve(pendingBytes);
      pendingBytes = 0;
    }
  }

  /** Returns memory that {@link #allocate} has reserved. */
  void free(long bytes) {
    pendingBytes -= bytes;
    if (pendingBytes < 0) {
      budget.release(-pendingBytes);
      pendingBytes = 0;
    }
  }
}
