package io.engramdb.kafka;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ends a task's wait for a topic or partition that does not exist. Connect lets its producer wait
 * forever and shows the task as running. No API tells a task about partitions or about that wait,
 * so this class inspects the stack of the thread that polls and sends.
 */
final class SendWatchdog implements Runnable {
  /** Consecutive checks that must find the wait, since topics take a moment to be created. */
  static final int CHECKS = 20;

  private final Duration interval;
  private final Runnable roundTrip;
  private final Runnable onMissing;
  private @Nullable Thread sender;
  private long polls;
  private boolean stopped;
  private boolean interrupted;

  /**
   * @param roundTrip returns only if the brokers answer, so that an outage fails no task
   * @param onMissing runs before the sending thread is interrupted, which fails the task
   */
  SendWatchdog(Duration interval, Runnable roundTrip, Runnable onMissing) {
    this.interval = interval;
    this.roundTrip = roundTrip;
    this.onMissing = onMissing;
  }

  /** For the thread that polls. */
  synchronized void polled() {
    sender = Thread.currentThread();
    polls++;
  }

  /** The caller then interrupts the watchdog's thread. */
  synchronized void stop() {
    stopped = true;
    if (interrupted && Thread.currentThread().equals(sender)) {
      // Connect still has to publish the failure on this thread.
      Thread.interrupted();
    }
  }

  @Override
  public void run() {
    try {
      while (!awaitMissing()) {
        TimeUnit.MILLISECONDS.sleep(interval.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Follows one wait for as long as it lasts. Returns whether the watchdog's work is done. */
  private boolean awaitMissing() throws InterruptedException {
    long poll = polls();
    for (int check = 0; check < CHECKS; check++) {
      if (!waitsForMetadata(poll) || !brokersAnswer()) {
        return isStopped();
      }
      TimeUnit.MILLISECONDS.sleep(interval.toMillis());
    }
    return failTask(poll);
  }

  private synchronized long polls() {
    return polls;
  }

  private synchronized boolean isStopped() {
    return stopped;
  }

  private synchronized boolean waitsForMetadata(long poll) {
    return !stopped
        && poll == polls
        && sender != null
        && Arrays.stream(sender.getStackTrace())
            .anyMatch(frame -> frame.getMethodName().equals("waitOnMetadata"));
  }

  private boolean brokersAnswer() {
    try {
      roundTrip.run();
      return true;
    } catch (RuntimeException e) {
      return false;
    }
  }

  private synchronized boolean failTask(long poll) {
    Thread waiting = sender;
    if (waiting == null || !waitsForMetadata(poll)) {
      return stopped;
    }
    try {
      onMissing.run();
    } finally {
      interrupted = true;
      waiting.interrupt();
    }
    return true;
  }
}
