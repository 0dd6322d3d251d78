package io.engramdb.node.importer;

import java.time.Duration;

/** Paces periodic work within a loop. One thread. */
final class PeriodicTimer {
  private final long periodNs;
  private long sinceNs = System.nanoTime();

  PeriodicTimer(Duration period) {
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
