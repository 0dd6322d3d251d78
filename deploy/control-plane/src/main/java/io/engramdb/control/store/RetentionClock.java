package io.engramdb.control.store;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/**
 * The time by which the control plane deletes old entries and files. It follows a forward jump of
 * the machine's clock only after a day of running, so that a fast clock deletes nothing before it
 * is corrected. An outage looks like such a jump, and only delays deletions.
 */
public final class RetentionClock implements InstantSource {
  private static final String NAME = "retention";
  private static final Duration TOLERANCE = Duration.ofMinutes(10);
  private static final Duration CONFIRMATION = Duration.ofDays(1);

  /**
   * The stored state, in milliseconds.
   *
   * @param aheadForMs for how long the machine's clock has been ahead of this one
   */
  record Reading(String name, long timeMs, long aheadForMs) implements Named {}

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
    Reading ofMachine = new Reading(NAME, machine.millis(), 0);
    Reading next =
        readings
            .find(NAME)
            .map(last -> new Reading(NAME, last.timeMs + elapsedMs, last.aheadForMs + elapsedMs))
            .filter(steady -> ofMachine.timeMs > steady.timeMs + TOLERANCE.toMillis())
            .filter(steady -> steady.aheadForMs < CONFIRMATION.toMillis())
            .orElse(ofMachine);
    readings.put(next);
    readAtNanos = nowNanos;
    return Instant.ofEpochMilli(next.timeMs);
  }
}
