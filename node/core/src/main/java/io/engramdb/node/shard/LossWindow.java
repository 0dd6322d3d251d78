package io.engramdb.node.shard;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Decides when replies of async connections may leave before their commit, and delays the open
 * record while nobody waits for it, so that one append carries many of their writes. The delay
 * affects only speed: the checks in {@link #isOpen} alone bound a loss. Shard thread only.
 */
@NullMarked
public final class LossWindow {
  private static final long MAX_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

  /** The delay leaves the rest of the window and of the lease to the commit. */
  private static final int DELAYS_PER_WINDOW = 8;

  private final Shard shard;
  private final ShardScheduler scheduler;
  private final Runnable delayOver = this::delayOver;
  private long maxLagNanos = TimeUnit.MILLISECONDS.toNanos(250);
  private boolean stopping;
  private boolean timerRuns;

  /** The newest record of this epoch that an early reply may depend on. */
  private long newestSequence;

  /** The newest record that somebody waits for. */
  private long awaitedSequence;

  LossWindow(Shard shard, ShardScheduler scheduler) {
    this.shard = shard;
    this.scheduler = scheduler;
  }

  /** Sets {@code async-max-lag-ms}. */
  public void setMaxLagMs(long maxLagMs) {
    maxLagNanos = TimeUnit.MILLISECONDS.toNanos(maxLagMs);
  }

  /** Whether the replies that have been computed may leave now, before their commit. */
  public boolean isOpen() {
    long nowNanos = scheduler.nanoTime();
    return isServing() && shard.lease().isValid(nowNanos) && isWithinMaxLag(nowNanos);
  }

  private boolean isServing() {
    return shard.state() == ShardState.LEADING && !stopping;
  }

  private boolean isWithinMaxLag(long nowNanos) {
    return shard.pipeline().uncommittedNanos(nowNanos) < maxLagNanos;
  }

  /** The age of the oldest uncommitted effect; 0 if there is none. */
  public long lagNanos() {
    return shard.pipeline().uncommittedNanos(scheduler.nanoTime());
  }

  /** Notes that a reply may leave before this record commits. */
  public void include(long sequence) {
    if (!stopping) {
      newestSequence = Math.max(newestSequence, sequence);
    }
  }

  /** The record whose commit makes every early reply so far durable; 0 if they all are. */
  public long uncommittedSequence() {
    return newestSequence > shard.pipeline().committedSequence() ? newestSequence : 0;
  }

  /**
   * Sends no more early replies, because the process is about to end.
   *
   * @param settled runs when the earlier ones have committed, or leadership is lost
   */
  public void close(Runnable settled) {
    stopping = true;
    if (uncommittedSequence() == 0) {
      settled.run();
    } else {
      scheduler.schedule(() -> close(settled), 1);
    }
  }

  void endEpoch() {
    newestSequence = 0;
    awaitedSequence = 0;
  }

  /** Whether the open record, which has effects of this age, should wait for more. */
  boolean delaysOpenRecord(long ageNanos) {
    if (!isOpenRecordDelayable() || !isServing() || shard.awaitsSending()) {
      return false;
    }
    long windowNanos =
        Math.min(maxLagNanos, TimeUnit.MILLISECONDS.toNanos(shard.lease().durationMs()));
    long leftNanos = Math.min(MAX_DELAY_NANOS, windowNanos / DELAYS_PER_WINDOW) - ageNanos;
    if (leftNanos > 0 && !timerRuns) {
      timerRuns = true;
      scheduler.scheduleMicros(delayOver, TimeUnit.NANOSECONDS.toMicros(leftNanos) + 1);
    }
    return leftNanos > 0;
  }

  private boolean isOpenRecordDelayable() {
    long open = shard.pipeline().openSequence();
    return newestSequence == open && awaitedSequence != open;
  }

  private void delayOver() {
    timerRuns = false;
    shard.beginTurn();
  }

  /** Somebody waits for the open record, which the end of a turn then submits. */
  void endDelay() {
    if (isOpenRecordDelayable()) {
      shard.beginTurn();
    }
    awaitedSequence = shard.pipeline().openSequence();
  }
}
