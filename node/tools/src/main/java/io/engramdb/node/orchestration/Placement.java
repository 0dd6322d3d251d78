package io.engramdb.node.orchestration;

import io.engramdb.node.admin.v1.MemberRole;
import java.util.List;
import java.util.stream.IntStream;

/** Decides the roles and zones of a shard's voters. */
public final class Placement {

  /** The place of one member. */
  public record Position(MemberRole role, String zone) {}

  private static final int MIN_VOTERS = 3;

  private Placement() {}

  /**
   * Returns the data nodes and then the log voters, in the zones in turn. Log voters fill up to an
   * odd number of at least three: an even number tolerates no more failures than the one below.
   */
  public static List<Position> of(int replicas, boolean singleNode, List<String> zones) {
    int voters = singleNode && replicas == 0 ? 1 : Math.max(MIN_VOTERS, (replicas + 1) | 1);
    return IntStream.range(0, voters)
        .mapToObj(
            i ->
                new Position(
                    i <= replicas ? MemberRole.DATA : MemberRole.LOG_VOTER,
                    zones.get(i % zones.size())))
        .toList();
  }
}
