package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.command.SlotMoves;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.resharding.SlotMover;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Moves slots to this shard.
 *
 * @param views null if cluster mode is off
 */
public record SlotOperations(
    ShardInvoker invoker,
    Shard shard,
    ShardStatus status,
    SlotMover mover,
    @Nullable Supplier<ClusterView> views) {

  private static final int MOVE_ID_BYTES = 20;

  /** Waits until the shard's ownership of the slots is committed. Returns whether any moved. */
  boolean importSlots(String ranges) {
    SlotSet wanted;
    try {
      wanted = SlotSet.parse(ranges);
    } catch (IllegalArgumentException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "invalid slots", e);
    }
    byte[] id = new byte[MOVE_ID_BYTES];
    new SecureRandom().nextBytes(id);
    Optional<Move> move = invoker.call(() -> startOrJoin(wanted, HexFormat.of().formatHex(id)));
    move.ifPresent(running -> invoker.until(() -> isComplete(running)));
    return move.isPresent();
  }

  private ClusterView primaryView() {
    if (views == null) {
      throw new AdminException(Reason.FAILED_PRECONDITION, "cluster mode is off");
    }
    MemberOperations.requirePrimary(status);
    return views.get();
  }

  private Optional<Move> startOrJoin(SlotSet wanted, String id) {
    ClusterView view = primaryView();
    SlotSet owned = view.ownShard().slots();
    SlotSet missing = wanted.minus(owned);
    ShardSlots slots = shard.keyspaces().slots();
    Move arriving = slots.arriving();
    if (arriving != null
        && !wanted.common(arriving.slots()).isEmpty()
        && missing.minus(arriving.slots()).isEmpty()) {
      return Optional.of(arriving);
    }
    if (missing.isEmpty()) {
      return Optional.empty();
    }
    if (arriving != null || slots.leaving() != null || slots.owned() == null) {
      throw new AdminException(Reason.BUSY, "the slots of this shard are changing");
    }
    if (shard.state() != ShardState.LEADING
        || shard.limits().dataStill
        || shard.limits().logDiskLow) {
      throw new AdminException(Reason.BUSY, "the primary does not accept writes now");
    }
    ShardDescriptor source = view.shardOf(missing.ranges().getFirst().first());
    if (source == null) {
      throw new AdminException(Reason.UNAVAILABLE, "the owner of the slots is not known");
    }
    if (!missing.minus(source.slots()).isEmpty()) {
      throw new AdminException(Reason.FAILED_PRECONDITION, "the slots belong to several shards");
    }
    Move move = new Move(missing, source.id(), id);
    shard.beginTurn();
    shard.replicated().decideSlots(ShardSlots.words(owned, null, move, false));
    mover.begin(move);
    shard.runEnded();
    return Optional.of(move);
  }

  private boolean isComplete(Move move) {
    boolean owned = move.slots().minus(primaryView().ownShard().slots()).isEmpty();
    boolean running = move.equals(shard.keyspaces().slots().arriving());
    if (owned) {
      return !running && mover.isSettled();
    }
    String error =
        mover.tasks().stream()
            .filter(task -> task.id().equals(move.id()))
            .map(SlotMoves.Task::lastError)
            .collect(Collectors.joining());
    if (!running || !error.isEmpty()) {
      throw new AdminException(
          Reason.OPERATION_FAILED,
          "the slots did not move: " + (error.isEmpty() ? "cancelled" : error));
    }
    return false;
  }
}
