package io.engramdb.control.console;

import io.engramdb.control.cluster.ClusterAccess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Starts {@code HOTKEYS} on all data nodes, because replicas serve reads too, and adds up their
 * results. The nodes end the run and keep it, so the control plane stores nothing.
 */
final class HotKeys {
  static final int ROWS = 10;

  private static final int MAX_SECONDS = 600;

  /** More than is shown, because a key's total is the sum over its shard's nodes. */
  private static final int ROWS_PER_NODE = 64;

  /** How far the clocks of the nodes of one run may differ. */
  private static final long SKEW_MS = 2000;

  record HotSlot(long slot, String shard, long cpuMicros, long netBytes) {
    HotSlot plus(HotSlot other) {
      return new HotSlot(slot, shard, cpuMicros + other.cpuMicros, netBytes + other.netBytes);
    }
  }

  /**
   * @param startMillis 0 if no node has a run
   * @param untracked the nodes that answered but took no part, for example after a restart
   */
  record Report(
      boolean active,
      long startMillis,
      long durationMillis,
      long cpuMicros,
      long netBytes,
      List<RankedKey> byCpu,
      List<RankedKey> byNet,
      List<HotSlot> slots,
      List<String> untracked,
      List<String> unreachable) {}

  /** The fields of a node's {@code HOTKEYS GET}; none if it has no run. */
  private record Run(ClusterAccess.Node node, Map<String, Reply> fields, List<HotSlot> slots) {
    long number(String field) {
      Reply value = fields.get(field);
      return value == null ? 0 : value.number();
    }

    long startMs() {
      return number("collection-start-time-unix-ms");
    }

    long durationMs() {
      return number("collection-duration-ms");
    }

    List<RankedKey> ranking(String field) {
      List<RankedKey> keys = new ArrayList<>();
      Reply pairs = fields.get(field);
      for (int i = 0; pairs != null && i < pairs.elements().size(); i += 2) {
        keys.add(RankedKey.of(pairs.at(i).value(), 0, node.shard(), pairs.at(i + 1).number()));
      }
      return keys;
    }
  }

  private HotKeys() {}

  /** Replaces any run, so that all nodes measure the same period. */
  static DataChange start(DataRequest request) {
    long seconds = request.body().number("Seconds", 1, MAX_SECONDS, 30);
    Object[] start = {
      "HOTKEYS", "START", "METRICS", 2, "CPU", "NET", "COUNT", ROWS_PER_NODE, "DURATION", seconds
    };
    return onAllNodes(request, Map.of("Seconds", seconds), stopCommand(), start);
  }

  static DataChange stop(DataRequest request) {
    return onAllNodes(request, Map.of(), stopCommand());
  }

  private static Object[] stopCommand() {
    return new Object[] {"HOTKEYS", "STOP"};
  }

  private static DataChange onAllNodes(
      DataRequest request, Map<String, Object> details, Object[]... commands) {
    return new DataChange() {
      @Override
      public Map<String, Object> details() {
        return details;
      }

      @Override
      public Object apply() throws IOException {
        ClusterNodes.Survey<String> done = request.nodes().survey(node -> run(node, commands));
        if (done.results().isEmpty()) {
          throw new NodeConnection.Refusal(
              "No node accepted HOTKEYS. They are down, or need a service update.");
        }
        return done;
      }
    };
  }

  private static List<String> run(NodeConnection connection, Object[]... commands)
      throws IOException {
    for (Object[] command : commands) {
      connection.call(command);
    }
    return List.of(connection.node().name());
  }

  static Report describe(ClusterNodes nodes, boolean withNames) {
    ClusterNodes.Survey<Run> survey = nodes.survey(node -> List.of(read(node)));
    long newestMs = survey.results().stream().mapToLong(Run::startMs).max().orElse(0);
    List<Run> runs = new ArrayList<>();
    List<String> untracked = new ArrayList<>();
    for (Run run : survey.results()) {
      // A node that missed the start may still have an earlier run.
      if (run.startMs() + run.durationMs() + SKEW_MS < newestMs) {
        untracked.add(run.node().name());
      } else {
        runs.add(run);
      }
    }
    return new Report(
        runs.stream().anyMatch(run -> run.number("tracking-active") == 1),
        newestMs,
        runs.stream().mapToLong(Run::durationMs).max().orElse(0),
        runs.stream().mapToLong(run -> run.number("all-commands-all-slots-us")).sum(),
        runs.stream().mapToLong(run -> run.number("net-bytes-all-commands-all-slots")).sum(),
        withNames ? mergeKeys(runs, run -> run.ranking("by-cpu-time-us")) : List.of(),
        withNames ? mergeKeys(runs, run -> run.ranking("by-net-bytes")) : List.of(),
        mergeSlots(runs),
        untracked,
        survey.unreachable());
  }

  private static Run read(NodeConnection connection) throws IOException {
    Map<String, Reply> fields = new HashMap<>();
    List<HotSlot> slots = new ArrayList<>();
    try {
      for (Reply run : connection.call("HOTKEYS", "GET").elements()) {
        for (int i = 0; i < run.elements().size(); i += 2) {
          fields.put(run.at(i).text(), run.at(i + 1));
        }
      }
      for (Reply slot : connection.call("KEYSTATS", "HOTSLOTS", ROWS_PER_NODE).elements()) {
        long bytes = slot.at(2).number() + slot.at(3).number();
        slots.add(
            new HotSlot(
                slot.at(0).number(), connection.node().shard(), slot.at(1).number(), bytes));
      }
    } catch (NodeConnection.Refusal earlierRelease) {
      fields.clear();
    }
    return new Run(connection.node(), fields, slots);
  }

  private static List<RankedKey> mergeKeys(List<Run> runs, Function<Run, List<RankedKey>> ranking) {
    Map<Excerpt, RankedKey> sums = new HashMap<>();
    for (Run run : runs) {
      ranking.apply(run).forEach(key -> sums.merge(key.name(), key, RankedKey::plus));
    }
    return top(sums.values(), RankedKey::amount);
  }

  private static List<HotSlot> mergeSlots(List<Run> runs) {
    Map<Long, HotSlot> sums = new HashMap<>();
    for (Run run : runs) {
      run.slots().forEach(slot -> sums.merge(slot.slot(), slot, HotSlot::plus));
    }
    return top(sums.values(), HotSlot::cpuMicros);
  }

  static <T> List<T> top(Collection<T> rows, ToLongFunction<T> amount) {
    return rows.stream().sorted(Comparator.comparingLong(amount).reversed()).limit(ROWS).toList();
  }
}
