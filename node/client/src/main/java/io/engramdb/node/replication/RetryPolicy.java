package io.engramdb.node.replication;

import io.engramdb.snapshot.time.RunningClock;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides which errors pass, and paces the attempts of one step within its time. One thread. */
@NullMarked
public final class RetryPolicy {
  /** A node loads, runs a script or changes its role, or its shard or source is away. */
  private static final Set<String> TEMPORARY =
      Set.of(
          "TRYAGAIN",
          "LOADING",
          "BUSY",
          "CLUSTERDOWN",
          "MASTERDOWN",
          "NOMASTERLINK",
          "MOVED",
          "REDIRECT",
          "READONLY",
          "UNBLOCKED");

  private static final long MAX_PAUSE_MS = 1000;

  /** Beyond this, a pause is at most a fifth of the time without progress. */
  private static final long SHORT_PAUSE_MS = 200;

  private final @Nullable Duration limit;
  private long sinceNanos = RunningClock.nanoTime();
  private long furthest = Long.MIN_VALUE;
  private long pauseMs = 5;

  /** Without a limit, the attempts never end. */
  public RetryPolicy(@Nullable Duration limit) {
    this.limit = limit;
  }

  /** Whether a request may succeed later, or on another node, after this error or code. */
  public static boolean isTemporary(String error) {
    return TEMPORARY.contains(error.split(" ", 2)[0])
        || error.startsWith("ERR max number of clients");
  }

  /** Starts the limit again if the step is further than ever. */
  public void advanced(long position) {
    if (position > furthest) {
      furthest = position;
      sinceNanos = RunningClock.nanoTime();
    }
  }

  /** The time since the step began or last advanced. */
  public Duration elapsed() {
    return RunningClock.since(sinceNanos);
  }

  /** Waits before the next attempt. Returns false if no time would be left. */
  public boolean pause() throws InterruptedIOException {
    Duration pause = Duration.ofMillis(pauseMs);
    if (limit != null && elapsed().plus(pause).compareTo(limit) >= 0) {
      return false;
    }
    LockSupport.parkNanos(pause.toNanos());
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    }
    long longestMs = Math.clamp(elapsed().toMillis() / 5, SHORT_PAUSE_MS, MAX_PAUSE_MS);
    pauseMs = Math.min(pauseMs * 3 / 2, longestMs);
    return true;
  }
}
