package io.engramdb.node.orchestration.autoscale;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.RespClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Measures data nodes with INFO, KEYSTATS and HOTKEYS. */
record MemberProbe(ScalingTarget target) implements Probe {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SCAN_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration METERING = Duration.ofSeconds(3);

  /** The most that KEYSTATS HOTSLOTS lists. No further slot can have over a thousandth. */
  private static final int RANKED_SLOTS = 1000;

  /** The CPU time and traffic of some commands. */
  private record Cost(double micros, double bytes) {
    static final Cost NONE = new Cost(0, 0);

    Cost minus(Cost other) {
      return new Cost(Math.max(0, micros - other.micros), Math.max(0, bytes - other.bytes));
    }

    Cost times(long factor) {
      return new Cost(micros * (double) factor, bytes * (double) factor);
    }

    /**
     * The thread's time outside commands is mostly for sockets and the log, so it goes by bytes.
     */
    double shareOf(NodeReading all) {
      double busy = (double) Math.max(1, all.busyMicros());
      double inCommands = Math.min(1, (double) all.commandMicros() / busy);
      return inCommands * Math.min(1, micros / (double) Math.max(1, all.commandMicros()))
          + (1 - inCommands) * Math.min(1, bytes / (double) Math.max(1, all.netBytes()));
    }
  }

  /** The totals of a HOTKEYS run so far: of all commands with keys, and of the busiest slots. */
  private record Run(Cost keyed, Map<Integer, Cost> slots) {
    static final Run NEW = new Run(Cost.NONE, Map.of());
  }

  @Override
  public NodeReading read(ObservedMember node) {
    try (MemberClient client = target.connect(node, TIMEOUT)) {
      return read(client);
    }
  }

  private static NodeReading read(MemberClient client) {
    return NodeReading.of(
        RespClient.infoFields(Replies.text(client.call("INFO", "stats", "memory", "keyspace"))));
  }

  @Override
  public SlotSizes sizes(ObservedMember node) {
    SlotSizes sizes = new SlotSizes();
    try (MemberClient client = target.connect(node, SCAN_TIMEOUT)) {
      String all = Integer.toString(SlotSet.COUNT);
      for (Object row : list(client.call("KEYSTATS", "BIGSLOTS", all, "WITHEXPIRING"))) {
        sizes.add((int) column(row, 0), column(row, 1), column(row, 2), column(row, 3));
      }
    } catch (AdminException e) {
      if (e.getCause() instanceof RespClient.ErrorReply error
          && String.valueOf(error.getMessage()).contains("ERR ")) {
        throw new AdminException(
            Reason.FAILED_PRECONDITION, node.name() + " may need an upgrade to measure slots", e);
      }
      throw e;
    }
    return sizes;
  }

  /** Reads along with a user's active run. Its own run ends by itself, and its results stay. */
  @Override
  public SlotShares traffic(ObservedMember node, SlotSet slots) {
    try (MemberClient client = target.connect(node, TIMEOUT)) {
      Run before = Run.NEW;
      if (number(summary(client).get("tracking-active")) == 1) {
        before = run(client, node);
      } else {
        String seconds = Long.toString(METERING.toSeconds());
        client.call("HOTKEYS", "START", "METRICS", "2", "CPU", "NET", "DURATION", seconds);
      }
      NodeReading start = read(client);
      Poll.pause(METERING);
      NodeReading all = read(client).since(start);
      return shares(before, run(client, node), all, slots);
    }
  }

  private static SlotShares shares(Run before, Run after, NodeReading all, SlotSet slots) {
    Map<Integer, Double> ranked = new HashMap<>();
    after.slots.forEach(
        (slot, cost) -> {
          // A slot that a full ranking lacked had an unknown cost before.
          if (before.slots.containsKey(slot) || before.slots.size() < RANKED_SLOTS) {
            ranked.put(slot, cost.minus(before.slots.getOrDefault(slot, Cost.NONE)).shareOf(all));
          }
        });
    double keyed = after.keyed.minus(before.keyed).shareOf(all);
    double listed = ranked.values().stream().mapToDouble(Double::doubleValue).sum();
    double scale = listed > keyed ? keyed / listed : 1;
    double rest = Math.max(0, keyed - listed) / Math.max(1, slots.size() - ranked.size());
    return SlotShares.of(
        slot -> {
          Double share = ranked.get(slot);
          return share != null ? share * scale : slots.contains(slot) ? rest : 0;
        });
  }

  private static Run run(MemberClient client, ObservedMember node) {
    Map<String, Object> summary = summary(client);
    if (summary.containsKey("all-commands-selected-slots-us")) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          "a HOTKEYS run on " + node.name() + " meters only some slots, and may hide a hot key");
    }
    Map<Integer, Cost> slots = new HashMap<>();
    for (Object row : list(client.call("KEYSTATS", "HOTSLOTS", Integer.toString(RANKED_SLOTS)))) {
      Cost cost = new Cost((double) column(row, 1), (double) (column(row, 2) + column(row, 3)));
      slots.put((int) column(row, 0), cost.times(number(summary.get("sample-ratio"))));
    }
    return new Run(
        new Cost(
            (double) number(summary.get("all-commands-all-slots-us")),
            (double) number(summary.get("net-bytes-all-commands-all-slots"))),
        slots);
  }

  private static Map<String, Object> summary(MemberClient client) {
    List<?> runs = list(client.call("HOTKEYS", "GET"));
    return runs.isEmpty() ? Map.of() : Replies.fields(runs.getFirst());
  }

  private static List<?> list(@Nullable Object reply) {
    return reply instanceof List<?> list ? list : List.of();
  }

  private static long column(@Nullable Object row, int index) {
    return number(list(row).get(index));
  }

  private static long number(@Nullable Object reply) {
    return reply instanceof Long value ? value : 0;
  }
}
