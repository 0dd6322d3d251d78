package io.engramdb.node.orchestration.autoscale;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.DataVolume;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;

/** The gauges of one shard, for as long as its slots, processes and primary stay the same. */
final class ShardUsage {

  private record Sample(NodeReading reading, double seconds, boolean snapshotting) {}

  private final String name;
  private final ScalingPolicy policy;
  private final Map<Resource, Gauge> gauges = new EnumMap<>(Resource.class);

  /** The latest of each data node, by name. */
  private final Map<String, Sample> samples = new HashMap<>();

  private ObservedShard shard;
  private ObservedMember busiest;

  ShardUsage(String name, ObservedShard shard, ScalingPolicy policy) {
    this.name = name;
    this.shard = shard;
    this.policy = policy;
    busiest = shard.requirePrimary();
    for (Resource resource : Resource.values()) {
      gauges.put(resource, new Gauge(resource, policy));
    }
  }

  boolean continuesWith(ObservedShard next) {
    return next.id().equals(shard.id())
        && next.slots().equals(shard.slots())
        && next.primaryStatus().getTerm() == shard.primaryStatus().getTerm()
        && processes(next).equals(processes(shard));
  }

  private static List<Long> processes(ObservedShard shard) {
    return shard.members().stream().map(member -> member.answer().getPid()).toList();
  }

  /** Sets the counters' baseline, which leaves the time since the last sample out of the load. */
  void begin(Probe probe, DoubleSupplier clock) {
    dataNodes().forEach(node -> samples.put(node.name(), take(node, probe, clock)));
  }

  /**
   * Takes a sample, that many seconds after the previous one.
   *
   * @param warm false while the load may come from code that the JVM has yet to compile
   */
  void update(ObservedShard next, double seconds, boolean warm, Probe probe, DoubleSupplier clock) {
    shard = next;
    recordData(next.primaryStatus(), seconds);
    double least = 0;
    double most = 0;
    double highestRank = -1;
    for (ObservedMember node : dataNodes()) {
      Sample after = take(node, probe, clock);
      Sample before = requireNonNull(samples.put(node.name(), after));
      NodeReading work = after.reading.since(before.reading);
      double micros = Math.max(1, 1e6 * (after.seconds - before.seconds));
      double all = Math.min(1, (double) work.busyMicros() / micros);
      boolean background =
          before.snapshotting || after.snapshotting || gauge(Resource.DATA).isFalling();
      double own = background ? Math.min(all, (double) work.commandMicros() / micros) : all;
      least = Math.max(least, warm ? own : 0);
      most = Math.max(most, all);
      // A replica does not meter the writes that it applies, so a busy primary tells more.
      double rank = node.primary() && all > Resource.LOAD.target(policy) ? 2 : all;
      if (rank > highestRank) {
        highestRank = rank;
        busiest = node;
      }
    }
    gauge(Resource.LOAD).recordLoad(least, most, seconds);
  }

  private void recordData(MemberStatus status, double seconds) {
    DataVolume volume = DataVolume.of(status);
    long memoryBytes = status.getMaxMemoryBytes();
    gauge(Resource.DATA)
        .recordBytes(volume.totalBytes(), memoryBytes + status.getFlash().getSizeBytes(), seconds);
    gauge(Resource.RESIDENT)
        .recordBytes(status.hasFlash() ? volume.residentBytes() : 0, memoryBytes, seconds);
  }

  private static Sample take(ObservedMember node, Probe probe, DoubleSupplier clock) {
    return new Sample(probe.read(node), clock.getAsDouble(), node.answer().getSnapshotRunning());
  }

  private List<ObservedMember> dataNodes() {
    return shard.members().stream()
        .filter(member -> member.info().getRole() == MemberRole.DATA)
        .toList();
  }

  String name() {
    return name;
  }

  ObservedShard observed() {
    return shard;
  }

  SlotSet slots() {
    return shard.slots();
  }

  Gauge gauge(Resource resource) {
    return requireNonNull(gauges.get(resource));
  }

  /** The primary's latest reading. */
  NodeReading reading() {
    return requireNonNull(samples.get(shard.requirePrimary().name())).reading;
  }

  SlotShares measureLoad(Probe probe) {
    return probe.traffic(busiest, slots());
  }

  SlotSizes measureSizes(Probe probe) {
    return probe.sizes(shard.requirePrimary());
  }

  /** Divides {@link Resource#DATA} or {@link Resource#RESIDENT}. */
  SlotShares shares(Resource resource, SlotSizes sizes) {
    Gauge gauge = gauge(resource);
    return resource == Resource.RESIDENT
        ? sizes.resident(slots(), gauge.level() * gauge.capacity())
        : sizes.data(slots());
  }
}
