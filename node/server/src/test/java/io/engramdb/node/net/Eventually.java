package io.engramdb.node.net;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Waits for a condition whose evaluation is a round trip to a server. */
@NullMarked
public final class Eventually {
  private Eventually() {}

  public static void holds(String description, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      assertTrue(System.nanoTime() - start < TimeUnit.SECONDS.toNanos(20), "never: " + description);
    }
  }
}
