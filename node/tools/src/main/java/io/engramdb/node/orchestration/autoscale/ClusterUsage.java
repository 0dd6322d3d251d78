package io.engramdb.node.orchestration.autoscale;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.orchestration.SlotPlan;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;

/** The usage of a cluster that has been healthy and unchanged since this object was created. */
final class ClusterUsage {

  /** A new process, and a replica that becomes the primary, are slow at first. */
  private static final int MIN_WARM_UP_SECONDS = 60;

  private static final int WARM_UP_DELAYS = 3;

  private final ScalingPolicy policy;
  private final Probe probe;
  private final DoubleSupplier clock;
  private final List<ShardUsage> shards = new ArrayList<>();
  private final double began;
  private double sampled;
  private double calmSeconds;

  /** Takes the first sample. The clock counts seconds. */
  ClusterUsage(ObservedCluster cluster, ScalingPolicy policy, Probe probe, DoubleSupplier clock) {
    this.policy = policy;
    this.probe = probe;
    this.clock = clock;
    Map<String, String> names = cluster.names();
    for (ObservedShard shard : ranked(cluster)) {
      shards.add(new ShardUsage(requireNonNull(names.get(shard.id())), shard, policy));
    }
    resume();
    began = sampled;
  }

  /** The planner's order: it removes the last shard, and never the home shard. */
  private static List<ObservedShard> ranked(ObservedCluster cluster) {
    String home = cluster.catalog().getHomeShard();
    return cluster.shards().stream()
        .sorted(Comparator.comparing(shard -> !shard.id().equals(home)))
        .toList();
  }

  /** Leaves the time since the last sample out of the load, because a measurement caused some. */
  void resume() {
    shards.forEach(shard -> shard.begin(probe, clock));
    sampled = clock.getAsDouble();
  }

  /** Takes a sample. Returns false, and takes none, if the cluster has changed. */
  boolean update(ObservedCluster cluster) {
    List<ObservedShard> next = ranked(cluster);
    if (next.size() != shards.size()
        || !IntStream.range(0, next.size())
            .allMatch(i -> shards.get(i).continuesWith(next.get(i)))) {
      return false;
    }
    double seconds = Math.max(0.001, clock.getAsDouble() - sampled);
    boolean warm =
        sampled - began >= Math.max(MIN_WARM_UP_SECONDS, WARM_UP_DELAYS * policy.scaleOutSeconds());
    sampled += seconds;
    for (int i = 0; i < next.size(); i++) {
      shards.get(i).update(next.get(i), seconds, warm, probe, clock);
    }
    if (Arrays.stream(Resource.values()).allMatch(this::fewerShardsSuffice)) {
      calmSeconds += seconds;
    } else {
      restartCalm();
    }
    return true;
  }

  private boolean fewerShardsSuffice(Resource resource) {
    double total = shards.stream().mapToDouble(shard -> shard.gauge(resource).level()).sum();
    return total <= resource.calm(policy) * (shards.size() - 1);
  }

  void restartCalm() {
    calmSeconds = 0;
    for (Resource resource : Resource.values()) {
      shards.forEach(shard -> shard.gauge(resource).resetPeak());
    }
  }

  /** For how long one shard less would have been enough, on average. */
  double calmSeconds() {
    return calmSeconds;
  }

  double ageSeconds() {
    return sampled - began;
  }

  List<ShardUsage> shards() {
    return shards;
  }

  /** Returns the moves that the planner would make, by positions in {@link #shards}. */
  List<SlotPlan.Move> moves(int count) {
    List<SlotSet> slots = new ArrayList<>(shards.stream().map(ShardUsage::slots).toList());
    while (slots.size() < count) {
      slots.add(SlotSet.NONE);
    }
    return SlotPlan.plan(slots, count);
  }
}
