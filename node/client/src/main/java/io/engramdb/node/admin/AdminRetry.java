package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.replication.RetryPolicy;
import io.engramdb.snapshot.time.RunningClock;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Repeats an idempotent step through failovers and conflicting operations. */
@NullMarked
public final class AdminRetry {

  /** An outage ends the step after this long, whereas a conflicting operation may take longer. */
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(30);

  private AdminRetry() {}

  /** Runs the step, which receives the remaining time, until it succeeds or fails for good. */
  public static <T> T within(Duration timeout, Function<Duration, T> step) {
    RetryPolicy retries = new RetryPolicy(timeout);
    long outageStart = RunningClock.nanoTime();
    while (true) {
      long attemptStart = RunningClock.nanoTime();
      try {
        return step.apply(timeout.minus(retries.elapsed()));
      } catch (AdminException e) {
        if (e.reason() == Reason.BUSY
            || RunningClock.since(attemptStart).compareTo(MAX_OUTAGE) > 0) {
          outageStart = RunningClock.nanoTime();
        }
        if (!e.isRetryable()
            || RunningClock.since(outageStart).compareTo(MAX_OUTAGE) > 0
            || !pause(retries)) {
          throw e;
        }
      }
    }
  }

  /** After an interrupt, the caller reports the last failure. */
  private static boolean pause(RetryPolicy retries) {
    try {
      return retries.pause();
    } catch (InterruptedIOException interrupted) {
      return false;
    }
  }
}
