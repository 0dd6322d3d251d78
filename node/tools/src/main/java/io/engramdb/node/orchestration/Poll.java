package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.snapshot.time.RunningClock;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Waits for a state of another process. Limits do not count pauses of this one. */
public final class Poll {

  private static final Duration INTERVAL = Duration.ofMillis(100);

  private Poll() {}

  /** Returns whether the condition held within the limit. */
  public static boolean until(Duration limit, BooleanSupplier condition) {
    return value(limit, condition::getAsBoolean, held -> held);
  }

  /** Returns the first acceptable value, or the last one when the time is up. */
  public static <T> T value(Duration limit, Supplier<T> source, Predicate<T> acceptable) {
    T value = source.get();
    // Only now, so that a slow first attempt, which may load many classes, is not the only one.
    long start = RunningClock.nanoTime();
    while (!acceptable.test(value) && RunningClock.since(start).compareTo(limit) < 0) {
      pause(INTERVAL);
      value = source.get();
    }
    return value;
  }

  /** Fails with UNAVAILABLE if the thread is interrupted, and leaves its flag set. */
  public static void pause(Duration duration) {
    LockSupport.parkNanos(duration.toNanos());
    if (Thread.currentThread().isInterrupted()) {
      throw new AdminException(Reason.UNAVAILABLE, "interrupted");
    }
  }
}
