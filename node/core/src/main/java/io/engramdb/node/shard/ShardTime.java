package io.engramdb.node.shard;

import io.engramdb.snapshot.time.LogTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;

/**
 * The readings of a shard's clock for the current event-loop iteration, and its steps. Shard thread
 * only, except for {@link #currentMs}.
 */
@NullMarked
public final class ShardTime {
  private final Shard shard;
  private final ShardClock clock;
  private final List<LongConsumer> jumpListeners = new ArrayList<>();
  private final List<LongConsumer> eraListeners = new ArrayList<>();

  private long jumpedMs;
  private int era;

  /** Shard time minus the monotonic time. */
  private volatile long originMs;

  ShardTime(Shard shard, ShardClock clock) {
    this.shard = shard;
    this.clock = clock;
    publish();
  }

  /** Follows each reading of the clock. */
  void update() {
    era = clock.era();
    long deltaMs = clock.jumpedMs() - jumpedMs;
    if (deltaMs != 0) {
      jumpedMs += deltaMs;
      publish();
      jumpListeners.forEach(listener -> listener.accept(deltaMs));
    }
  }

  void publish() {
    originMs = clock.readMs() - monotonicMs();
  }

  private long monotonicMs() {
    return TimeUnit.NANOSECONDS.toMillis(shard.scheduler().nanoTime());
  }

  /** Shard time for any thread. Unlike the machine's clock, it ignores one wrong member. */
  public long currentMs() {
    return originMs + monotonicMs();
  }

  /** Shard time without its jumps, for timeouts and durations. */
  public long steadyMs() {
    return shard.nowMs() - jumpedMs;
  }

  /** Converts a deadline in shard time to {@link #steadyMs}. {@link Long#MAX_VALUE} means never. */
  public long toSteadyMs(long deadlineMs) {
    return deadlineMs >= Long.MAX_VALUE - Math.abs(jumpedMs)
        ? Long.MAX_VALUE
        : deadlineMs - jumpedMs;
  }

  public int era() {
    return shard.state().leads() ? era : LogTime.era(shard.replay().logTime());
  }

  /** Shard time with its era. On a primary it never decreases. */
  public long logTime() {
    return LogTime.of(era(), shard.nowMs());
  }

  /** Adds a listener for the size of each jump. It may run within a command. */
  public void onJump(LongConsumer listener) {
    jumpListeners.add(listener);
  }

  /** Adds a listener that a primary calls before a step, with its size. It may log batches. */
  public void beforeStep(LongConsumer listener) {
    eraListeners.add(listener);
  }

  /**
   * Steers the clock towards the right time, or steps it if it is far off and this is possible now.
   * Call it between commands.
   *
   * @return the size of the step, or 0
   */
  public long correct(long rightMs) {
    clock.trust(rightMs);
    long deltaMs = rightMs - clock.readMs();
    if (Math.abs(deltaMs) <= LogTime.TOLERANCE_MS) {
      return 0;
    }
    if (shard.state().leads()) {
      return step(clock.era() + 1, deltaMs) ? deltaMs : 0;
    }
    clock.step(clock.era(), deltaMs);
    shard.readClock();
    return deltaMs;
  }

  /** Makes a primary continue in a later era, at the same time. Call it between commands. */
  public void advanceEra(int newEra) {
    if (newEra > clock.era()) {
      step(newEra, 0);
    }
  }

  /** Whether all members of the cluster can read a log with steps. */
  public boolean supportsSteps() {
    return shard.keyspaces().features().current().supportsClockSteps();
  }

  private boolean step(int newEra, long deltaMs) {
    if (shard.state() != ShardState.LEADING || !supportsSteps() || newEra > LogTime.MAX_ERA) {
      return false;
    }
    shard.beginTurn();
    shard.readClock();
    eraListeners.forEach(listener -> listener.accept(deltaMs));
    // A listener's batch may have started a rollback.
    if (shard.state() != ShardState.LEADING) {
      return false;
    }
    shard.pipeline().beginEra(newEra, deltaMs);
    shard.readClock();
    return true;
  }
}
