package io.engramdb.snapshot.retention;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Measures the ages of one history's daily snapshots, newest first, without trusting a clock.
 *
 * <p>Two snapshots that are more than about a day apart may show an outage or a wrong clock. The
 * first such gap does not count. Each further one counts as a day, so that a cluster that often
 * misses its window keeps a bounded number of snapshots.
 */
@NullMarked
final class ConfirmedAge {
  /** A day, a change of daylight saving time, and a late start in the window. */
  private static final long MAX_GAP_MS = Duration.ofHours(26).toMillis();

  private long laterMs;
  private long ageMs;
  private boolean steady = true;

  ConfirmedAge(long nowMs) {
    laterMs = nowMs;
  }

  /** Returns the age of the next older snapshot. */
  long next(long createdMs) {
    long gapMs = laterMs - createdMs;
    laterMs = createdMs;
    if (Math.abs(gapMs) <= MAX_GAP_MS) {
      ageMs += gapMs;
    } else if (steady) {
      steady = false;
    } else if (gapMs > 0) {
      ageMs += Duration.ofDays(1).toMillis();
    }
    return ageMs;
  }

  /** Whether the snapshots so far followed each other day by day. */
  boolean isSteady() {
    return steady;
  }
}
