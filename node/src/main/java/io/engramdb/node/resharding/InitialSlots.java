package io.engramdb.node.resharding;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a new shard's slots to its log. From then on {@code cluster-slots} is ignored. */
public final class InitialSlots {
  private static final Logger LOG = LoggerFactory.getLogger(InitialSlots.class);

  private InitialSlots() {}

  /** Acts only on a primary whose log has no slot ownership yet. Shard thread only. */
  public static void logIfAbsent(Shard shard, SlotSet configured) {
    if (shard.state() != ShardState.LEADING || shard.keyspaces().slots().owned() != null) {
      return;
    }
    SlotSet slots = configured;
    long foreign = shard.keyspaces().database(0).countBeyond(slots);
    if (foreign > 0) {
      LOG.error(
          "{} keys are not in the slots {} of cluster-slots: the shard keeps all slots",
          foreign,
          slots);
      slots = SlotSet.ALL;
    }
    shard.beginTurn();
    shard.replicated().decideSlots(ShardSlots.words(slots, null, null, false));
  }
}
