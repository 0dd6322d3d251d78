package io.engramdb.node.orchestration;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.engramdb.node.base.ShardNames;
import io.engramdb.node.base.SlotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How a cluster is: the answer of {@code engram status}.
 *
 * @param state ok: every member is up and each shard has a primary; degraded: each has one, a
 *     member is missing; down: a shard has none
 */
public record ClusterReport(String state, List<Shard> shards) {
  public static final String OK = "ok";
  public static final String DEGRADED = "degraded";
  public static final String DOWN = "down";

  /** One shard. Its id and name are empty if no member knows the owner of these slots. */
  public record Shard(String id, String name, String slots, long term, List<MemberReport> nodes) {

    @JsonIgnore
    public Optional<MemberReport> primary() {
      return nodes.stream().filter(MemberReport::isPrimary).findFirst();
    }

    private String state() {
      boolean all = nodes.stream().allMatch(MemberReport::isUp);
      return primary().isEmpty() ? DOWN : all ? OK : DEGRADED;
    }
  }

  /** Draws the conclusion from what the members of the only shard said. */
  public static ClusterReport of(String shardId, List<MemberReport> answers) {
    return of(List.of(shard(shardId, ShardNames.of(1), SlotSet.ALL.toString(), answers)));
  }

  /** What the shards are together: as bad as the worst of them. */
  public static ClusterReport of(List<Shard> shards) {
    List<String> states = shards.stream().map(Shard::state).toList();
    String worst = states.contains(DOWN) ? DOWN : states.contains(DEGRADED) ? DEGRADED : OK;
    return new ClusterReport(worst, List.copyOf(shards));
  }

  /** A shard by what its members said. */
  public static Shard shard(String id, String name, String slots, List<MemberReport> answers) {
    long primaryTerm = -1;
    long term = -1;
    for (MemberReport answer : answers) {
      term = Math.max(term, answer.term());
      if (answer.isPrimary()) {
        primaryTerm = Math.max(primaryTerm, answer.term());
      }
    }
    List<MemberReport> nodes = new ArrayList<>();
    boolean primary = false;
    for (MemberReport answer : answers) {
      boolean real = answer.isPrimary() && !primary && answer.term() == primaryTerm;
      primary |= real;
      nodes.add(answer.isPrimary() && !real ? answer.asReplica() : answer);
    }
    return new Shard(id, name, slots, term, nodes);
  }

  /** One shard alone. */
  public ClusterReport only(int shard) {
    return of(List.of(shards.get(shard)));
  }

  @JsonIgnore
  public List<MemberReport> members() {
    return shards.stream().flatMap(shard -> shard.nodes().stream()).toList();
  }

  /** The primary of the only shard. */
  @JsonIgnore
  public Optional<MemberReport> primary() {
    return shards.getFirst().primary();
  }

  /** Whether a primary serves and everybody is up who votes. */
  @JsonIgnore
  public boolean isServed() {
    return !state.equals(DOWN)
        && members().stream()
            .filter(each -> !each.role().equals(MemberReport.SNAPSHOTTER))
            .allMatch(MemberReport::isUp);
  }

  public static ClusterReport of(ObservedCluster cluster) {
    Map<String, String> names = cluster.names();
    List<Shard> shards = new ArrayList<>();
    for (ObservedShard shard : cluster.shards()) {
      shards.add(
          shard(
              shard.id(),
              names.getOrDefault(shard.id(), ""),
              shard.slots().toString(),
              shard.members().stream().map(MemberReport::of).toList()));
    }
    if (!cluster.unknownSlots().isEmpty()) {
      shards.add(shard("", "", cluster.unknownSlots().toString(), List.of()));
    }
    return of(shards);
  }
}
