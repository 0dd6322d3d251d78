package io.engramdb.node.resharding;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a new shard's slots to its log. From then on {@code cluster-slots} is ignored. */
public final class InitialSlots {
  private static final Logger LOG = LoggerFactory.getLogger(InitialSlots.class);

  private InitialSlots() {}

  /**
   * Runs on a new primary before its first command, so that no command finds the slots missing.
   *
   * @param others the shards that have reported so far; it does not wait for more
   */
  public static void logIfAbsent(
      Shard shard, SlotSet configured, Supplier<List<ShardDescriptor>> others) {
    if (shard.state() != ShardState.LEADING || shard.keyspaces().slots().owned() != null) {
      return;
    }
    SlotSet slots = configured;
    long foreign = shard.keyspaces().countBeyond(slots);
    if (foreign > 0) {
      LOG.error(
          "{} keys are not in the slots {} of cluster-slots: the shard keeps all slots",
          foreign,
          slots);
      slots = SlotSet.ALL;
    } else {
      // A shard that has lost all its disks may have given slots away since its first start.
      SlotSet free =
          others.get().stream().map(ShardDescriptor::slots).reduce(slots, SlotSet::minus);
      if (!free.equals(slots) && shard.keyspaces().countBeyond(free) == 0) {
        LOG.warn(
            "Not claiming slots {} of cluster-slots: other shards own them", slots.minus(free));
        slots = free;
      }
    }
    List<String> words = ShardSlots.words(slots, null, null, false);
    shard.runInTurn(() -> shard.replicated().decideSlots(words));
  }
}
