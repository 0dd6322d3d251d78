package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.admin.v1.SlotSizes;
import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.command.SlotMoves;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.resharding.SlotMover;
import io.engramdb.node.shard.Shard;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Measures slots and moves them to this shard.
 *
 * @param views null if cluster mode is off
 */
public record SlotOperations(
    ShardInvoker invoker,
    Shard shard,
    ShardStatus status,
    SlotMover mover,
    @Nullable Supplier<ClusterView> views) {

  private static final long SCAN_STEP_NS = 1_000_000;

  /** Waits until the shard's ownership of the slots is committed. Returns whether any moved. */
  boolean importSlots(String ranges) {
    SlotSet wanted;
    try {
      wanted = SlotSet.parse(ranges);
    } catch (IllegalArgumentException e) {
      throw new AdminException(Reason.INVALID_ARGUMENT, "invalid slots", e);
    }

    Optional<Move> move = invoker.call(() -> startOrJoin(wanted));
    move.ifPresent(running -> invoker.until(() -> isComplete(running)));
    return move.isPresent();
  }

  /** Scans all keys in short steps, between which clients are served. */
  SlotSizes sizes() {
    requireClusterMode();
    long[] bytes = new long[SlotSet.COUNT];
    for (int i = 0; i < DatabaseSlots.COUNT; i++) {
      int database = i;
      long cursor = 0;
      do {
        long from = cursor;
        cursor = invoker.call(() -> measure(database, from, bytes));
      } while (cursor != 0);
    }
    return SlotSizes.newBuilder().addAllBytes(Arrays.stream(bytes).boxed().toList()).build();
  }

  private long measure(int database, long from, long[] bytes) {
    if (status.loading()) {
      throw new AdminException(Reason.UNAVAILABLE, "the member is loading its data");
    }
    long startNs = System.nanoTime();
    long cursor = from;
    do {
      cursor = shard.keyspaces().database(database).measureSlots(cursor, bytes);
    } while (cursor != 0 && System.nanoTime() - startNs < SCAN_STEP_NS);
    return cursor;
  }

  private Supplier<ClusterView> requireClusterMode() {
    if (views == null) {
      throw new AdminException(Reason.FAILED_PRECONDITION, "cluster mode is off");
    }
    return views;
  }

  private ClusterView primaryView() {
    ClusterView view = requireClusterMode().get();
    MemberOperations.requirePrimary(status);
    return view;
  }

  private Optional<Move> startOrJoin(SlotSet wanted) {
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

    if (!mover.mayImport()) {
      throw new AdminException(Reason.BUSY, "the primary does not accept writes now");
    }
    Reason retry = view.isComplete() ? Reason.BUSY : Reason.UNAVAILABLE;
    return Optional.of(
        mover.startImport(
            missing,
            view,
            status.appliedIndex(),
            (message, temporary) ->
                new AdminException(temporary ? retry : Reason.FAILED_PRECONDITION, message)));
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
