package io.engramdb.node.session;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.shard.ShardScheduler;
import java.util.concurrent.TimeUnit;

/**
 * The wait of one request for memory that other work holds for the time being. When the wait ends
 * without success the request runs a last time: a write then takes memory from the clients that
 * hold the most, and a read is refused. A read waits longer while clients are taking their replies,
 * because its turn is coming. Shard thread only.
 */
final class MemoryWait {
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);
  private static final long LONGEST_READ_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long POLL_MS = 10;

  /** Replies that have shrunk by this much are being read. */
  private static final long DRAINED_BYTES = 1 << 20;

  /** How long a request waits for other work before the data shrink for it, where they may. */
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final MemoryBudget budget;
  private final ShardScheduler scheduler;
  private final Runnable retry;
  private final long startNanos;
  private long deadlineNanos;
  private boolean isRead;

  /** The most that replies have held since the deadline was set. */
  private long peakReplyBytes;

  private long wantedBytes;
  private boolean pending;
  private boolean retried;

  MemoryWait(MemoryBudget budget, ShardScheduler scheduler, Runnable retry) {
    this.budget = budget;
    this.scheduler = scheduler;
    this.retry = retry;
    startNanos = scheduler.nanoTime();
    deadlineNanos = startNanos + MAX_WAIT_NANOS;
  }

  /** Schedules the next attempt, after one that lacked at least that much. */
  void await(long missingBytes, boolean onlyReads) {
    isRead = onlyReads;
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

  private void extendIfRepliesDrain() {
    long replyBytes = budget.usedBytes(MemoryBudget.Use.REPLIES);
    peakReplyBytes = Math.max(peakReplyBytes, replyBytes);
    if (peakReplyBytes - replyBytes >= DRAINED_BYTES) {
      peakReplyBytes = replyBytes;
      long waitedNanos = scheduler.nanoTime() - startNanos;
      deadlineNanos = startNanos + Math.min(waitedNanos + MAX_WAIT_NANOS, LONGEST_READ_WAIT_NANOS);
    }
  }

  private void poll() {
    if (isRead) {
      extendIfRepliesDrain();
    }
    pending = !isOver() && budget.availableBytes() < wantedBytes && !mayShrinkData();
    if (pending) {
      scheduler.schedule(this::poll, POLL_MS);
    } else {
      retried = true;
      retry.run();
    }
  }

  private boolean mayShrinkData() {
    long waitedNanos = scheduler.nanoTime() - startNanos;
    return budget.roomMaker().isActive()
        && (budget.roomMaker().isUnfinished() || (!retried && waitedNanos >= PATIENCE_NANOS));
  }
}
