package io.engramdb.node.orchestration;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Spreads slots evenly. Plans again after each move, so it also resumes an interrupted run. */
public final class Rebalance {

  private static final Duration MOVE_TIMEOUT = Duration.ofDays(1);

  private Rebalance() {}

  public static void run(ClusterConnection connection, Consumer<SlotPlan.Move> progress) {
    // Fail at once if the cluster is down at the start; later outages are retried.
    connection.observeDataNodes().shards().forEach(ObservedShard::requirePrimary);
    Set<SlotPlan.Move> reported = new HashSet<>();
    Consumer<SlotPlan.Move> reportOnce =
        move -> {
          if (reported.add(move)) {
            progress.accept(move);
          }
        };
    boolean moved;
    do {
      moved = Retry.within(MOVE_TIMEOUT, remaining -> moveNext(connection, reportOnce, remaining));
    } while (moved);
  }

  private static boolean moveNext(
      ClusterConnection connection, Consumer<SlotPlan.Move> progress, Duration timeout) {
    ObservedCluster cluster = connection.observeDataNodes();
    List<ObservedMember> primaries =
        cluster.shards().stream().map(ObservedShard::requirePrimary).toList();
    List<SlotPlan.Move> moves = SlotPlan.plan(cluster.settledSlots());
    if (moves.isEmpty()) {
      return false;
    }
    SlotPlan.Move move = moves.getFirst();
    progress.accept(move);
    connection.client(primaries.get(move.to())).importSlots(move.slots().toString(), timeout);
    return true;
  }
}
