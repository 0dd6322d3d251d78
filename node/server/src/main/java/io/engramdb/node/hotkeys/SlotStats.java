package io.engramdb.node.hotkeys;

import static io.engramdb.node.command.CommandFlag.LOADING;
import static io.engramdb.node.command.CommandFlag.STALE;
import static io.engramdb.node.command.Traits.ON_ANCHOR;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.commands.ClusterCommands;
import io.engramdb.node.commands.SlotCommands;
import io.engramdb.node.engine.Keyspaces;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** {@code CLUSTER SLOT-STATS}, as in Redis 8.8, for the slots of this node's shard. */
@SuppressWarnings("StaticAssignmentOfThrowable") // A CommandError has no stack trace.
final class SlotStats implements CommandFamily {

  private static final CommandError UNKNOWN =
      CommandError.err(
          "unknown subcommand or wrong number of arguments for 'slot-stats'. Try CLUSTER HELP.");
  private static final CommandError UNKNOWN_METRIC =
      CommandError.err("Unrecognized sort metric for ORDERBY.");
  private static final CommandError GIVEN_TWICE =
      CommandError.err("Multiple filters of the same type are disallowed.");
  private static final CommandError INVALID_LIMIT =
      CommandError.err(
          "Limit has to lie in between 1 and " + SlotSet.COUNT + " (maximum number of slots).");

  /** In the order of the reply. */
  private enum Metric {
    KEY_COUNT(null),
    MEMORY_BYTES("mem"),
    CPU_USEC("cpu"),
    NETWORK_BYTES_IN("net"),
    NETWORK_BYTES_OUT("net");

    /** The word of {@code cluster-slot-stats-enabled} that it needs. */
    final @Nullable String setting;

    final String keyword = name().replace('_', '-');
    final String field = keyword.toLowerCase(Locale.ROOT);

    Metric(@Nullable String setting) {
      this.setting = setting;
    }
  }

  /**
   * @param order null for the order of the slots' numbers
   */
  private record Query(SlotSet slots, @Nullable Metric order, boolean ascending, int limit) {}

  private final Supplier<@Nullable ClusterView> views;
  private final TrafficMeter traffic;
  private final SizeScanner sizes;
  private List<Metric> enabled = List.of(Metric.KEY_COUNT);

  /**
   * @param views null outside cluster mode
   */
  SlotStats(Supplier<@Nullable ClusterView> views, TrafficMeter traffic, SizeScanner sizes) {
    this.views = views;
    this.traffic = traffic;
    this.sizes = sizes;
  }

  /** Applies a value of {@code cluster-slot-stats-enabled}. */
  void enable(String setting) {
    enabled =
        Arrays.stream(Metric.values())
            .filter(m -> m.setting == null || setting.equals("yes") || setting.contains(m.setting))
            .toList();
    traffic.countSlots(
        enabled.contains(Metric.CPU_USEC) || enabled.contains(Metric.NETWORK_BYTES_IN));
  }

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.CLUSTER, FeatureVersion.INITIAL).within("cluster");
    table.other("slot-stats", "8.2.0", -4, this::reply).flags(LOADING, STALE).add(ON_ANCHOR);
    table.topLevel();
  }

  private void reply(ExecutionContext context, Args args, ReplyWriter reply) {
    ClusterView view = views.get();
    if (view == null) {
      throw ClusterCommands.DISABLED;
    }
    Query query = parse(args, view.ownShard().slots());
    Map<Metric, IntToLongFunction> columns = counters(context.keyspaces());
    if (!enabled.contains(Metric.MEMORY_BYTES)) {
      write(query, columns, reply);
      return;
    }
    sizes.replyWithSlots(
        context,
        args,
        reply,
        (scan, out) -> {
          columns.put(Metric.MEMORY_BYTES, scan::slotBytes);
          write(query, columns, out);
        });
  }

  /** The enabled metrics that need no scan. */
  private Map<Metric, IntToLongFunction> counters(Keyspaces keys) {
    Map<Metric, IntToLongFunction> columns = new EnumMap<>(Metric.class);
    columns.put(Metric.KEY_COUNT, keys::countInSlot);
    SlotTraffic bySlot = traffic.slots();
    if (bySlot != null) {
      columns.put(Metric.CPU_USEC, bySlot::cpuMicros);
      columns.put(Metric.NETWORK_BYTES_IN, bySlot::bytesIn);
      columns.put(Metric.NETWORK_BYTES_OUT, bySlot::bytesOut);
    }
    columns.keySet().retainAll(enabled);
    return columns;
  }

  private Query parse(Args args, SlotSet owned) {
    if (args.is(2, "ORDERBY")) {
      return parseOrder(args, owned);
    }
    if (!args.is(2, "SLOTSRANGE") || args.count() != 5) {
      throw UNKNOWN;
    }
    int first = SlotCommands.slot(args, 3);
    int last = SlotCommands.slot(args, 4);
    if (first > last) {
      throw CommandError.err(
          "Start slot number " + first + " is greater than end slot number " + last);
    }
    return new Query(owned.common(SlotSet.of(first, last)), null, true, SlotSet.COUNT);
  }

  private Query parseOrder(Args args, SlotSet owned) {
    Metric metric =
        enabled.stream()
            .filter(each -> args.is(3, each.keyword))
            .findAny()
            .orElseThrow(() -> UNKNOWN_METRIC);
    long limit = 0;
    boolean ascending = false;
    boolean directed = false;
    for (int i = 4; i < args.count(); i++) {
      if (args.is(i, "ASC") || args.is(i, "DESC")) {
        if (directed) {
          throw GIVEN_TWICE;
        }
        directed = true;
        ascending = args.is(i, "ASC");
      } else if (args.is(i, "LIMIT") && i + 1 < args.count()) {
        if (limit > 0) {
          throw GIVEN_TWICE;
        }
        i++;
        limit = args.longAt(i, INVALID_LIMIT);
        if (limit < 1 || limit > SlotSet.COUNT) {
          throw INVALID_LIMIT;
        }
      } else {
        throw CommandError.SYNTAX;
      }
    }
    return new Query(owned, metric, ascending, limit == 0 ? SlotSet.COUNT : (int) limit);
  }

  /** Sorts slots by a value, and equal ones by their numbers. */
  static List<Integer> rank(SlotSet slots, IntToLongFunction value, boolean ascending, int limit) {
    long[] values = IntStream.range(0, SlotSet.COUNT).mapToLong(value).toArray();
    Comparator<Integer> order = Comparator.comparingLong(slot -> values[slot]);
    return IntStream.range(0, SlotSet.COUNT)
        .filter(slots::contains)
        .boxed()
        .sorted(ascending ? order : order.reversed())
        .limit(limit)
        .toList();
  }

  private static void write(
      Query query, Map<Metric, IntToLongFunction> columns, ReplyWriter reply) {
    IntToLongFunction value = columns.getOrDefault(query.order(), slot -> slot);
    List<Integer> slots = rank(query.slots(), value, query.ascending(), query.limit());
    reply.array(slots.size());
    for (int slot : slots) {
      reply.array(2);
      reply.integer(slot);
      reply.map(columns.size());
      columns.forEach(
          (metric, column) -> {
            reply.bulk(metric.field);
            reply.integer(column.applyAsLong(slot));
          });
    }
  }
}
