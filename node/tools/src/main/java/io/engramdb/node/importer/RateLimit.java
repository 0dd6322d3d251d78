package io.engramdb.node.importer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Limits the keys per second that are read from the source. Any thread. */
final class RateLimit {
  private static final int STEPS_PER_SECOND = 20;

  private final int keysPerSecond;
  private long nextNs = System.nanoTime();

  /**
   * @param keysPerSecond 0 for no limit
   */
  RateLimit(int keysPerSecond) {
    this.keysPerSecond = keysPerSecond;
  }

  /** Waits until some of the keys may be read, and returns how many. */
  int acquire(int wanted) {
    if (keysPerSecond == 0) {
      return wanted;
    }
    int granted = Math.min(wanted, Math.max(1, keysPerSecond / STEPS_PER_SECOND));
    LockSupport.parkNanos(reserve(granted));
    return granted;
  }

  private synchronized long reserve(int keys) {
    long nowNs = System.nanoTime();
    long waitNs = Math.max(0, nextNs - nowNs);
    nextNs = nowNs + waitNs + TimeUnit.SECONDS.toNanos(keys) / keysPerSecond;
    return waitNs;
  }
}
