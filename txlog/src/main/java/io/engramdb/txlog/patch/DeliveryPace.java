package io.engramdb.txlog.patch;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Decides whether a member counts and applies commits at the slow pace. That needs the owner's
 * permission, and stops whenever something waits for a delivery. A pace delays commits but never
 * changes them. Thread-safe.
 */
@NullMarked
public final class DeliveryPace {
  private static final long SLOW_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Covers the commit of a record, and the gap between two steps of a reader. */
  static final long SUSPENSION_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** What may accumulate during a slow pause; Ratis keeps it on the heap until it is applied. */
  static final int MAX_PENDING_BYTES = 256 << 10;

  /** The least that a record counts for, so that at most 64 accumulate. */
  private static final int MIN_RECORD_BYTES = 4 << 10;

  private final LongSupplier nanoTime;
  private final AtomicLong pendingBytes = new AtomicLong();
  private final Pace counting = newPace(this::isSlow);
  private final Pace applying = newPace(this::appliesSlowly);

  private volatile long slowPauseNs = SLOW_PAUSE_NS;
  private volatile boolean allowed;
  private volatile boolean leading;
  private volatile long suspendedUntilNs;
  private volatile long committedNs;

  /** Starts at the normal pace. */
  public DeliveryPace() {
    this(System::nanoTime);
  }

  DeliveryPace(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    suspendedUntilNs = nanoTime.getAsLong();
    committedNs = suspendedUntilNs;
  }

  private Pace newPace(BooleanSupplier slow) {
    return new Pace(
        System::nanoTime, LockSupport::parkNanos, () -> slow.getAsBoolean() ? slowPauseNs : 0);
  }

  /** Grants or withdraws the owner's permission. */
  public void allowSlow(boolean allow) {
    boolean withdrawn = allowed && !allow;
    allowed = allow;
    if (withdrawn) {
      expedite();
    }
  }

  /** Reports a change of leader, after which the shard waits for the new term's first entry. */
  public void leaderChanged(boolean toSelf) {
    leading = toSelf;
    suspend();
  }

  /** Ends the current slow pause, or skips the next one. */
  public void expedite() {
    counting.expedite();
    applying.expedite();
  }

  /** Returns to the normal pace for a while. */
  public void suspend() {
    suspendedUntilNs = nanoTime.getAsLong() + SUSPENSION_NS;
    expedite();
  }

  /** Counts appended bytes, and expedites their delivery if they are many. */
  public void appended(int sizeBytes) {
    if (pendingBytes.addAndGet(Math.max(sizeBytes, MIN_RECORD_BYTES)) >= MAX_PENDING_BYTES) {
      pendingBytes.set(0);
      expedite();
    }
  }

  /**
   * Reports a commit on the leader, and expedites it after a quiet period. The flush before the
   * quorum has already woken the counting thread, which would now pause.
   */
  public void committed() {
    long nowNs = nanoTime.getAsLong();
    if (nowNs - committedNs >= slowPauseNs) {
      expedite();
    }
    committedNs = nowNs;
  }

  /** For tests, in which a pause that nothing ends must be noticeable without a stopwatch. */
  public void slowPauseForTest(long pauseNs) {
    slowPauseNs = pauseNs;
  }

  /** Whether the slow pace applies now. */
  public boolean isSlow() {
    return allowed && nanoTime.getAsLong() - suspendedUntilNs >= 0;
  }

  /** On a leader, the counting thread has paused already. */
  boolean appliesSlowly() {
    return !leading && isSlow();
  }

  Pace counting() {
    return counting;
  }

  Pace applying() {
    return applying;
  }
}
