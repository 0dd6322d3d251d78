package io.engramdb.txlog.ratis;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Decides from periodic checks when a leader has been silent for too long. One thread at a time.
 *
 * <p>A stall of the follower is no silence, because the leader's messages may wait in its sockets.
 * A leader that has recently returned from a silence is allowed twice as long a one, because an
 * overloaded machine stalls again and again.
 */
@NullMarked
final class LeaderSilence {
  private static final long NO_TERM = -1;

  /** For how many times the usual limit an ended silence is remembered: 35 s by default. */
  private static final int MEMORY_IN_LIMITS = 100;

  private final long limitNs;
  private final long stallNs;

  private long term = NO_TERM;
  private long contactNs;
  private long excusedNs;
  private long silentNs;
  private long longestEndedNs;
  private long longestEndedAtNs;

  LeaderSilence(ElectionTimes times) {
    limitNs = TimeUnit.MILLISECONDS.toNanos(times.silenceMs());
    stallNs = TimeUnit.MILLISECONDS.toNanos(times.heartbeatMs());
  }

  /**
   * Returns how much longer the leader may stay silent; not positive if it has been for too long.
   *
   * @param lateNs by how much this check comes later than planned
   */
  long remainingNs(long leaderTerm, long lastContactNs, long nowNs, long lateNs) {
    if (leaderTerm != term || (nowNs - longestEndedAtNs) / MEMORY_IN_LIMITS > limitNs) {
      longestEndedNs = 0;
    }
    if (leaderTerm != term || lastContactNs != contactNs) {
      if (leaderTerm == term && silentNs > longestEndedNs) {
        longestEndedNs = silentNs;
        longestEndedAtNs = nowNs;
      }
      term = leaderTerm;
      contactNs = lastContactNs;
      excusedNs = 0;
    }
    if (lateNs > stallNs) {
      excusedNs = Math.min(excusedNs + lateNs, nowNs - contactNs);
    }
    silentNs = nowNs - contactNs - excusedNs;
    return Math.max(limitNs, 2 * longestEndedNs) - silentNs;
  }
}
