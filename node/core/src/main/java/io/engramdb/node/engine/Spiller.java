package io.engramdb.node.engine;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.ColdStore.Space;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides when and how much to spill. Each command frees as much memory as it has taken, so neither
 * clients nor replay can outrun spilling. Shard thread only, between commands.
 */
final class Spiller {

  /** A smaller value takes hardly more memory than the description of its record. */
  private static final int MIN_VALUE_BYTES = 33;

  private static final long MAX_VALUE_BYTES = 128L << 20;

  /** What a command spills beyond its own growth while memory is above the limit. */
  private static final int CATCH_UP_BYTES = 16 << 10;

  private static final int SLICE_BYTES = 256 << 10;

  /** Sampling steps after which spilling yields, unless it is urgent. */
  private static final int MAX_STEPS = 128;

  private record Resident(ColdTable table, Bytes key) {}

  private final ColdTier tier;
  private final Keyspaces keyspaces;
  private final SpillSampler sampler;
  private final PromotionFilter promotions;
  private final long maxValueBytes;

  /** Above this much data the heap is in danger, so the thread waits for a busy store. */
  private final long criticalBytes;

  private final boolean spillAll;

  /** With {@link #spillAll}, the keys that the running command has loaded or written. */
  private final List<Resident> residents = new ArrayList<>();

  /** The used memory when spilling last ended. */
  private long settledBytes;

  Spiller(ColdTier tier, Keyspaces keyspaces, MemoryBudget budget, boolean spillAll) {
    this.tier = tier;
    this.keyspaces = keyspaces;
    this.spillAll = spillAll;
    sampler = new SpillSampler(keyspaces);
    promotions = new PromotionFilter(keyspaces);
    maxValueBytes = Math.min(MAX_VALUE_BYTES, budget.heapBytes() / 16);
    criticalBytes = budget.dataLimitBytes() + budget.overdraftBytes();
  }

  /** Whether values of that size are spilled. */
  boolean accepts(long valueBytes) {
    return (spillAll || valueBytes >= MIN_VALUE_BYTES) && valueBytes <= maxValueBytes;
  }

  /** Whether a cold value that is being read is worth the spill that makes room for it. */
  boolean makesRoomFor(Entry entry) {
    return settledBytes + entry.sizeBytes() + tier.slackBytes() < tier.limitBytes()
        || promotions.admits(entry, tier.limitBytes());
  }

  void becameResident(ColdTable table, Entry entry) {
    if (spillAll) {
      residents.add(new Resident(table, Bytes.wrap(entry.key())));
    }
  }

  void afterCommand() {
    for (Resident resident : residents) {
      Entry entry = resident.table().findMovable(resident.key().array());
      if (entry != null && tier.hasRoom()) {
        resident.table().spill(entry);
      }
    }
    residents.clear();
    spillDownTo(settledBytes - CATCH_UP_BYTES, tier.highWaterBytes(), criticalBytes);
  }

  /** While a snapshot is loaded all keys are equally old, so the newest goes without sampling. */
  void filled(ColdTable table, Entry entry) {
    residents.clear();
    if ((spillAll || keyspaces.usedBytes() > tier.limitBytes())
        && table.isMovable(entry)
        && tier.hasRoom()) {
      table.spill(entry);
    }
    spillDownTo(0, 0, tier.highWaterBytes());
    if (settledBytes > criticalBytes && tier.isStalled()) {
      throw new ColdReadException("the data does not fit: the flash tier's disk is full", null);
    }
  }

  /** Returns whether another slice should follow at once. */
  boolean spillSlice() {
    return spillDownTo(keyspaces.usedBytes() - SLICE_BYTES, Long.MAX_VALUE, Long.MAX_VALUE)
        && settledBytes > tier.limitBytes();
  }

  /**
   * Spills until memory is at the target or at its limit.
   *
   * @param urgentBytes above this, sampling does not yield
   * @param waitBytes above this, it waits for a busy store
   * @return false if nothing more can be spilled for now
   */
  private boolean spillDownTo(long targetBytes, long urgentBytes, long waitBytes) {
    return spillTo(Math.max(targetBytes, tier.limitBytes()), urgentBytes, waitBytes);
  }

  /** As {@link #spillDownTo}, regardless of the limit. */
  boolean spillTo(long goalBytes, long urgentBytes, long waitBytes) {
    settledBytes = keyspaces.usedBytes();
    int steps = 0;
    while (settledBytes > goalBytes && (steps < MAX_STEPS || settledBytes > urgentBytes)) {
      Space space = tier.store.space();
      boolean onlyCopied = !mayWrite(space);
      long eligibleBytes = onlyCopied ? tier.copiedBytes() : tier.movableBytes();
      // Copied values may be hot, so a short stall of the store does not displace them.
      if (eligibleBytes > tier.slackBytes() && (space != Space.BUSY || isOverflowing())) {
        SpillSampler.Victim victim = sampler.next(onlyCopied, eligibleBytes);
        if (victim == null) {
          steps++;
        } else if (spill(victim)) {
          settledBytes = keyspaces.usedBytes();
        } else {
          return false;
        }
      } else if (space != Space.BUSY || settledBytes <= waitBytes || !tier.awaitSpace()) {
        return false;
      }
    }
    return true;
  }

  private boolean spill(SpillSampler.Victim victim) {
    promotions.spilling(victim.entry());
    return victim.table().spill(victim.entry());
  }

  /** Replay cannot be refused, so above the high-water mark the tier may exceed its capacity. */
  private boolean mayWrite(Space space) {
    return space == Space.AVAILABLE
        && (!tier.isAtCapacity() || (isOverflowing() && !tier.hasSpareCopies()));
  }

  private boolean isOverflowing() {
    return settledBytes > tier.highWaterBytes();
  }
}
