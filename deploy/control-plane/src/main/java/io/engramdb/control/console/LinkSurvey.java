package io.engramdb.control.console;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The links over which a cluster receives the writes of other regions. Each primary has its own, so
 * every figure is that of the worst shard.
 *
 * @param silentShards those whose primary has not answered, and which the figures do not cover
 */
@NullMarked
record LinkSurvey(List<Link> links, List<String> silentShards) {
  private static final Pattern PEER_NAME = Pattern.compile("(regions_peer_\\d+_)name");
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
  record Primary(String shard, Map<String, String> info) {}

  static LinkSurvey read(ClusterNodes nodes) {
    return of(nodes.shards(), nodes.survey(LinkSurvey::probe).results());
  }

  /** Asks the node for its role, which may have changed since the last observation. */
  private static List<Primary> probe(NodeConnection connection) throws IOException {
    Map<String, String> info = connection.info("raft regions");
    return "leading".equals(info.get("raft_state"))
        ? List.of(new Primary(connection.node().shard(), info))
        : List.of();
  }

  static LinkSurvey of(Set<String> shards, List<Primary> primaries) {
    Map<String, Link> links = new TreeMap<>();
    List<String> silent = new ArrayList<>(shards);
    for (Primary primary : primaries) {
      silent.remove(primary.shard());
      for (String field : primary.info().keySet()) {
        Matcher peer = PEER_NAME.matcher(field);
        if (peer.matches()) {
          Link link = link(primary.info(), peer.group(1));
          links.merge(link.region(), link, Link::worse);
        }
      }
    }
    return new LinkSurvey(List.copyOf(links.values()), silent);
  }

  private static Link link(Map<String, String> info, String prefix) {
    return new Link(
        info.getOrDefault(prefix + "name", ""),
        info.getOrDefault(prefix + "state", ""),
        info.getOrDefault(prefix + "reason", ""),
        Double.parseDouble(info.getOrDefault(prefix + "lag_seconds", "0")),
        Double.parseDouble(info.getOrDefault(prefix + "clock_skew_seconds", "0")));
  }
}
