package io.engramdb.node.shard;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.ColdTier;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspaces;

/**
 * Gives up keys as logged effects until the data fit, but not for longer than its tenacity allows
 * at a stretch: then commands go on, and it goes on behind them. Shard thread only.
 */
final class EvictionCycle {

  /** Keys that are given up before others run again, however tenacious it is. */
  private static final int EVICTED_PER_SLICE = 10_000;

  /** Keys that are given up between two looks at the clock. */
  private static final int EVICTED_PER_CLOCK = 16;

  /** Inherited data are tolerated up to this fraction above the limit. */
  private static final int TOLERANCE_DIVISOR = 8;

  /** What it needs of the shard. */
  interface Turn {
    /** Whether this node may remove keys just now. */
    boolean mayRemove();

    /** Begins a turn if none has begun; its shard time, Unix milliseconds. */
    long begin();

    /** What was removed is recorded. */
    void end();
  }

  private final Keyspaces keyspaces;
  private final ShardLimits limits;
  private final ShardScheduler scheduler;
  private final Turn turn;

  private final MemoryBudget budget;

  /**
   * Data up to this size are not evicted, although they exceed the limit; see {@link #inheritData}.
   */
  private long toleratedBytes;

  /** It goes on behind the work that waits. */
  private boolean scheduled;

  EvictionCycle(
      Keyspaces keyspaces,
      ShardLimits limits,
      ShardScheduler scheduler,
      MemoryBudget budget,
      Turn turn) {
    this.budget = budget;
    this.keyspaces = keyspaces;
    this.limits = limits;
    this.scheduler = scheduler;
    this.turn = turn;
  }

  /**
   * This node becomes the primary. The same keys may take more memory here than where they were
   * written, and a restore, upgrade or failover must not evict them. New writes work the excess
   * off.
   */
  void inheritData() {
    long limitBytes = keyspaces.effectiveLimitBytes(limitBytes());
    long excessBytes = keyspaces.usedBytes() - limitBytes;
    boolean isSlight = excessBytes > 0 && excessBytes <= limitBytes / TOLERANCE_DIVISOR;
    toleratedBytes = isSlight && keyspaces.tier() == null ? keyspaces.usedBytes() : 0;
  }

  /** Ends the tolerance for inherited data. */
  void enforceLimit() {
    toleratedBytes = 0;
  }

  /** Removes what is too much, as far as it may at a stretch; before each command. */
  void makeRoom() {
    // While nothing may be given up nothing is refused for it either.
    limits.makesRoom = limits.dataStill;
    if (toleratedBytes > 0 && !keyspaces.exceeds(limitBytes())) {
      enforceLimit();
    }
    if (limits.dataStill
        || limitBytes() == 0
        || keyspaces.access().policy == EvictionPolicy.NOEVICTION
        || !keyspaces.exceeds(limitBytes())
        || limits.admission.isReadOnly()) {
      return;
    }
    // An eviction that waits for the log is no reason to refuse a script: its writes wait too.
    if (!turn.mayRemove() || keyspaces.usedBytes() <= toleratedBytes) {
      limits.makesRoom = true;
      return;
    }
    keyspaces.beginCommand(turn.begin(), ExpiryMode.PRIMARY, false);
    boolean any = evict(evictionNanos(limits.evictionTenacity));
    keyspaces.endCommand();
    turn.end();
    limits.makesRoom = any && keyspaces.exceeds(limitBytes());
    if (limits.makesRoom && isAbove(limitBytes())) {
      schedule();
    }
  }

  /** Runs {@link #makeRoom} after the work that is queued. */
  void schedule() {
    if (!scheduled) {
      // Once, however many commands come meanwhile: each of them looks for room itself.
      scheduled = true;
      scheduler.execute(this::makeMoreRoom);
    }
  }

  /** A flash tier is a limit even without {@code maxmemory}. */
  private long limitBytes() {
    return keyspaces.tier() instanceof ColdTier tier ? tier.limitBytes() : limits.maxMemoryBytes;
  }

  private void makeMoreRoom() {
    scheduled = false;
    makeRoom();
  }

  /** Returns whether there may be more to give up. */
  private boolean evict(long limitNanos) {
    long startNanos = scheduler.nanoTime();
    int evicted = 0;
    boolean any = true;
    // Above this much data, eviction does not yield: large writes would outrun it.
    long urgentBytes = budget.dataLimitBytes() + budget.overdraftBytes() / 8;
    while (any && isAbove(urgentBytes)) {
      any = evictOne();
    }
    while (any && evicted < EVICTED_PER_SLICE && isAbove(limitBytes())) {
      any = evictOne();
      evicted++;
      if (evicted % EVICTED_PER_CLOCK == 0 && scheduler.nanoTime() - startNanos > limitNanos) {
        break;
      }
    }
    return any;
  }

  private boolean isAbove(long limitBytes) {
    return keyspaces.exceeds(limitBytes)
        && (toleratedBytes == 0 || keyspaces.usedBytes() > toleratedBytes);
  }

  /** Half of what it frees comes off the tolerance, so a write evicts twice its size meanwhile. */
  private boolean evictOne() {
    if (toleratedBytes == 0) {
      return keyspaces.evictOne();
    }
    long beforeBytes = keyspaces.usedBytes();
    boolean evicted = keyspaces.evictOne();
    toleratedBytes -= Math.max(0, beforeBytes - keyspaces.usedBytes()) / 2;
    return evicted;
  }

  /** How long keys are given up at a stretch: 0.5 ms by default, without end at 100. */
  private static long evictionNanos(int tenacity) {
    if (tenacity <= 10) {
      return 50_000L * tenacity;
    }
    return tenacity < 100 ? (long) (500_000 * Math.pow(1.15, tenacity - 10)) : Long.MAX_VALUE;
  }
}
