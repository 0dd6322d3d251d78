package io.engramdb.node.hotkeys;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.KeySpec;
import io.engramdb.node.command.ProcessStatus;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.shard.ShardScheduler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** What has been measured since a {@code HOTKEYS START}. */
final class TrackingRun {
  static final long MAX_HEAP_BYTES = 2 * HeavyHitters.MAX_HEAP_BYTES + SlotTraffic.HEAP_BYTES;

  private static final class Totals {
    long cpuNanos;
    long netBytes;

    void add(CommandCost cost) {
      cpuNanos += cost.cpuNanos;
      netBytes += cost.netBytes();
    }
  }

  private record Clocks(long nanos, long userMicros, long systemMicros) {}

  /** The sampled commands of the selected slots. */
  final SlotTraffic slots = new SlotTraffic();

  private final TrackingOptions options;
  private final ShardScheduler scheduler;
  private final ProcessStatus process;
  private final long startedMs;
  private final Clocks start;
  private @Nullable Clocks end;

  private final SplittableRandom random = new SplittableRandom();
  private final Totals all = new Totals();
  private final Totals selected = new Totals();
  private final Totals sampled = new Totals();
  private final HeavyHitters byCpu = new HeavyHitters();
  private final HeavyHitters byNet = new HeavyHitters();

  /** The time that ranking the keys has taken. */
  private long overheadNanos;

  TrackingRun(TrackingOptions options, ShardScheduler scheduler, ProcessStatus process) {
    this.options = options;
    this.scheduler = scheduler;
    this.process = process;
    startedMs = scheduler.wallMs();
    start = readClocks();
  }

  private Clocks readClocks() {
    return new Clocks(scheduler.nanoTime(), process.cpuUserUsec(), process.cpuSystemUsec());
  }

  boolean isActive() {
    return end == null;
  }

  boolean isOverdue() {
    return options.seconds() > 0
        && scheduler.nanoTime() - start.nanos() >= options.seconds() * 1_000_000_000L;
  }

  void stop() {
    end = readClocks();
  }

  long overheadMs() {
    return overheadNanos / 1_000_000;
  }

  /**
   * Divides the cost of a command equally among its keys.
   *
   * @param slot negative outside cluster mode
   */
  void record(CommandSpec spec, Args args, CommandCost cost, int slot) {
    all.add(cost);
    if (options.slots() != null && !options.slots().contains(slot)) {
      return;
    }
    selected.add(cost);
    if (options.sampleRatio() > 1 && random.nextInt(options.sampleRatio()) != 0) {
      return;
    }
    sampled.add(cost);
    if (slot >= 0) {
      slots.add(slot, cost);
    }
    long startNanos = scheduler.nanoTime();
    for (KeySpec keys : spec.keys()) {
      if (CommandCost.namesKeys(keys)) {
        keys.visit(args, place -> rank(args, place, cost));
      }
    }
    overheadNanos += scheduler.nanoTime() - startNanos;
  }

  private void rank(Args args, int place, CommandCost cost) {
    KeyName key = new KeyName(args.array(), args.offset(place), args.length(place));
    if (options.cpu()) {
      byCpu.add(key, cost.cpuNanos / cost.keyCount());
    }
    if (options.net()) {
      byNet.add(key, cost.netBytes() / cost.keyCount());
    }
  }

  /** Writes the map of {@code HOTKEYS GET}, with the fields and the order of Redis 8.8. */
  void report(SlotSet ownedSlots, ReplyWriter reply) {
    Map<String, Long> totals = totals();
    reply.map(3 + totals.size() + (options.cpu() ? 1 : 0) + (options.net() ? 1 : 0));
    field("tracking-active", isActive() ? 1 : 0, reply);
    field("sample-ratio", options.sampleRatio(), reply);
    reply.bulk("selected-slots");
    writeRanges(options.slots() == null ? ownedSlots : options.slots(), reply);
    totals.forEach((name, value) -> field(name, value, reply));
    if (options.cpu()) {
      reply.bulk("by-cpu-time-us");
      writeRanking(byCpu, CommandCost::micros, reply);
    }
    if (options.net()) {
      reply.bulk("by-net-bytes");
      writeRanking(byNet, LongUnaryOperator.identity(), reply);
    }
  }

  private Map<String, Long> totals() {
    Map<String, Totals> scopes = new LinkedHashMap<>();
    if (options.slots() != null) {
      if (options.sampleRatio() > 1) {
        scopes.put("sampled-commands-selected-slots", sampled);
      }
      scopes.put("all-commands-selected-slots", selected);
    }
    scopes.put("all-commands-all-slots", all);

    Map<String, Long> totals = new LinkedHashMap<>();
    scopes.forEach((name, scope) -> totals.put(name + "-us", CommandCost.micros(scope.cpuNanos)));
    scopes.forEach((name, scope) -> totals.put("net-bytes-" + name, scope.netBytes));
    Clocks last = end == null ? readClocks() : end;
    totals.put("collection-start-time-unix-ms", startedMs);
    totals.put("collection-duration-ms", (last.nanos() - start.nanos()) / 1_000_000);
    if (options.cpu()) {
      totals.put("total-cpu-time-user-ms", (last.userMicros() - start.userMicros()) / 1000);
      totals.put("total-cpu-time-sys-ms", (last.systemMicros() - start.systemMicros()) / 1000);
    }
    if (options.net()) {
      totals.put("total-net-bytes", sampled.netBytes);
    }
    return totals;
  }

  private static void field(String name, long value, ReplyWriter reply) {
    reply.bulk(name);
    reply.integer(value);
  }

  private static void writeRanges(SlotSet slots, ReplyWriter reply) {
    List<SlotSet.Range> ranges = slots.ranges();
    reply.array(ranges.size());
    for (SlotSet.Range range : ranges) {
      boolean single = range.first() == range.last();
      reply.array(single ? 1 : 2);
      reply.integer(range.first());
      if (!single) {
        reply.integer(range.last());
      }
    }
  }

  private void writeRanking(HeavyHitters ranking, LongUnaryOperator unit, ReplyWriter reply) {
    List<HeavyHitters.Hitter> top = ranking.top(options.keyCount());
    reply.array(2 * top.size());
    for (HeavyHitters.Hitter hitter : top) {
      hitter.key().write(reply);
      reply.integer(unit.applyAsLong(hitter.weight()));
    }
  }
}
