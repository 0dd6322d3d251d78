package io.engramdb.node.regions;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.replication.RetryPolicy;
import io.engramdb.snapshot.time.LogTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Compares the regions' digests in rounds. A slot agrees once they are equal. It differs only if
 * nothing has touched it in any region since the previous round, and every write from before that
 * has arrived everywhere.
 */
final class Verifier {
  private static final int ROUNDS = 4;

  /** A region that is away must not delay the answer by the whole limit. */
  private static final long ARRIVAL_SECONDS = 15;

  private final Clusters clusters;
  private final List<ClusterClient> members;

  Verifier(Clusters clusters) throws IOException {
    this.clusters = clusters;
    clusters.requireAllReached();
    members = clusters.members();
    for (ClusterClient cluster : clusters.reached()) {
      if (!cluster.isMember() || !cluster.group().hasJoined()) {
        throw new IOException(cluster + " is no active region");
      }
    }
    if (members.size() < 2) {
      throw new IOException("a comparison needs two or more regions");
    }
  }

  Verification run() throws IOException {
    SlotSet open = SlotSet.ALL;
    SlotSet differing = SlotSet.NONE;
    List<RegionDigests> previous = List.of();
    for (int round = 0; round < ROUNDS && !open.isEmpty(); round++) {
      boolean arrived = round > 0 && awaitArrival();
      clusters.report("Comparing " + open.size() + " slots");
      List<RegionDigests> current = digests(open);
      open = select(open, slot -> !RegionDigests.agree(current, slot));
      if (arrived) {
        List<RegionDigests> before = previous;
        SlotSet proven = select(open, slot -> RegionDigests.unchanged(before, current, slot));
        differing = differing.plus(proven);
        open = open.minus(proven);
      } else if (round > 0) {
        break;
      }
      previous = current;
    }
    return new Verification(
        members.stream().map(ClusterClient::toString).toList(),
        SlotSet.COUNT - open.size() - differing.size(),
        differing.toString(),
        open.toString());
  }

  private List<RegionDigests> digests(SlotSet slots) throws IOException {
    long horizonMs = LogTime.ms(Clusters.latestClockMs(members));
    List<RegionDigests> all = new ArrayList<>();
    members.forEach(member -> all.add(new RegionDigests(member, slots, horizonMs)));
    // The regions work at the same time, so that few writes fall between their exports.
    RetryPolicy pauses = new RetryPolicy(RegionDigests.MAX_DURATION);
    while (true) {
      boolean complete = true;
      for (RegionDigests region : all) {
        complete &= region.poll();
      }
      if (complete) {
        return all;
      }
      if (!pauses.pause()) {
        throw new IOException("the regions have not finished their digests");
      }
    }
  }

  /** Also waits for regions that are not compared: their writes may have reached only some. */
  private boolean awaitArrival() throws IOException {
    long timeMs = Clusters.latestClockMs(members);
    Set<Integer> origins =
        Clusters.regionsOf(members).stream().map(Region::id).collect(Collectors.toSet());
    RetryPolicy patience = new RetryPolicy(Clusters.atMost(clusters.limit(), ARRIVAL_SECONDS));
    for (ClusterClient member : members) {
      while (member.refresh().lowestMarkMs(origins) <= timeMs) {
        if (!patience.pause()) {
          member.state().problems().forEach(problem -> clusters.report(member + ": " + problem));
          return false;
        }
      }
    }
    return true;
  }

  private static SlotSet select(SlotSet slots, IntPredicate condition) {
    return SlotSet.of(
        IntStream.range(0, SlotSet.COUNT)
            .filter(slots::contains)
            .filter(condition)
            .mapToObj(slot -> new SlotSet.Range(slot, slot))
            .toList());
  }
}
