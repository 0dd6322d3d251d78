package io.engramdb.node.orchestration;

import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.orchestration.Placement.Position;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The desired state. Every goal includes that all members run and that started changes complete.
 *
 * @param replaceLostDisks whether members without a log get successors
 * @param upgrade whether nodes that run another build restart
 * @param layout null to keep the shards, their members and their settings
 */
public record Goal(boolean replaceLostDisks, boolean upgrade, @Nullable Layout layout) {

  public static final Goal START = new Goal(false, false, null);
  public static final Goal HEAL = new Goal(true, false, null);

  /**
   * The size of the cluster.
   *
   * @param positions the voters of each shard
   * @param capacity how much data a member with this heap and the desired flash tier holds
   * @param rebalance whether to spread slots evenly even if the number of shards is right
   */
  public record Layout(
      int shards,
      List<Position> positions,
      long heapBytes,
      DataCapacity capacity,
      boolean rebalance) {

    /** Creates a layout without a flash tier. */
    public Layout(
        int shards,
        List<Position> positions,
        long heapBytes,
        long maxDataBytes,
        boolean rebalance) {
      this(shards, positions, heapBytes, DataCapacity.ofMemory(maxDataBytes), rebalance);
    }

    public long maxDataBytes() {
      return capacity.memoryBytes();
    }
  }
}
