package io.engramdb.node.orchestration;

import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.orchestration.Provisioner.Condition;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The feature version of a cluster, as its members report it.
 *
 * @param version the lowest that is in force on a shard; null if no member serves
 * @param newest the highest that a member which replays the log supports
 * @param heldBy while the two differ, those members that are down or run an older build
 */
@NullMarked
public record FeatureProgress(@Nullable Long version, long newest, List<String> heldBy) {

  public static FeatureProgress of(ObservedCluster cluster) {
    Long version =
        cluster.shards().stream()
            .flatMap(
                shard ->
                    replayers(shard)
                        .filter(member -> member.up() && member.status() != null)
                        .map(member -> member.answer().getCatalog().getFeatureVersion())
                        .max(Long::compare)
                        .stream())
            .map(number -> Math.max(0, number))
            .min(Long::compare)
            .orElse(null);
    List<ObservedMember> members =
        cluster.shards().stream().flatMap(FeatureProgress::replayers).toList();
    long newest = members.stream().mapToLong(FeatureProgress::supported).max().orElse(0);
    if (version == null || version >= newest) {
      return new FeatureProgress(version, newest, List.of());
    }
    return new FeatureProgress(
        version,
        newest,
        members.stream()
            .filter(member -> supported(member) < newest)
            .map(ObservedMember::name)
            .toList());
  }

  /** Returns whether the version is about to rise. */
  public boolean isRising() {
    return version != null && version < newest && heldBy.isEmpty();
  }

  /**
   * Returns why a plan must wait. Slots move only between shards of one version. An upgrade also
   * waits for a rise, unless a member that is stopped or stays on its build prevents it.
   */
  static Stream<String> obstacles(Goal goal, List<ShardView> shards) {
    long highest = shards.stream().mapToLong(FeatureProgress::inForce).max().orElse(0);
    long reachable = shards.stream().flatMapToLong(FeatureProgress::limits).min().orElse(0);
    long wanted = goal.upgrade() ? Math.max(highest, reachable) : highest;
    return shards.stream()
        .filter(shard -> !shard.observed().hasCatalog() || inForce(shard) < wanted)
        .map(
            shard ->
                shard.name()
                    + " lacks the current feature version (INFO catalog names what holds it back)");
  }

  /** A member that runs but has not answered yet sets no limit, so that the plan waits for it. */
  private static LongStream limits(ShardView shard) {
    boolean stopped =
        shard.members().stream()
            .filter(member -> member.position().role() != MemberRole.LOG_VOTER)
            .anyMatch(member -> member.is(Condition.STOPPED));
    return stopped
        ? LongStream.of(0)
        : replayers(shard.observed())
            .mapToLong(FeatureProgress::supported)
            .filter(version -> version > 0);
  }

  private static long inForce(ShardView shard) {
    return shard.observed().primaryStatus().getCatalog().getFeatureVersion();
  }

  private static Stream<ObservedMember> replayers(ObservedShard shard) {
    return shard.members().stream()
        .filter(member -> member.info().getRole() != MemberRole.LOG_VOTER);
  }

  private static long supported(ObservedMember member) {
    return member.answer().getSupportedFeatureVersion();
  }
}
