package io.engramdb.node.orchestration;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Computes how many more zones a shard can lose and still accept writes. */
public final class ZoneTolerance {

  /** A voting member. Members with an empty zone count as one zone. */
  public record Voter(String zone, boolean holdsData, boolean up) {}

  private ZoneTolerance() {}

  /** Returns the largest number of zones whose failure always leaves a quorum and a data node. */
  public static int of(List<Voter> voters) {
    List<Voter> up = voters.stream().filter(Voter::up).toList();
    long dataZones = up.stream().filter(Voter::holdsData).map(Voter::zone).distinct().count();
    List<Long> largestFirst =
        up.stream()
            .collect(Collectors.groupingBy(Voter::zone, Collectors.counting()))
            .values()
            .stream()
            .sorted(Comparator.reverseOrder())
            .toList();
    long remaining = up.size();
    int tolerated = 0;
    for (long votes : largestFirst) {
      remaining -= votes;
      if (remaining <= voters.size() / 2 || tolerated + 1L >= dataZones) {
        break;
      }
      tolerated++;
    }
    return tolerated;
  }
}
