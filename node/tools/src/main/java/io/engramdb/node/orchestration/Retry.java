package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Repeats an idempotent step through failovers and conflicting operations. */
final class Retry {

  private static final Duration PAUSE = Duration.ofMillis(200);

  /** An outage ends the step after this long, whereas a conflicting operation may take longer. */
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(30);

  private Retry() {}

  /** Runs the step, which receives the remaining time, until it succeeds or fails for good. */
  static <T> T within(Duration timeout, Function<Duration, T> step) {
    long start = System.nanoTime();
    long outageStart = start;
    while (true) {
      long attemptStart = System.nanoTime();
      try {
        return step.apply(timeout.minus(since(start)));
      } catch (AdminException e) {
        if (e.reason() == Reason.BUSY || since(attemptStart).compareTo(MAX_OUTAGE) > 0) {
          outageStart = System.nanoTime();
        }
        if (!e.isRetryable()
            || since(start).plus(PAUSE).compareTo(timeout) >= 0
            || since(outageStart).compareTo(MAX_OUTAGE) > 0
            || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
