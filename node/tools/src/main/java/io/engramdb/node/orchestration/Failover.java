package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.Reason;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A planned change of a shard's primary. */
public final class Failover {

  /** The outcome; {@code changed} is false if the target was the primary already. */
  public record Result(String shard, String previous, String primary, boolean changed) {}

  private Failover() {}

  /**
   * Transfers leadership and waits until the new primary serves.
   *
   * @param selector a shard id or member name; needed only if several shards would match
   * @param target null for the replica that has applied the most
   */
  public static Result run(
      ClusterAccess connection,
      @Nullable String selector,
      @Nullable String target,
      Duration timeout) {
    ObservedCluster cluster = connection.observeDataNodes();
    ObservedShard shard =
        selector != null
            ? cluster.shard(selector)
            : cluster.only(
                each -> target == null || each.member(target).isPresent(), "member " + target);
    String previous = shard.requirePrimary().name();
    // Chosen once, so that a retry cannot transfer leadership back.
    String next = target == null ? bestReplica(shard) : eligible(shard, target);
    Result result = new Result(shard.id(), previous, next, !next.equals(previous));
    return Retry.within(
        timeout,
        // A busy target can miss a transfer or lose its election.
        Set.of(Reason.BUSY, Reason.OPERATION_FAILED),
        remaining -> {
          ObservedMember primary = connection.observeDataNodes().shard(shard.id()).requirePrimary();
          if (primary.name().equals(next)) {
            return result;
          }
          connection.failover(primary, next, remaining);
          throw new AdminException(Reason.BUSY, next + " is elected but does not serve yet");
        });
  }

  private static String bestReplica(ObservedShard shard) {
    return shard.members().stream()
        .filter(
            member ->
                member.up() && !member.primary() && member.info().getRole() == MemberRole.DATA)
        .max(Comparator.comparingLong(ObservedMember::appliedIndex))
        .orElseThrow(() -> new AdminException(Reason.FAILED_PRECONDITION, "no replica is up"))
        .name();
  }

  private static String eligible(ObservedShard shard, String target) {
    ObservedMember member =
        shard
            .member(target)
            .orElseThrow(
                () -> new AdminException(Reason.NOT_FOUND, "the shard has no member " + target));
    if (!member.up()) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION, target + " is not up: " + member.detail());
    }
    return target;
  }
}
