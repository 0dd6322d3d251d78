package io.engramdb.node.cluster;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Validates a request to import slots, for CLUSTER MIGRATION IMPORT and the admin API. */
@NullMarked
public final class SlotImportCheck {
  public static final String BUSY = "other slots of this shard are changing hands: try again later";

  private SlotImportCheck() {}

  /** Creates the caller's kind of error. */
  public interface Refusal {
    RuntimeException of(String message, boolean temporary);
  }

  /** Returns a move with a new id, or throws a refusal. */
  public static Move newMove(
      SlotSet wanted,
      ClusterView view,
      ShardSlots present,
      long appliedIndex,
      @Nullable CatalogPort catalog,
      Refusal refusal) {
    if (catalog != null && catalog.state().removedShards().contains(view.ownShard().id())) {
      throw refusal.of("this shard was removed from the cluster", false);
    }
    if (!view.ownShard().slots().common(wanted).isEmpty()) {
      throw refusal.of("this node is already the owner of the slot range", false);
    }
    int first = wanted.ranges().getFirst().first();
    ShardDescriptor source = view.shardOf(first);
    if (source == null) {
      throw refusal.of("slot has no owner: " + first, true);
    }
    if (!wanted.minus(source.slots()).isEmpty()) {
      throw refusal.of("slots belong to different source nodes", false);
    }
    if (present.leaving() != null || present.arriving() != null) {
      throw refusal.of(BUSY, true);
    }
    return new Move(wanted, source.id(), MoveId.create(appliedIndex));
  }
}
