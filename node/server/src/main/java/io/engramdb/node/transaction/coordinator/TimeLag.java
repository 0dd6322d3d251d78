package io.engramdb.node.transaction.coordinator;

import io.engramdb.node.transaction.common.Timeouts;
import io.engramdb.node.transaction.v1.Reply;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Measures how long an attempt has waited after its drafts have fixed their times. Such a wait
 * would shorten the TTLs that they have set, so the attempt then runs again with the locks that it
 * has.
 */
public final class TimeLag {
  /** About the time of the commits, during which a TTL runs anyway. */
  private static final long TOLERATED_MS = 10;

  /** No network takes so long: a shard thread or all workers were busy with another request. */
  private static final long BUSY_MS = 100;

  /** Names the time of TIME among those of the shards. */
  private static final String COORDINATOR = "";

  private static final class FixedTime {
    private final long sinceMs;
    private long lagMs;
    private boolean matters;

    FixedTime(long sinceMs) {
      this.sinceMs = sinceMs;
    }
  }

  private final LongSupplier clockMs;
  private final Map<String, FixedTime> times = new HashMap<>();
  private long toleratedMs = TOLERATED_MS;

  TimeLag(LongSupplier clockMs) {
    this.clockMs = clockMs;
  }

  /**
   * Steps have run. They were first sent at {@code sinceMs}, and for the last time at {@code
   * sentMs}.
   */
  void answered(String shard, long sinceMs, long sentMs, Reply reply) {
    long grantedMs = sentMs + reply.getWaitedMs();
    waited(sinceMs, grantedMs);
    if (reply.getHasTime()) {
      times.computeIfAbsent(shard, _ -> new FixedTime(grantedMs)).matters |=
          reply.getDependsOnTime();
    }
    delayedSince(grantedMs + reply.getRanMs());
  }

  /** A script has called TIME. */
  public void clockRead() {
    times.computeIfAbsent(COORDINATOR, _ -> new FixedTime(clockMs.getAsLong())).matters = true;
  }

  /** Counts a delay that is no wait for a key, if it was long. */
  public void delayedSince(long sinceMs) {
    long nowMs = clockMs.getAsLong();
    if (nowMs - sinceMs >= BUSY_MS) {
      waited(sinceMs, nowMs);
    }
  }

  private void waited(long fromMs, long untilMs) {
    for (FixedTime time : times.values()) {
      time.lagMs += Math.max(0, untilMs - Math.max(fromMs, time.sinceMs));
    }
  }

  /** For how long the oldest of its times has stood still. */
  long ageMs() {
    long nowMs = clockMs.getAsLong();
    return times.values().stream().mapToLong(time -> nowMs - time.sinceMs).max().orElse(0);
  }

  /** How far a shard that joins now must go back, to see about the time of the others. */
  public long standstillMs() {
    long nowMs = clockMs.getAsLong();
    long longestMs = 0;
    for (FixedTime time : times.values()) {
      longestMs = Math.max(longestMs, nowMs - time.sinceMs - time.lagMs);
    }
    return longestMs > Timeouts.TIME_SPREAD_MS ? longestMs : 0;
  }

  /** A long script is not repeated for waits that are less than a fifth of its own time. */
  boolean isTooLong() {
    for (FixedTime time : times.values()) {
      if (time.matters
          && time.lagMs > Math.max(toleratedMs, (clockMs.getAsLong() - time.sinceMs) / 5)) {
        return true;
      }
    }
    return false;
  }

  /** The tolerance grows, so that an attempt ends even if each run waits for other keys. */
  void restart() {
    times.clear();
    toleratedMs *= 4;
  }
}
