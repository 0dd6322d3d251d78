package io.engramdb.node.base;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Keeps the last node that has a shard's data in memory from a full collection.
 *
 * <p>A very large array in a nearly full heap makes the collector compact all of it. That pause can
 * depose a primary, which then reloads its data. A client that retries its request would do the
 * same to each successor. Shard thread only.
 */
public final class PauseGuard {
  /** The collector compacts less data than this within an election timeout. */
  private static final long MIN_DATA_BYTES = 512L << 20;

  private static final long MIN_REFUSED_BYTES = 32L << 20;

  private final long safeBytes;
  private final long fullBytes;
  private final LongSupplier dataBytes;
  private BooleanSupplier replicasAreLoading = () -> false;

  PauseGuard(long heapBytes, LongSupplier dataBytes) {
    safeBytes = Math.max(MIN_REFUSED_BYTES, heapBytes / 64);
    fullBytes = Math.max(MIN_DATA_BYTES, heapBytes / 5 * 2);
    this.dataBytes = dataBytes;
  }

  /** Sets the condition: this node leads, and no replica could take over because they load. */
  public void activateWhile(BooleanSupplier condition) {
    replicasAreLoading = condition;
  }

  /** Whether a client's request that needs this much memory must get {@code -OOM} now. */
  public boolean refuses(long bytes) {
    return bytes > safeBytes
        && dataBytes.getAsLong() > fullBytes
        && replicasAreLoading.getAsBoolean();
  }
}
