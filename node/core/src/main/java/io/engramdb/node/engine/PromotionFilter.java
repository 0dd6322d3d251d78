package io.engramdb.node.engine;

/**
 * Decides whether a plain read moves a cold value into memory. It does, until such reads have
 * replaced half of memory within a minute. From then on a value must be read twice in a short time,
 * as in LRU-2, so that a scan neither displaces the hot set nor pays for a spill per read.
 */
final class PromotionFilter {

  private static final long WINDOW_MS = 60_000;

  /**
   * How many times longer than the read value the last victim must have been idle. Among equally
   * popular values, a smaller factor exchanges many by chance, which gains nothing.
   */
  private static final int IDLE_FACTOR = 32;

  private final Keyspaces keyspaces;

  /** The bytes that were promoted lately; a leaky bucket. */
  private double recentBytes;

  private long updatedMs;

  /** The {@link AccessRecord#coldness} of the last value that was spilled. */
  private long spilledRank;

  PromotionFilter(Keyspaces keyspaces) {
    this.keyspaces = keyspaces;
  }

  void spilling(Entry entry) {
    spilledRank = rankOf(entry);
  }

  /** Call before the read is recorded as an access, and only while memory is full. */
  boolean admits(Entry entry, long memoryBytes) {
    double allowedBytes = memoryBytes / 2.0;
    long passedMs = Math.max(0, keyspaces.nowMs() - updatedMs);
    updatedMs = keyspaces.nowMs();
    recentBytes = Math.max(0, recentBytes - allowedBytes * passedMs / WINDOW_MS);
    if (recentBytes < allowedBytes) {
      recentBytes += entry.sizeBytes();
      return true;
    }
    return keyspaces.access().policy.countsAccesses()
        ? rankOf(entry) < spilledRank
        : rankOf(entry) <= spilledRank / IDLE_FACTOR;
  }

  private long rankOf(Entry entry) {
    return keyspaces.access().coldness(entry.access(), keyspaces.nowMs());
  }
}
