package io.engramdb.node.orchestration.autoscale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.orchestration.SlotPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An autoscaler and a model of its cluster, on a simulated clock. Data count in units of one
 * shard's memory, and load in threads.
 */
final class SimulatedCluster implements ScalingTarget, Probe {
  static final int TICK_SECONDS = 10;

  private static final long MEMORY_BYTES = 1L << 30;
  private static final int CHANGE_SECONDS = 120;
  private static final int KEYS = 1_000_000;

  /** An amount that is spread over all slots, and further amounts in single slots. */
  static final class Demand {
    double even;
    final Map<Integer, Double> slots = new HashMap<>();

    double of(SlotSet owned) {
      double sum = even * owned.size() / SlotSet.COUNT;
      for (Map.Entry<Integer, Double> each : slots.entrySet()) {
        sum += owned.contains(each.getKey()) ? each.getValue() : 0;
      }
      return sum;
    }

    double of(int slot) {
      return even / SlotSet.COUNT + slots.getOrDefault(slot, 0.0);
    }
  }

  final Demand data = new Demand();
  final Demand load = new Demand();
  final List<ScalingEvent> events = new ArrayList<>();
  ScalingPolicy policy;
  String evictionPolicy = "noeviction";
  double expiringShare;
  double flash;
  double residentShare;

  /** Work outside commands, on every shard. */
  double backgroundLoad;

  boolean snapshotting;
  boolean replicaDown;
  boolean regionAway;
  boolean otherChange;
  long term;
  @Nullable String refusal;
  Runnable duringMeasurement = () -> {};
  int measurements;
  int seconds;

  private final double[] busyMicros = new double[ScalingPolicy.MAX_SHARDS];
  private final double[] commandMicros = new double[ScalingPolicy.MAX_SHARDS];
  private final List<SlotSet> slots = new ArrayList<>();
  private Autoscaler autoscaler;
  private int desired;
  private int changeEnds;

  SimulatedCluster(int shards, ScalingPolicy policy) {
    this.policy = policy;
    desired = shards;
    IntStream.range(0, shards).forEach(i -> slots.add(SlotSet.share(i, shards)));
    autoscaler = new Autoscaler(this, this, () -> seconds);
  }

  void restartAutoscaler() {
    autoscaler = new Autoscaler(this, this, () -> seconds);
  }

  void run(int duration) {
    for (int end = seconds + duration; seconds < end; ) {
      tick();
    }
  }

  void tick() {
    seconds += TICK_SECONDS;
    for (int i = 0; i < slots.size(); i++) {
      double commands = Math.min(1, load.of(slots.get(i)));
      commandMicros[i] += 1e6 * TICK_SECONDS * commands;
      busyMicros[i] += 1e6 * TICK_SECONDS * Math.min(1, commands + backgroundLoad);
    }
    if (desired != slots.size() && seconds >= changeEnds) {
      moveSlots();
    }
    autoscaler.poll(policy).ifPresent(events::add);
  }

  private void moveSlots() {
    while (slots.size() < desired) {
      slots.add(SlotSet.NONE);
    }
    for (SlotPlan.Move move : SlotPlan.plan(slots, desired)) {
      slots.set(move.from(), slots.get(move.from()).minus(move.slots()));
      slots.set(move.to(), slots.get(move.to()).plus(move.slots()));
    }
    slots.removeIf(SlotSet::isEmpty);
  }

  double highest(Demand demand) {
    return slots.stream().mapToDouble(demand::of).max().orElseThrow();
  }

  List<String> messages() {
    return events.stream().map(ScalingEvent::message).toList();
  }

  @Override
  public int shards() {
    return desired;
  }

  @Override
  public boolean isChanging() {
    return otherChange || desired != slots.size();
  }

  @Override
  public ObservedCluster observe() {
    return new ObservedCluster(
        IntStream.range(0, slots.size()).mapToObj(this::shard).toList(), SlotSet.NONE);
  }

  private ObservedShard shard(int index) {
    long bytes = Math.round(MEMORY_BYTES * Math.min(1 + flash, data.of(slots.get(index))));
    MemberStatus.Builder status =
        MemberStatus.newBuilder()
            .setTerm(term)
            .setMaxMemoryBytes(MEMORY_BYTES)
            .setUsedMemoryBytes(Math.min(bytes, MEMORY_BYTES))
            .setSnapshotRunning(snapshotting);
    if (flash > 0) {
      status
          .getFlashBuilder()
          .setSizeBytes(Math.round(MEMORY_BYTES * flash))
          .setColdMemoryBytes(bytes - status.getUsedMemoryBytes())
          .setMinimumMemoryBytes(Math.round(residentShare * (double) bytes));
    }
    if (regionAway) {
      status.getRegionBuilder().addLinksBuilder().setPeer("us").setState("down");
    }
    return new ObservedShard(
        "id-" + index,
        slots.get(index),
        SlotSet.NONE,
        List.of(
            new ObservedMember(info(index, "a"), status.build(), true, true, ""),
            new ObservedMember(info(index, "b"), null, !replicaDown, false, "")),
        List.of(),
        0);
  }

  /** The port identifies the shard. */
  private static MemberInfo info(int index, String zone) {
    return MemberInfo.newBuilder()
        .setName("shard-" + (index + 1) + "-node-" + zone)
        .setRole(MemberRole.DATA)
        .setClientPort(index)
        .build();
  }

  @Override
  public MemberClient connect(ObservedMember member, Duration timeout) {
    throw new AssertionError("the model has no connections");
  }

  @Override
  public void scale(int from, int to) {
    assertEquals(desired, from);
    assertFalse(isChanging() || replicaDown);
    if (refusal != null) {
      throw new AdminException(Reason.FAILED_PRECONDITION, refusal);
    }
    desired = to;
    changeEnds = seconds + CHANGE_SECONDS;
  }

  @Override
  public NodeReading read(ObservedMember node) {
    int index = node.info().getClientPort();
    return new NodeReading(
        node.primary() ? (long) busyMicros[index] : 0,
        node.primary() ? (long) commandMicros[index] : 0,
        0,
        evictionPolicy,
        KEYS,
        Math.round(KEYS * expiringShare),
        Set.of(0));
  }

  @Override
  public SlotSizes sizes(ObservedMember node) {
    measure();
    SlotSizes sizes = new SlotSizes();
    IntStream.range(0, SlotSet.COUNT)
        .filter(slots.get(node.info().getClientPort())::contains)
        .forEach(
            slot -> {
              double bytes = MEMORY_BYTES * data.of(slot);
              sizes.add(slot, (long) bytes, KEYS / SlotSet.COUNT, (long) (bytes * expiringShare));
            });
    return sizes;
  }

  @Override
  public SlotShares traffic(ObservedMember node, SlotSet owned) {
    measure();
    double all = load.of(owned) + backgroundLoad;
    return SlotShares.of(slot -> owned.contains(slot) ? load.of(slot) / all : 0);
  }

  private void measure() {
    measurements++;
    duringMeasurement.run();
  }
}
