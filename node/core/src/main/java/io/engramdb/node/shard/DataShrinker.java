package io.engramdb.node.shard;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.base.RoomMaker;
import io.engramdb.node.engine.ColdTier;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.EvictionYield;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.SparedKeys;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Takes the data below their limit when a request needs the memory: it spills values to the flash
 * tier, or evicts keys. {@link EvictionCycle} enforces the limit itself. Shard thread only.
 *
 * <p>Nothing is evicted unless that can cover the shortage. For memory that other requests hold,
 * the data shrink to half of their limit at most.
 */
@NullMarked
final class DataShrinker implements RoomMaker {

  /** Freed beyond a shortage, so that the next small allocation causes no new one. */
  private static final int SLACK_BYTES = 256 << 10;

  /** The arena is cleaned and the ledger is read after this many keys or bytes. */
  private static final int ROUND_KEYS = 256;

  private static final int ROUND_BYTES = 1 << 20;

  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  /** The pause after a running snapshot has kept the memory of the evicted keys. */
  private static final long SNAPSHOT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** A write holds its value as request, value and effect. */
  private static final int COPIES = 3;

  private final Shard shard;
  private final ShardScheduler scheduler;
  private final Keyspaces keyspaces;
  private final MemoryBudget budget;
  private boolean unfinished;
  private long pausedUntilNanos;

  DataShrinker(Shard shard, ShardScheduler scheduler) {
    this.shard = shard;
    this.scheduler = scheduler;
    keyspaces = shard.keyspaces();
    budget = shard.memory().budget();
    pausedUntilNanos = scheduler.nanoTime();
  }

  @Override
  public boolean isActive() {
    return keyspaces.tier() == null ? evicts() : shard.state().showsData();
  }

  @Override
  public boolean evicts() {
    return keyspaces.access().policy != EvictionPolicy.NOEVICTION
        && (shard.limits().maxMemoryBytes > 0 || keyspaces.tier() != null)
        && !shard.limits().dataStill
        && !shard.admission().isReadOnly()
        && shard.state() == ShardState.LEADING
        && !keyspaces.source().exists();
  }

  @Override
  public boolean isUnfinished() {
    return unfinished;
  }

  @Override
  public Result makeRoom(Shortage shortage) {
    if (!isActive() || shard.executor().isExecuting() || !isOrdinary(shortage)) {
      return Result.IMPOSSIBLE;
    }
    long workingBytes = budget.workingBytes();
    long ownMissing = Math.max(shortage.ownBytes() - workingBytes, shortage.excessDataBytes());
    long allMissing = Math.max(ownMissing, shortage.availableBytes() - budget.availableBytes());
    long maxWorkingBytes =
        Math.max(shortage.ownBytes() + budget.overdraftBytes(), sharedWorkingBytes(budget));
    boolean forOthers =
        workingBytes + allMissing <= maxWorkingBytes
            && scheduler.nanoTime() - pausedUntilNanos >= 0
            && canFree(shortage, allMissing);
    if (!forOthers && !canFree(shortage, ownMissing)) {
      return Result.IMPOSSIBLE;
    }
    Result result = shrink(shortage, workingBytes + (forOthers ? allMissing : ownMissing));
    unfinished = result == Result.UNFINISHED;
    // A replica must apply the deletions before it assembles the write that needs their room.
    shard.pipeline().endRecord();
    if (shard.blocked().hasReady()) {
      scheduler.execute(shard::serveBlocked);
    }
    return result;
  }

  /** The working memory up to which the data shrink for what other requests hold. */
  static long sharedWorkingBytes(MemoryBudget budget) {
    return budget.capacityBytes() - budget.dataLimitBytes() / 5 * 3;
  }

  /** Spills are not logged, so a write must fit into a full replica that does not spill for it. */
  private boolean isOrdinary(Shortage shortage) {
    boolean tiered =
        keyspaces.tier() != null && !keyspaces.features().current().supportsSpillsForBatches();
    long valueBytes = tiered ? budget.heapBytes() / 16 : budget.valueLimitBytes();
    return shortage.ownBytes() <= COPIES * HeapCost.ofArray(valueBytes) + budget.overdraftBytes()
        && shortage.excessDataBytes() <= budget.overdraftBytes() + (tiered ? 0 : valueBytes);
  }

  private boolean canFree(Shortage shortage, long bytes) {
    if (bytes <= 0) {
      return false;
    }
    ColdTier tier = keyspaces.tier();
    if (tier != null && !tier.isFull()) {
      return keyspaces.usedBytes() - tier.minimumMemoryBytes() >= bytes;
    }
    return evicts() && EvictionYield.reaches(keyspaces, shortage.spared(), bytes);
  }

  private Result shrink(Shortage shortage, long goalWorkingBytes) {
    long startNanos = scheduler.nanoTime();
    long startDataBytes = budget.usedBytes(Use.DATA);
    long startSnapshotBytes = budget.usedBytes(Use.SNAPSHOT);
    while (true) {
      long freedBytes = startDataBytes - budget.usedBytes(Use.DATA);
      long excessBytes = shortage.excessDataBytes() - freedBytes;
      long missingBytes = Math.max(goalWorkingBytes - budget.workingBytes(), excessBytes);
      boolean retained =
          budget.usedBytes(Use.SNAPSHOT) - startSnapshotBytes
              > Math.max(freedBytes / 2, SLACK_BYTES);
      if (retained && excessBytes <= 0 && budget.workingBytes() >= shortage.ownBytes()) {
        pausedUntilNanos = scheduler.nanoTime() + SNAPSHOT_PAUSE_NANOS;
        return Result.MADE;
      }
      if (missingBytes <= -SLACK_BYTES) {
        return Result.MADE;
      }
      if (shortage.mayWait() && (retained || scheduler.nanoTime() - startNanos > SLICE_NANOS)) {
        return missingBytes > 0 ? Result.UNFINISHED : Result.MADE;
      }
      if (!shrinkOnce(shortage, Math.min(missingBytes + SLACK_BYTES, ROUND_BYTES))) {
        return freedBytes > 0 ? Result.MADE : Result.IMPOSSIBLE;
      }
    }
  }

  /** Returns false if nothing could be spilled or evicted. */
  private boolean shrinkOnce(Shortage shortage, long bytes) {
    long usedBytes = keyspaces.usedBytes();
    long targetBytes = usedBytes - bytes;
    ColdTier tier = keyspaces.tier();
    if (tier != null) {
      tier.spillBelow(targetBytes);
    }
    int evicted = 0;
    if (evicts()) {
      SparedKeys spared = SparedKeys.of(shortage.spared());
      shard.beginTurn();
      keyspaces.beginCommand(shard.nowMs(), ExpiryMode.PRIMARY, false);
      while (evicted < ROUND_KEYS
          && keyspaces.exceeds(targetBytes)
          && keyspaces.evictOneExcept(spared)) {
        evicted++;
      }
      keyspaces.endCommand();
      // Their events leave with the turn: a client may be between a request and its reply.
      shard.pipeline().endRun();
    }
    return evicted > 0 || keyspaces.usedBytes() < usedBytes;
  }
}
