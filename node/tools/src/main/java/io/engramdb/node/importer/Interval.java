package io.engramdb.node.importer;

import java.time.Duration;

/** Paces periodic work within a loop. One thread. */
final class Interval {
  private final long periodNs;
  private long sinceNs = System.nanoTime();

  Interval(Duration period) {
    periodNs = period.toNanos();
  }

  /** Whether the period has passed, in which case the next one begins. */
  boolean isDue() {
    boolean due = System.nanoTime() - sinceNs >= periodNs;
    if (due) {
      restart();
    }
    return due;
  }

  void restart() {
    sinceNs = System.nanoTime();
  }
}
