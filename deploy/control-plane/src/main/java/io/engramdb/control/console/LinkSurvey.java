package io.engramdb.control.console;

import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.RegionLink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The links over which a cluster receives the writes of other regions. Each primary has its own, so
 * every figure is that of the worst shard.
 *
 * @param silentShards those whose primary has not answered, and which the figures do not cover
 */
@NullMarked
record LinkSurvey(List<Link> links, List<String> silentShards) {
  private static final String UP = "up";

  /**
   * The link from one region.
   *
   * @param clockSkewSeconds that region's clock minus this one's
   */
  record Link(
      String region, String state, String reason, double lagSeconds, double clockSkewSeconds) {
    private Link worse(Link other) {
      Link broken = state.equals(UP) ? other : this;
      return new Link(
          region,
          broken.state,
          broken.reason,
          Math.max(lagSeconds, other.lagSeconds),
          Math.abs(clockSkewSeconds) < Math.abs(other.clockSkewSeconds)
              ? other.clockSkewSeconds
              : clockSkewSeconds);
    }
  }

  /** What the primary of one shard reports. */
  record Primary(String shard, List<RegionLink> links) {}

  static LinkSurvey read(ClusterNodes nodes) {
    return of(nodes.shards(), nodes.survey(LinkSurvey::probe).results());
  }

  /** Asks the node for its role, which may have changed since the last observation. */
  private static List<Primary> probe(NodeConnection connection) throws IOException {
    MemberStatus status = connection.status();
    return status.getState().equals("leading")
        ? List.of(new Primary(connection.node().shard(), status.getRegion().getLinksList()))
        : List.of();
  }

  static LinkSurvey of(Set<String> shards, List<Primary> primaries) {
    Map<String, Link> links = new TreeMap<>();
    List<String> silent = new ArrayList<>(shards);
    for (Primary primary : primaries) {
      silent.remove(primary.shard());
      primary.links().forEach(each -> links.merge(each.getPeer(), link(each), Link::worse));
    }
    return new LinkSurvey(List.copyOf(links.values()), silent);
  }

  private static Link link(RegionLink link) {
    return new Link(
        link.getPeer(),
        link.getState(),
        link.getReason(),
        link.getLagMs() / 1e3,
        link.getClockSkewMs() / 1e3);
  }
}
