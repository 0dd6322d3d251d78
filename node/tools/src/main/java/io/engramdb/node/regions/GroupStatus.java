package io.engramdb.node.regions;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group as the clusters that were asked describe it.
 *
 * @param groupId empty if none of them is a member
 * @param problems sentences for the operator, such as about clusters that cannot be reached
 */
public record GroupStatus(String groupId, List<Member> regions, List<String> problems) {

  /**
   * One region.
   *
   * @param state joining, active, leaving or removing
   * @param details null if the region was not asked or has not answered
   */
  public record Member(
      String name,
      int id,
      String state,
      List<String> addresses,
      boolean tls,
      @Nullable Details details) {}

  /**
   * What a region reports about itself.
   *
   * @param stableAgeMs since the time up to which it has all writes of its peers; -1 if unknown
   */
  public record Details(
      int shards,
      long keys,
      int copiedSlots,
      long stableAgeMs,
      long journals,
      long staleKeys,
      List<Link> links) {}

  /**
   * How a peer's writes arrive, on the shard where they do so worst.
   *
   * @param lagMs -1 if unknown
   */
  public record Link(String from, String state, long lagMs, String reason) {}
}
