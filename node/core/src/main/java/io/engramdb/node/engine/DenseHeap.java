package io.engramdb.node.engine;

import static io.engramdb.node.base.MemoryBudget.DENSE_GARBAGE_DIVISOR;
import static io.engramdb.node.base.MemoryBudget.USUAL_GARBAGE_DIVISOR;

import io.engramdb.node.base.HeapLimits;
import io.engramdb.node.base.MemoryBudget;

/**
 * Fits databases into a heap that leaves no room for the worst case. It derives the headroom from
 * the data that are stored, and has the arenas cleaned more thoroughly as the heap fills. One
 * thread at a time.
 */
final class DenseHeap {
  private static final int CHANGES_PER_CHECK = 32;

  /** While it can, the cleaner keeps this part of the heap free for requests and replies. */
  private static final int WANTED_HEADROOM_DIVISOR = 9;

  /** Dead objects stay until G1 has marked all live ones, which takes longer the more they are. */
  private static final int BYTES_PER_OBJECT = 64;

  /** The same for streams, module values and indexes, whose objects are not counted. */
  private static final int LINKED_DIVISOR = 4;

  /** What an index that has just doubled takes for each key, beyond a crowded one. */
  private static final int INDEX_DIFFERENCE_BYTES = 6;

  /**
   * Bytes that the cleaner passes for each byte of growth; the emptiest array may be 16/17 full.
   */
  private static final int CLEANING_PACE = 24;

  /** Bounds the pause of one check to a few milliseconds. */
  private static final long MAX_CLEANED_BYTES = 8 << 20;

  private final Keyspaces keyspaces;
  private final MemoryBudget budget;
  private long checkedChanges;
  private long checkedFootprintBytes;

  /** What a replica of release 0.4 allocates to grow an expiry index, as of the last check. */
  private long expiryGrowthBytes;

  /** What the collector and the arenas' pages need for the present data, as of the last check. */
  private long slackBytes;

  DenseHeap(Keyspaces keyspaces, MemoryBudget budget) {
    this.keyspaces = keyspaces;
    this.budget = budget;
  }

  /** What the data and their garbage must leave of the capacity, after growing by that much. */
  long headroomBytes(long growthBytes) {
    HeapLimits limits = budget.limits();
    long valueBytes = valueHeadroomBytes(growthBytes);
    if (!limits.isRaised()) {
      return Math.max(valueBytes, expiryGrowthBytes);
    }
    long wantedBytes = Math.max(limits.leastHeadroomBytes(), valueBytes) + slackBytes;
    // Slack alone never takes the limit below the standard one.
    return Math.max(valueBytes, Math.min(wantedBytes, limits.standardHeadroomBytes()));
  }

  /** Room for an allocation that cannot be refused: a snapshot's copy of the largest value. */
  private long valueHeadroomBytes(long growthBytes) {
    return Math.min(keyspaces.largest().valueBytes() + growthBytes, budget.valueLimitBytes());
  }

  /**
   * The keys that a load may size an index for. A full node may have kept them in a crowded index,
   * so a large one starts at that size, and grows only if there is room.
   */
  long reservableKeys(long keys) {
    return keys * INDEX_DIFFERENCE_BYTES > budget.overdraftBytes() ? keys / 2 + 1 : keys;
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

  void measureHeadroom() {
    long expiryBytes = 0;
    long objects = 0;
    long linkedBytes = keyspaces.derivedBytes();
    long pageBytes = 0;
    for (int i = 0; i < keyspaces.count(); i++) {
      KeyTable table = table(i);
      expiryBytes = Math.max(expiryBytes, table.expiryBytes());
      objects += table.records.objectCount() + table.elementObjects;
      linkedBytes += table.linkedBytes;
      pageBytes += table.records.reserveBytes();
    }
    // Its two arrays grow by a quarter, one after the other.
    expiryGrowthBytes = expiryBytes / 4 * 3;
    // The least headroom includes the pages of one arena.
    long furtherPageBytes = Math.max(0, pageBytes - budget.limits().leastHeadroomBytes() / 3);
    slackBytes = objects * BYTES_PER_OBJECT + linkedBytes / LINKED_DIVISOR + furtherPageBytes;
  }

  private void limitGarbage() {
    long usedBytes = keyspaces.usedBytes();
    long headroomBytes = Math.max(headroomBytes(0), budget.heapBytes() / WANTED_HEADROOM_DIVISOR);
    long roomBytes = Math.max(1, budget.capacityBytes() - headroomBytes - usedBytes);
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
