package io.engramdb.node.regions;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.membership.v1.JobResult;
import io.engramdb.node.region.membership.v1.ShardReport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/** The digests of one region's slots in one round. All its shards compute them at once. */
final class RegionDigests {
  /** A shard reports no progress, and reads all its data twice. */
  static final Duration MAX_DURATION = Duration.ofHours(6);

  private record Job(long id, SlotSet slots) {}

  private final ClusterClient region;
  private final long horizonMs;
  private final List<Job> jobs = new ArrayList<>();
  private final long[] digests = new long[SlotSet.COUNT];
  private final long[] versions = new long[SlotSet.COUNT];
  private final BitSet stale = new BitSet();

  RegionDigests(ClusterClient region, SlotSet slots, long horizonMs) {
    this.region = region;
    this.horizonMs = horizonMs;
    for (ShardReport shard : region.state().shards()) {
      request(SlotSet.parseOrNone(shard.getSlots()).common(slots));
    }
  }

  private void request(SlotSet slots) {
    if (!slots.isEmpty()) {
      jobs.add(new Job(ThreadLocalRandom.current().nextLong(), slots));
    }
  }

  /** Asks each shard that is still working; true once all have answered. */
  boolean poll() throws IOException {
    for (Job job : List.copyOf(jobs)) {
      JobResult result = region.digest(job.id(), job.slots(), horizonMs);
      if (result.getReady()) {
        SlotSet covered = SlotSet.parse(result.getSlots());
        store(covered, result);
        jobs.remove(job);
        // Those have moved to another shard.
        request(job.slots().minus(covered));
      }
    }
    return jobs.isEmpty();
  }

  private void store(SlotSet covered, JobResult result) {
    int[] slots = IntStream.range(0, SlotSet.COUNT).filter(covered::contains).toArray();
    for (int i = 0; i < slots.length; i++) {
      digests[slots[i]] = result.getDigests(i);
      versions[slots[i]] = result.getVersions(i);
      stale.set(slots[i], result.getStale());
    }
  }

  static boolean agree(List<RegionDigests> regions, int slot) {
    return regions.stream()
        .allMatch(each -> each.digests[slot] == regions.getFirst().digests[slot]);
  }

  /** Whether no region has touched the slot between two rounds, or has yet to. */
  static boolean unchanged(List<RegionDigests> before, List<RegionDigests> after, int slot) {
    return IntStream.range(0, after.size())
        .allMatch(
            i ->
                before.get(i).versions[slot] == after.get(i).versions[slot]
                    && !after.get(i).stale.get(slot));
  }
}
