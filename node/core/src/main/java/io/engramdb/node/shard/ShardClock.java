package io.engramdb.node.shard;

import io.engramdb.snapshot.time.LogTime;
import java.util.OptionalLong;

/**
 * Shard time: never stands still, and goes back only by a {@link #step}.
 *
 * <p>It runs on the monotonic clock from the later of wall time and the last stamp heard, and is
 * steered towards wall time by at most a tenth of its speed. Shard thread only.
 */
public final class ShardClock {

  /** Largest correction, as one part in this many of the time passed. */
  private static final long STEERING_DIVISOR = 10;

  private static final long NANOS_PER_MS = 1_000_000;

  /**
   * What is made up for at once. Clients compute times to expire at from their own clock, and see
   * it if ours is a millisecond behind.
   */
  private static final long MAX_STEP_NANOS = 10 * NANOS_PER_MS;

  private final ShardScheduler scheduler;
  private long shardNanos;
  private long readAtNanos;
  private int era;
  private long jumpedNanos;

  /** The time of the other clocks minus the monotonic one, if it is known. */
  private OptionalLong trustedOriginMs = OptionalLong.empty();

  public ShardClock(ShardScheduler scheduler) {
    this.scheduler = scheduler;
    this.shardNanos = scheduler.wallMs() * NANOS_PER_MS;
    this.readAtNanos = scheduler.nanoTime();
  }

  /** Shard time now, Unix milliseconds. */
  public long readMs() {
    long nowNanos = scheduler.nanoTime();
    long passed = Math.max(0, nowNanos - readAtNanos);
    readAtNanos = nowNanos;
    shardNanos = steered(shardNanos + passed, passed, wallMs() * NANOS_PER_MS);
    return shardNanos / NANOS_PER_MS;
  }

  /** The machine's time, unless other clocks show that it is wrong. */
  private long wallMs() {
    long ownMs = scheduler.wallMs();
    if (trustedOriginMs.isEmpty()) {
      return ownMs;
    }
    long trustedMs = trustedOriginMs.getAsLong() + readAtNanos / NANOS_PER_MS;
    return Math.abs(ownMs - trustedMs) > LogTime.TOLERANCE_MS ? trustedMs : ownMs;
  }

  /** From now on, ignores a wall clock that is far from a clock that now shows this time. */
  void trust(long timeMs) {
    trustedOriginMs = OptionalLong.of(timeMs - scheduler.nanoTime() / NANOS_PER_MS);
  }

  int era() {
    return era;
  }

  /** The sum of all jumps, which a duration must not include. */
  long jumpedMs() {
    return jumpedNanos / NANOS_PER_MS;
  }

  void step(int newEra, long deltaMs) {
    era = newEra;
    jump(deltaMs * NANOS_PER_MS);
  }

  private void jump(long nanos) {
    shardNanos += nanos;
    jumpedNanos += nanos;
  }

  /** Wall time is known to the millisecond: whatever lies within that one agrees with it. */
  private static long steered(long nanos, long passed, long wallNanos) {
    long behind = wallNanos - nanos;
    if (behind > 0) {
      return nanos
          + (behind <= MAX_STEP_NANOS ? behind : Math.min(behind, passed / STEERING_DIVISOR));
    }
    long ahead = nanos - (wallNanos + NANOS_PER_MS - 1);
    return ahead > 0 ? nanos - Math.min(ahead, passed / STEERING_DIVISOR) : nanos;
  }

  /** A record with this stamp was applied: time must not be earlier. */
  public void observe(long stampMs) {
    jump(Math.max(0, stampMs * NANOS_PER_MS - shardNanos));
  }

  /**
   * Starts again from wall time if that is later; at promotion, when a replica's clock has idled.
   */
  public void restart() {
    readMs();
    observe(wallMs());
  }
}
