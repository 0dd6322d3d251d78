package io.engramdb.node.checkpoint;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.shard.FeatureShard;

/**
 * The share of the memory budget that one background task holds while it reads a snapshot or the
 * log. Shard thread only; the task's own thread asks through the scheduler.
 */
public final class BackgroundMemory {
  private final FeatureShard shard;
  private final MemoryBudget budget;
  private long heldBytes;

  public BackgroundMemory(FeatureShard shard) {
    this.shard = shard;
    budget = shard.memory().budget();
  }

  /** What converting a snapshot of that size needs. */
  public long convertingBytes(long fileBytes) {
    long bound = Math.min(shard.keyspaces().largest().valueBytes(), budget.valueLimitBytes());
    long elementBytes = Math.clamp(budget.workingBytes(), 0, bound);
    return Math.max(elementBytes, Math.min(fileBytes, shard.keyspaces().largest().bufferedBytes()));
  }

  /** Holds that much in total, if it is available now. */
  public boolean tryHold(long bytes) {
    boolean fits =
        bytes <= heldBytes
            || bytes - heldBytes <= budget.availableBytes() + budget.overdraftBytes() / 2;
    if (fits) {
      hold(bytes);
    }
    return fits;
  }

  public void release() {
    hold(0);
  }

  private void hold(long bytes) {
    budget.charge(MemoryBudget.Use.SNAPSHOT, bytes - heldBytes);
    heldBytes = bytes;
  }
}
