package io.engramdb.node.engine;

import static io.engramdb.node.base.MemoryBudget.DENSE_GARBAGE_DIVISOR;
import static io.engramdb.node.base.MemoryBudget.USUAL_GARBAGE_DIVISOR;

import io.engramdb.node.base.MemoryBudget;

/**
 * Fits databases into a {@linkplain MemoryBudget#isDense dense} heap. It derives the headroom from
 * the data that are stored, and has the arenas cleaned more thoroughly as the heap fills. One
 * thread at a time.
 */
final class DenseHeap {
  private static final int CHANGES_PER_CHECK = 32;

  /** The least headroom, which serves requests and replies, is this part of the heap. */
  private static final int MIN_HEADROOM_DIVISOR = 9;

  /**
   * Bytes that the cleaner passes for each byte of growth; the emptiest array may be 16/17 full.
   */
  private static final int CLEANING_PACE = 24;

  /** Bounds the pause of one check to a few milliseconds. */
  private static final long MAX_CLEANED_BYTES = 8 << 20;

  /** The JVM sets this property only while references take four bytes, in heaps below 32 GB. */
  private static final boolean WIDE_REFERENCES =
      System.getProperty("java.vm.compressedOopsMode") == null;

  private final Keyspaces keyspaces;
  private final MemoryBudget budget;
  private long checkedChanges;
  private long checkedFootprintBytes;

  /** What the next growth of an expiry index allocates, as of the last check. */
  private long expiryGrowthBytes;

  /** What wide references add to the accounted size of objects, as of the last check. */
  private long unaccountedBytes;

  DenseHeap(Keyspaces keyspaces, MemoryBudget budget) {
    this.keyspaces = keyspaces;
    this.budget = budget;
  }

  /**
   * Room for the largest allocation that cannot be refused, such as a snapshot's copy of a value.
   */
  long headroomBytes(long growthBytes) {
    long valueBytes =
        Math.min(keyspaces.largest().valueBytes() + growthBytes, budget.valueLimitBytes());
    long leastBytes = budget.heapBytes() / MIN_HEADROOM_DIVISOR;
    return Math.max(leastBytes, Math.max(valueBytes, expiryGrowthBytes)) + unaccountedBytes;
  }

  long dataLimitBytes() {
    return budget.dataLimitBytes(headroomBytes(0));
  }

  /** Lowers a limit by what the headroom takes from the heap's. */
  long restrict(long limitBytes) {
    long heapLimitBytes = dataLimitBytes();
    return heapLimitBytes < budget.dataLimitBytes()
        ? Math.min(limitBytes, heapLimitBytes)
        : limitBytes;
  }

  /** Only between commands, because cleaning invalidates entries. */
  void afterCommand() {
    if (keyspaces.changeCount - checkedChanges >= CHANGES_PER_CHECK) {
      checkedChanges = keyspaces.changeCount;
      measureHeadroom();
      limitGarbage();
    }
  }

  private void measureHeadroom() {
    long expiryBytes = 0;
    long objectBytes = 0;
    for (int i = 0; i < keyspaces.count(); i++) {
      expiryBytes = Math.max(expiryBytes, table(i).expiryBytes());
      objectBytes += table(i).objectBytes;
    }
    // Its two arrays grow by a quarter, one after the other.
    expiryGrowthBytes = expiryBytes / 4 * 3;
    unaccountedBytes = WIDE_REFERENCES ? objectBytes / 5 * 2 : 0;
  }

  private void limitGarbage() {
    long usedBytes = keyspaces.usedBytes();
    long roomBytes = Math.max(1, budget.capacityBytes() - headroomBytes(0) - usedBytes);
    int divisor =
        Math.clamp(
            Math.ceilDiv(usedBytes, roomBytes), USUAL_GARBAGE_DIVISOR, DENSE_GARBAGE_DIVISOR);
    long footprintBytes = usedBytes;
    for (int i = 0; i < keyspaces.count(); i++) {
      table(i).limitGarbage(divisor);
      footprintBytes += table(i).records.garbageBytes();
    }
    long grownBytes = footprintBytes - checkedFootprintBytes;
    checkedFootprintBytes = footprintBytes;
    if (divisor > USUAL_GARBAGE_DIVISOR && grownBytes > 0) {
      long leftBytes = Math.min(CLEANING_PACE * grownBytes, MAX_CLEANED_BYTES);
      for (int i = 0; i < keyspaces.count() && leftBytes > 0; i++) {
        leftBytes = table(i).clean(leftBytes);
      }
    }
  }

  private KeyTable table(int database) {
    return keyspaces.database(database).table();
  }
}
