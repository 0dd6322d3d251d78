package io.engramdb.node.monitoring;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures for how long the shard thread has been unresponsive. It keeps one probe task in the
 * thread's queue, so commands pay nothing. Used by the watchdog thread only.
 */
final class StallDetector {
  /** A longer gap between samples means that the whole process was paused, and does not count. */
  private static final long MAX_SAMPLE_GAP_MS = 500;

  private final Executor shardThread;
  private final LongSupplier progress;

  private volatile boolean probePending;
  private long sampledNanos;
  private long sampledProgress;
  private long queueDelayMs;
  private long stalledMs;

  /** The value of {@code progress} changes when the thread does useful work within one task. */
  StallDetector(Executor shardThread, LongSupplier progress) {
    this.shardThread = shardThread;
    this.progress = progress;
  }

  void sample(long nowNanos) {
    long currentProgress = progress.getAsLong();
    if (probePending) {
      long elapsedMs =
          Math.min(MAX_SAMPLE_GAP_MS, TimeUnit.NANOSECONDS.toMillis(nowNanos - sampledNanos));
      queueDelayMs += elapsedMs;
      stalledMs = currentProgress == sampledProgress ? stalledMs + elapsedMs : 0;
    } else {
      queueDelayMs = 0;
      stalledMs = 0;
      probePending = true;
      shardThread.execute(() -> probePending = false);
    }
    sampledNanos = nowNanos;
    sampledProgress = currentProgress;
  }

  /** How long queued tasks, such as the notification of an election, have been waiting. */
  long queueDelayMs() {
    return queueDelayMs;
  }

  /** How long the thread has neither run the probe nor made other progress. */
  long stalledMs() {
    return stalledMs;
  }
}
