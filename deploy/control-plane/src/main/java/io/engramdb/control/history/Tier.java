package io.engramdb.control.history;

import java.time.Duration;

/** A resolution of the history. Every sample is merged into one row of each tier. */
enum Tier {
  FINE(Duration.ofSeconds(5), Duration.ofHours(2)),
  MEDIUM(Duration.ofMinutes(1), Duration.ofHours(25)),
  COARSE(Duration.ofMinutes(10), Duration.ofDays(7).plusHours(1));

  final long stepSeconds;
  final long retentionSeconds;

  Tier(Duration step, Duration retention) {
    stepSeconds = step.toSeconds();
    retentionSeconds = retention.toSeconds();
  }

  /** Returns the finest tier that reaches this far back. */
  static Tier covering(long ageSeconds) {
    for (Tier tier : values()) {
      if (ageSeconds <= tier.retentionSeconds) {
        return tier;
      }
    }
    return COARSE;
  }

  /** Returns the start of the step that contains a time. */
  long align(long epochSeconds) {
    return epochSeconds - Math.floorMod(epochSeconds, stepSeconds);
  }
}
