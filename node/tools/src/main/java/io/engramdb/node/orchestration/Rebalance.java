package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminRetry;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Spreads slots evenly. Plans again after each move, so it also resumes an interrupted run. */
public final class Rebalance {

  private static final Duration MOVE_TIMEOUT = Duration.ofDays(1);

  /** Several periods of the topology broadcast. */
  private static final Duration TOPOLOGY_WAIT = Duration.ofSeconds(5);

  private Rebalance() {}

  /** Returns the state after the last move. */
  public static ClusterReport run(ClusterAccess connection, Progress progress) {
    ObservedCluster before = connection.observeDataNodes();
    // Fail at once if the cluster is down at the start; later outages are retried.
    before.shards().forEach(ObservedShard::requirePrimary);
    Set<String> reported = new HashSet<>();
    Consumer<String> reportOnce =
        move -> {
          if (reported.add(move)) {
            progress.message(move);
          }
        };
    boolean moved;
    do {
      moved =
          AdminRetry.within(MOVE_TIMEOUT, remaining -> moveNext(connection, reportOnce, remaining));
    } while (moved);
    return awaitTopology(ClusterReport.of(before), () -> ClusterReport.of(connection.observe()));
  }

  /** Polls until the members that were up before the moves have received the new slot map. */
  static ClusterReport awaitTopology(ClusterReport before, Supplier<ClusterReport> probe) {
    return Poll.value(
        TOPOLOGY_WAIT, probe, report -> upMembers(report).containsAll(upMembers(before)));
  }

  private static List<String> upMembers(ClusterReport report) {
    return report.members().stream().filter(MemberReport::isUp).map(MemberReport::name).toList();
  }

  private static boolean moveNext(
      ClusterAccess connection, Consumer<String> progress, Duration timeout) {
    ObservedCluster cluster = connection.observeDataNodes();
    List<ObservedMember> primaries =
        cluster.shards().stream().map(ObservedShard::requirePrimary).toList();
    List<SlotPlan.Move> moves = SlotPlan.plan(cluster.settledSlots());
    if (moves.isEmpty()) {
      return false;
    }
    SlotPlan.Move move = moves.getFirst();
    List<Integer> numbers = List.copyOf(cluster.numbers().values());
    progress.accept(
        String.format(
            Locale.ROOT,
            "slots %s from shard-%d to shard-%d",
            move.slots(),
            numbers.get(move.from()),
            numbers.get(move.to())));
    connection.importSlots(primaries.get(move.to()), move.slots(), timeout);
    return true;
  }
}
