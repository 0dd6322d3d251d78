package io.engramdb.node.orchestration.autoscale;

import static io.engramdb.node.orchestration.autoscale.Resource.percent;

import io.engramdb.node.orchestration.SlotPlan;
import io.engramdb.node.orchestration.autoscale.Decision.Cause;
import io.engramdb.node.orchestration.autoscale.Decision.Change;
import io.engramdb.node.orchestration.autoscale.Decision.Hold;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Decides whether the other shards can take the slots of the last one. */
record ScaleInRule(ScalingPolicy policy, ClusterUsage usage, Probe probe) {

  /** The limit of a manual change, which applies if the cluster exceeds the policy's maximum. */
  private static final double MAX_FILL = 0.9;

  /** A smaller load is not worth metering, since it matters little where it goes. */
  private static final double NOTABLE_LOAD = 0.05;

  /** The shard that would use the most of a resource. */
  private record Worst(Resource resource, String shard, double level) {}

  /** Projects the peaks since the calm began, which was that many seconds ago. */
  Decision decide(int calmSeconds) {
    List<ShardUsage> shards = usage.shards();
    ShardUsage leaving = shards.getLast();
    Optional<String> region =
        shards.stream().flatMap(shard -> Health.absentRegion(shard.observed()).stream()).findAny();
    if (region.isPresent()) {
      return new Hold(
          Cause.REGION_AWAY, "no shard is removed while region " + region.get() + " is away");
    }
    boolean required = shards.size() > policy.maxShards();
    SlotSizes sizes = leaving.measureSizes(probe);
    Worst data = project(Resource.DATA, leaving.shares(Resource.DATA, sizes));
    Worst resident = project(Resource.RESIDENT, leaving.shares(Resource.RESIDENT, sizes));
    Worst memory = resident.level > data.level ? resident : data;
    if (memory.level > (required ? MAX_FILL : memory.resource.aim(policy))) {
      return wouldNotFit(memory);
    }
    if (required) {
      return new Change(shards.size() - 1, "the policy's maximum is " + policy.maxShards());
    }
    Worst load =
        project(
            Resource.LOAD,
            leaving.gauge(Resource.LOAD).level() < NOTABLE_LOAD
                ? SlotShares.even(leaving.slots())
                : leaving.measureLoad(probe));
    if (load.level > Resource.LOAD.aim(policy)) {
      return wouldNotFit(load);
    }
    return new Change(
        shards.size() - 1,
        "without %s, no shard would have been over %s%% full or %s%% busy in the last %s"
            .formatted(
                leaving.name(),
                percent(memory.level),
                percent(load.level),
                ScalingPolicy.duration(calmSeconds)));
  }

  private Hold wouldNotFit(Worst worst) {
    return new Hold(
        Cause.WOULD_NOT_FIT,
        "without %s, %s would be %s%% %s"
            .formatted(
                usage.shards().getLast().name(),
                worst.shard,
                percent(worst.level),
                worst.resource == Resource.LOAD ? "busy" : "full"));
  }

  /**
   * Errs on the high side. Usage that belongs to no slot may go anywhere, and so counts for every
   * shard. So does all the usage of a shard that stays but gives slots away, as it may if they are
   * spread unevenly.
   */
  private Worst project(Resource resource, SlotShares leavingShares) {
    List<ShardUsage> shards = usage.shards();
    int kept = shards.size() - 1;
    double[] amounts =
        shards.stream()
            .mapToDouble(shard -> shard.gauge(resource).peak() * shard.gauge(resource).capacity())
            .toArray();
    double[] after = amounts.clone();
    for (SlotPlan.Move move : usage.moves(kept)) {
      double share = move.from() == kept ? leavingShares.sum(move.slots()) : 1;
      after[move.to()] += share * amounts[move.from()];
    }
    double anywhere = leavingShares.unassigned() * amounts[kept];
    return IntStream.range(0, kept)
        .mapToObj(
            i ->
                new Worst(
                    resource,
                    shards.get(i).name(),
                    (after[i] + anywhere) / shards.get(i).gauge(resource).capacity()))
        .reduce((worst, next) -> next.level > worst.level ? next : worst)
        .orElseThrow();
  }
}
