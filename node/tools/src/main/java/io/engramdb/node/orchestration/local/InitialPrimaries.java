package io.engramdb.node.orchestration.local;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.replication.Replies;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.spreading.Placement;
import io.engramdb.node.spreading.Site;
import io.engramdb.node.spreading.SpreadingPlan;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Spreads the primaries of a new cluster before its first clients arrive. Members with {@code
 * primary-spreading} do that themselves, and are only awaited.
 */
record InitialPrimaries(LocalAccess access, ClusterFile cluster) {

  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration TIMEOUT = Duration.ofMillis(1500);

  /** Returns whether the primaries were even, and known to all nodes, in time. */
  boolean spread() {
    return Poll.until(
        LIMIT,
        () -> {
          try {
            return advance();
          } catch (AdminException electionInProgress) {
            return false;
          }
        });
  }

  private boolean advance() {
    List<Placement> placements = access.observe().shards().stream().map(this::placement).toList();
    Map<String, Site> moves = SpreadingPlan.moves(placements);
    for (Placement each : placements) {
      Site target = moves.get(each.shard());
      if (target != null && !membersSpread()) {
        // Over RESP, because the admin API would make every primary load gRPC.
        new RespAdmin(address(member(each.primary()))).failover(member(target));
      }
    }
    return moves.isEmpty() && allNodesKnow(placements);
  }

  private boolean membersSpread() {
    String configured = cluster.settings().directives().get("primary-spreading");
    return configured == null
        ? cluster.settings().shardsPerNode() > 1
        : configured.equalsIgnoreCase("yes");
  }

  private Placement placement(ObservedShard shard) {
    List<Site> candidates =
        shard.members().stream()
            .map(each -> cluster.requireMember(each.name()))
            .filter(ClusterMember::holdsData)
            .map(InitialPrimaries::site)
            .toList();
    Site primary = site(cluster.requireMember(shard.requirePrimary().name()));
    return new Placement(shard.id(), 0, primary, candidates, false);
  }

  private boolean allNodesKnow(List<Placement> placements) {
    List<String> primaries =
        placements.stream().map(each -> member(each.primary()).nodeId()).toList();
    for (ClusterMember member : cluster.members()) {
      if (member.holdsData() && !primariesKnownTo(member).containsAll(primaries)) {
        return false;
      }
    }
    return true;
  }

  private List<String> primariesKnownTo(ClusterMember member) {
    try (MemberClient client = new MemberClient(address(member), TIMEOUT)) {
      return Replies.text(client.call("CLUSTER", "NODES"))
          .lines()
          .map(line -> line.split(" ", 4))
          .filter(fields -> fields.length == 4 && fields[2].endsWith("master"))
          .map(fields -> fields[0])
          .toList();
    }
  }

  private static Site site(ClusterMember member) {
    return new Site(member.name(), member.process(), member.zone());
  }

  private ClusterMember member(Site site) {
    return cluster.requireMember(site.member());
  }

  private ServerAddress address(ClusterMember member) {
    return access.files().address(member, cluster.settings());
  }
}
