package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.DataCapacity;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The plan for a goal as of one observation. Changes nothing. */
public final class Preview {

  /** Leaves room for writes during the operation and for errors of the estimate. */
  private static final int MAX_FILL_PERCENT = 90;

  private static final Duration SCAN_TIMEOUT = Duration.ofMinutes(10);

  private final List<ShardView> shards;
  private final List<Step> steps;

  public Preview(Goal goal, List<Provisioner.Shard> inventory, ObservedCluster cluster) {
    shards = new CatchUpTracker().views(inventory, cluster);
    steps =
        Planner.plan(goal, shards).stream().filter(step -> !(step instanceof Step.Wait)).toList();
  }

  public List<Step> steps() {
    return steps;
  }

  public static boolean fits(long usedBytes, long maxDataBytes) {
    return usedBytes <= DataVolume.percentOf(maxDataBytes, MAX_FILL_PERCENT);
  }

  /** Whether a member of that capacity can take over the data of this one. */
  public static boolean fits(MemberStatus member, DataCapacity capacity) {
    return DataVolume.of(member).fits(capacity, MAX_FILL_PERCENT);
  }

  /** Refuses a capacity that is too small for the present data of a shard. */
  public static void requireFit(String shard, MemberStatus primary, DataCapacity capacity) {
    requireFit(shard, DataVolume.of(primary), capacity);
  }

  private static void requireFit(String shard, DataVolume volume, DataCapacity capacity) {
    if (volume.fits(capacity, MAX_FILL_PERCENT)) {
      return;
    }
    boolean inTotal = !fits(volume.totalBytes(), capacity.totalBytes());
    throw new AdminException(
        Reason.FAILED_PRECONDITION,
        String.format(
                Locale.ROOT,
                "the data would not fit: %s would hold %d MB%s, more than %d%% of its limit of %d"
                    + " MB",
                shard,
                (inTotal ? volume.totalBytes() : volume.residentBytes()) >> 20,
                inTotal ? "" : " in memory",
                MAX_FILL_PERCENT,
                (inTotal ? capacity.totalBytes() : capacity.memoryBytes()) >> 20)
            + "; choose more shards or more memory"
            + (inTotal && capacity.flashBytes() > 0 ? " or flash" : ""));
  }

  /** As {@link #requireCapacity(DataCapacity, ClusterAccess)}, without a flash tier. */
  public void requireCapacity(long maxDataBytes, ClusterAccess access) {
    requireCapacity(DataCapacity.ofMemory(maxDataBytes), access);
  }

  /** Refuses a plan that overfills a shard by moving slots to it or by shrinking its heap. */
  public void requireCapacity(DataCapacity capacity, ClusterAccess access) {
    Map<String, DataVolume> volumes = new HashMap<>();
    Map<String, long[]> slotBytes = new HashMap<>();
    Set<String> affected = new TreeSet<>();
    shards.forEach(shard -> volumes.put(shard.name(), shard.volume()));
    for (Step step : steps) {
      if (step instanceof Step.MoveSlots move) {
        ShardView source = ShardView.named(shards, move.from());
        long[] sizes =
            slotBytes.computeIfAbsent(
                move.from(),
                _ -> access.slotBytes(source.observed().requirePrimary(), SCAN_TIMEOUT));
        long keyBytes =
            IntStream.range(0, sizes.length)
                .filter(move.slots()::contains)
                .mapToLong(slot -> sizes[slot])
                .sum();
        // Indexes and tables are in no slot's size, but move with the keys.
        double allKeyBytes = (double) Math.max(1, LongStream.of(sizes).sum());
        long bytes = Math.round(keyBytes * Math.max(1, source.volume().totalBytes() / allKeyBytes));
        volumes.merge(move.from(), source.volume().part(-bytes), DataVolume::plus);
        volumes.merge(move.to(), source.volume().part(bytes), DataVolume::plus);
        affected.add(move.to());
      } else if (step instanceof Step.ResizeShard resize) {
        affected.add(resize.shard());
      }
    }
    for (String name : affected) {
      long memoryBytes = Math.min(capacity.memoryBytes(), runningLimit(name));
      requireFit(
          name,
          volumes.getOrDefault(name, DataVolume.NONE),
          new DataCapacity(memoryBytes, capacity.flashBytes()));
    }
  }

  /** CONFIG SET may have lowered the limit of a shard that does not restart first. */
  private long runningLimit(String name) {
    return shards.stream()
        .filter(shard -> shard.name().equals(name) && !shard.hasOldSettings())
        .mapToLong(shard -> shard.observed().primaryStatus().getMaxMemoryBytes())
        .filter(limit -> limit > 0)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }
}
