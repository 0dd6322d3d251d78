package io.engramdb.node.base;

import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** A clock for intervals. It starts at the machine's time and ignores later changes of it. */
@NullMarked
public final class SteadyClock {
  private static final long START_MS = System.currentTimeMillis();
  private static final long START_NS = System.nanoTime();

  private SteadyClock() {}

  public static long millis() {
    return START_MS + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - START_NS);
  }

  public static Instant instant() {
    return Instant.ofEpochMilli(millis());
  }
}
