package io.engramdb.node.orchestration.autoscale;

import static io.engramdb.node.orchestration.autoscale.Resource.percent;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.orchestration.SlotPlan;
import io.engramdb.node.orchestration.autoscale.Decision.Cause;
import io.engramdb.node.orchestration.autoscale.Decision.Change;
import io.engramdb.node.orchestration.autoscale.Decision.Hold;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Decides whether more shards would relieve those that exceed a target, and how many. */
record ScaleOutRule(ScalingPolicy policy, ClusterUsage usage, Resource resource, Probe probe) {

  /** Returns null if no shard needs relief. Measures the worst shards first. */
  @Nullable Decision decide() {
    List<ShardUsage> pressed =
        usage.shards().stream()
            .filter(shard -> shard.gauge(resource).needsRelief())
            .sorted(Comparator.comparingDouble(shard -> -shard.gauge(resource).pressure()))
            .toList();
    Decision first = null;
    for (ShardUsage shard : pressed) {
      Decision decision = decide(shard);
      if (decision instanceof Change) {
        return decision;
      }
      first = first == null ? decision : first;
    }
    return first;
  }

  private Decision decide(ShardUsage shard) {
    Gauge gauge = shard.gauge(resource);
    NodeReading reading = shard.reading();
    String finding = resource.describe(shard.name(), gauge.pressure());
    if (resource != Resource.LOAD && reading.mayEvictAll()) {
      return new Hold(
          Cause.CACHE,
          "%s, but it is a cache: %s may evict every key"
              .formatted(finding, reading.evictionPolicy()));
    }
    if (usage.shards().size() >= policy.maxShards()) {
      return atMaximum(finding);
    }
    if (resource == Resource.LOAD) {
      return spread(shard, gauge.pressure(), shard.measureLoad(probe), aboveTarget(finding));
    }
    SlotSizes sizes = shard.measureSizes(probe);
    if (reading.mayEvictExpiring()) {
      return decideForPersistentKeys(shard, sizes, finding);
    }
    String reason = gauge.fillsSoon() ? finding + " and growing fast" : aboveTarget(finding);
    return spread(shard, gauge.pressure(), shard.shares(resource, sizes), reason);
  }

  private Decision decideForPersistentKeys(ShardUsage shard, SlotSizes sizes, String finding) {
    double level = shard.gauge(resource).pressure() * sizes.persistentShare();
    if (level <= resource.target(policy)) {
      return new Hold(
          Cause.CACHE,
          "%s, but only %s%% with keys that %s may not evict"
              .formatted(finding, percent(level), shard.reading().evictionPolicy()));
    }
    String reason = resource.describe(shard.name(), level) + " with keys that do not expire";
    return spread(shard, level, sizes.persistent(shard.slots()), aboveTarget(reason));
  }

  private String aboveTarget(String finding) {
    return finding + ", above the target of " + percent(resource.target(policy)) + "%";
  }

  private Hold atMaximum(String finding) {
    return new Hold(
        Cause.AT_MAXIMUM, finding + ", but the policy's maximum is " + policy.maxShards());
  }

  /** Picks the fewest shards that reach the aim, or nearly what twice as many would reach. */
  private Decision spread(ShardUsage shard, double level, SlotShares shares, String reason) {
    int present = usage.shards().size();
    double best = largestPart(shard, shares, 2 * present);
    // A full shard refuses writes, so a smaller gain justifies a change for data than for load.
    if (level * (1 - best) < resource.target(policy) / (resource == Resource.LOAD ? 4 : 8)) {
      return new Hold(
          resource == Resource.LOAD ? Cause.UNEVEN_LOAD : Cause.UNEVEN_DATA,
          reason + ", but more shards would not help: " + concentration(shard, shares));
    }
    double expected = shard.gauge(resource).fillsSoon() ? 1 : level;
    double goal = Math.max(resource.aim(policy) / expected, best + (1 - best) / 10);
    int most = Math.min(policy.maxShards(), 2 * present);
    int count =
        IntStream.range(present + 1, most)
            .filter(each -> largestPart(shard, shares, each) <= goal)
            .findFirst()
            .orElse(most);
    // Even data lose the share 1 - present / count. Far less means that a slot stays in the way.
    boolean helps = 1 - largestPart(shard, shares, count) >= (1 - (double) present / count) / 8;
    return helps ? new Change(count, reason) : atMaximum(reason);
  }

  /** Returns the largest share of the shard's usage that one of that many shards would have. */
  private double largestPart(ShardUsage shard, SlotShares shares, int count) {
    int position = usage.shards().indexOf(shard);
    double staying = 1;
    double largest = 0;
    for (SlotPlan.Move move : usage.moves(count)) {
      if (move.from() == position) {
        double part = shares.sum(move.slots());
        staying -= part;
        largest = Math.max(largest, part);
      }
    }
    return Math.max(staying, largest);
  }

  private static String concentration(ShardUsage shard, SlotShares shares) {
    int slot = shares.largestSlot();
    if (shares.unassigned() > shares.share(slot)) {
      return percent(shares.unassigned())
          + "% of it is work without a key of that shard, such as scans or forwarding";
    }
    String content =
        shard.reading().databases().stream()
            .filter(database -> database != 0 && DatabaseSlots.of(database) == slot)
            .map(database -> ", which holds database " + database + ",")
            .findAny()
            .orElse("");
    return "slot %s%s accounts for %s%% of it"
        .formatted(slot, content, percent(shares.share(slot)));
  }
}
