package io.engramdb.node.session;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.shard.ShardScheduler;
import java.util.concurrent.TimeUnit;

/**
 * The wait of one request for memory that other work holds for the time being. When the wait ends
 * without success the request runs a last time: a write then takes memory from the clients that
 * hold the most, and a read is refused. Shard thread only.
 */
final class MemoryWait {
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long POLL_MS = 10;

  /** How long a request waits for other work before the data shrink for it, where they may. */
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final MemoryBudget budget;
  private final ShardScheduler scheduler;
  private final Runnable retry;
  private final long deadlineNanos;
  private long wantedBytes;
  private boolean pending;
  private boolean retried;

  MemoryWait(MemoryBudget budget, ShardScheduler scheduler, Runnable retry) {
    this.budget = budget;
    this.scheduler = scheduler;
    this.retry = retry;
    deadlineNanos = scheduler.nanoTime() + MAX_WAIT_NANOS;
  }

  /** Schedules the next attempt, after one that lacked at least that much. */
  void await(long missingBytes) {
    long available = budget.availableBytes();
    // A reply's size is unknown until it is complete, so each attempt waits for a quarter more.
    wantedBytes =
        available + Math.max(missingBytes, Math.min(available, budget.transientBytes()) / 4);
    pending = true;
    scheduler.schedule(this::poll, POLL_MS);
  }

  /** Whether the next attempt is not due yet. */
  boolean isPending() {
    return pending;
  }

  boolean isOver() {
    return scheduler.nanoTime() - deadlineNanos >= 0;
  }

  private void poll() {
    pending = !isOver() && budget.availableBytes() < wantedBytes && !mayShrinkData();
    if (pending) {
      scheduler.schedule(this::poll, POLL_MS);
    } else {
      retried = true;
      retry.run();
    }
  }

  private boolean mayShrinkData() {
    long waitedNanos = scheduler.nanoTime() - (deadlineNanos - MAX_WAIT_NANOS);
    return budget.roomMaker().isActive()
        && (budget.roomMaker().isUnfinished() || (!retried && waitedNanos >= PATIENCE_NANOS));
  }
}
