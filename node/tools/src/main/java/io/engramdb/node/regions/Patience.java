package io.engramdb.node.regions;

import io.engramdb.node.shard.Workers;
import java.io.InterruptedIOException;
import java.time.Duration;

/** The pauses between the attempts of one step, and the time that it has left. */
final class Patience {
  private static final long MAX_PAUSE_MS = 200;

  private final Duration limit;
  private long sinceNanos = System.nanoTime();
  private long furthest = Long.MIN_VALUE;
  private long pauseMs = 5;

  Patience(Duration limit) {
    this.limit = limit;
  }

  static Duration atMost(Duration limit, long seconds) {
    return limit.toSeconds() < seconds ? limit : Duration.ofSeconds(seconds);
  }

  /** Starts the limit again if the step is further than ever. */
  void advanced(long position) {
    if (position > furthest) {
      furthest = position;
      sinceNanos = System.nanoTime();
    }
  }

  /** Waits before the next attempt; false if the time is up. */
  boolean pause() throws InterruptedIOException {
    if (Duration.ofNanos(System.nanoTime() - sinceNanos).compareTo(limit) >= 0) {
      return false;
    }
    try {
      Workers.SYSTEM.pause(pauseMs);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted. Repeat the command to continue");
    }
    pauseMs = Math.min(pauseMs * 3 / 2, MAX_PAUSE_MS);
    return true;
  }
}
