package io.engramdb.node.net;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/** Waits for a condition whose evaluation is a round trip to a server. */
@NullMarked
public final class Eventually {
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private Eventually() {}

  public static void holds(String description, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      assertTrue(System.nanoTime() - start < TimeUnit.SECONDS.toNanos(20), "never: " + description);
      // Most conditions hold a moment later, so the first pauses are short.
      pause(Math.min(System.nanoTime() - start, PAUSE_NANOS));
    }
  }

  /** Leaves the CPU to the server between two polls. */
  public static void pause() {
    pause(PAUSE_NANOS);
  }

  private static void pause(long nanos) {
    assertFalse(Thread.currentThread().isInterrupted(), "interrupted while waiting");
    LockSupport.parkNanos(nanos);
  }
}
