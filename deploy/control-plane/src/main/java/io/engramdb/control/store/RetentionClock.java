package io.engramdb.control.store;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time by which the control plane deletes old entries and files. It follows a forward jump of
 * the machine's clock only after a day of running, so that a fast clock deletes nothing before it
 * is corrected. An outage looks like such a jump, and only delays deletions.
 */
public final class RetentionClock implements InstantSource {
  private static final Logger LOG = LoggerFactory.getLogger(RetentionClock.class);
  private static final String NAME = "retention";
  private static final Duration TOLERANCE = Duration.ofMinutes(10);
  private static final Duration CONFIRMATION = Duration.ofDays(1);

  /**
   * The stored state, in milliseconds.
   *
   * @param aheadMs how far the machine's clock is ahead of this one
   * @param aheadForMs for how long it has been that far ahead
   */
  record Reading(String name, long timeMs, long aheadMs, long aheadForMs) implements Named {}

  private final Table<Reading> readings;
  private final InstantSource machine;
  private final LongSupplier nanoTime;
  private long readAtNanos;

  public RetentionClock(Store store, InstantSource machine, LongSupplier nanoTime) {
    readings = new Table<>(store, "Clock", Reading.class);
    this.machine = machine;
    this.nanoTime = nanoTime;
    readAtNanos = nanoTime.getAsLong();
  }

  /** Stores each reading, so call it only for periodic work. */
  @Override
  public synchronized Instant instant() {
    long nowNanos = nanoTime.getAsLong();
    long elapsedMs = Duration.ofNanos(nowNanos - readAtNanos).toMillis();
    long machineMs = machine.millis();
    Reading next =
        readings
            .find(NAME)
            .map(last -> advance(last, elapsedMs, machineMs))
            .filter(steady -> steady.aheadMs > TOLERANCE.toMillis())
            .filter(steady -> steady.aheadForMs < CONFIRMATION.toMillis())
            .orElse(new Reading(NAME, machineMs, 0, 0));
    try {
      readings.put(next);
      readAtNanos = nowNanos;
    } catch (IllegalStateException e) {
      // On a full disk, retention must go on to free space.
      LOG.warn("Cannot store the time of the retention: {}", e.getMessage());
    }
    return Instant.ofEpochMilli(next.timeMs);
  }

  /** An outage adds to the machine's lead like a jump, but only a large one restarts the wait. */
  private static Reading advance(Reading last, long elapsedMs, long machineMs) {
    long timeMs = last.timeMs + elapsedMs;
    long aheadMs = machineMs - timeMs;
    boolean jumped = last.aheadMs > 0 && aheadMs > 2 * last.aheadMs;
    return new Reading(NAME, timeMs, aheadMs, jumped ? 0 : last.aheadForMs + elapsedMs);
  }
}
