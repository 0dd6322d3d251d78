package io.engramdb.node.shard;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.Keyspaces;
import java.util.function.Supplier;

/** Reports the size of a shard's data to its memory budget. */
final class DataGauge {
  private DataGauge() {}

  static void register(MemoryBudget budget, Keyspaces keyspaces, Supplier<ShardState> state) {
    budget.track(MemoryBudget.Use.DATA, () -> dataBytes(budget, keyspaces, state.get()));
    budget.track(MemoryBudget.Use.DATA, keyspaces::metadataBytes);
    budget.track(MemoryBudget.Use.ARENA_SPARE, keyspaces::spareBytes);
    budget.trackHeadroom(keyspaces::headroomBytes);
  }

  private static long dataBytes(MemoryBudget budget, Keyspaces keyspaces, ShardState state) {
    if (state == ShardState.TAINTED || state == ShardState.ROLLING_BACK) {
      // A rebuild fills other keyspaces on another thread, so assume the maximum.
      return budget.rebuildBytes();
    }
    return keyspaces.usedBytes();
  }
}
