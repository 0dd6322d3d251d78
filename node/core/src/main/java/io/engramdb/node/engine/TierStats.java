package io.engramdb.node.engine;

/**
 * The contents and the traffic of a {@link ColdTier}.
 *
 * @param flashItems values that are only on flash
 * @param flashBytes the length of their records
 * @param storedBytes the same, plus the copies of resident values
 * @param coldHeapBytes the memory that the cold values would take
 * @param hits read look-ups that found the value in memory
 * @param misses read look-ups that found it on flash
 * @param reads records that were read, other than for snapshots
 * @param blockingReads those of them that blocked the shard thread
 * @param minimumMemoryBytes the memory that would remain in use if every movable value were cold
 * @param limitBytes the memory above which values are spilled
 */
public record TierStats(
    long memoryItems,
    long memoryBytes,
    long flashItems,
    long flashBytes,
    long storedBytes,
    long coldHeapBytes,
    long hits,
    long misses,
    long reads,
    long blockingReads,
    long writes,
    long minimumMemoryBytes,
    long limitBytes,
    long capacityBytes,
    long diskBytes,
    ColdStore.Space space) {

  /** The share of read look-ups that found the value in memory; 1 before the first. */
  public double hitRatio() {
    return misses == 0 ? 1 : (double) hits / (hits + misses);
  }

  /** About 1 when data fill memory and flash, or when what cannot be spilled fills memory. */
  public double fillRatio() {
    return Math.max(
        (double) minimumMemoryBytes / limitBytes,
        (memoryBytes + flashBytes) / ((double) limitBytes + capacityBytes));
  }
}
