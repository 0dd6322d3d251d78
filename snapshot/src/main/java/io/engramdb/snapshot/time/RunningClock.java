package io.engramdb.snapshot.time;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A monotonic clock that stands still while this process is paused. It is for deadlines that give
 * up on something: a process that did not run has not waited. Leases and other timers on which
 * safety depends must count pauses, and must never use it. Thread-safe.
 */
public final class RunningClock {
  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);

  /** A longer gap between two samples is a pause, and counts as this much. */
  private static final Duration MAX_GAP = SAMPLE_INTERVAL.multipliedBy(2);

  private static final RunningClock PROCESS = sampledInBackground();

  private final LongSupplier source;
  private long sampledNanos;
  private long runningNanos;

  RunningClock(LongSupplier source) {
    this.source = source;
    sampledNanos = source.getAsLong();
  }

  /** Like {@link System#nanoTime}, but with another origin. */
  public static long nanoTime() {
    return PROCESS.sample();
  }

  /** Returns the running time since an earlier value of {@link #nanoTime}. */
  public static Duration since(long startNanos) {
    return Duration.ofNanos(nanoTime() - startNanos);
  }

  synchronized long sample() {
    long nowNanos = source.getAsLong();
    runningNanos += Math.min(nowNanos - sampledNanos, MAX_GAP.toNanos());
    sampledNanos = nowNanos;
    return runningNanos;
  }

  /** Without the thread, a caller that blocks between two readings would look like a pause. */
  private static RunningClock sampledInBackground() {
    RunningClock clock = new RunningClock(System::nanoTime);
    Thread.ofPlatform()
        .name("running-clock")
        .inheritInheritableThreadLocals(false)
        .daemon()
        .start(clock::sampleForever);
    return clock;
  }

  private void sampleForever() {
    while (true) {
      LockSupport.parkNanos(SAMPLE_INTERVAL.toNanos());
      sample();
    }
  }
}
