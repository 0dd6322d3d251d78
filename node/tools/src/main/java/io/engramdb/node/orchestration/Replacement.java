package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.AdminRetry;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Replaces a lost member with one that was started with {@code log-join yes}. */
public final class Replacement {

  private Replacement() {}

  /**
   * Waits until the change is committed, and returns the successor's name.
   *
   * @param successor null if only one member of the same role asks to join
   */
  public static String run(
      ClusterAccess connection,
      String lost,
      @Nullable String successor,
      boolean force,
      Duration timeout) {
    ObservedCluster cluster = connection.observeDataNodes();
    List<ObservedShard> ready =
        cluster.shards().stream()
            .filter(shard -> !successors(shard, lost, successor).isEmpty())
            .toList();
    if (ready.isEmpty()) {
      throw cluster.shards().stream().allMatch(shard -> shard.member(lost).isEmpty())
          ? new AdminException(Reason.NOT_FOUND, "there is no member " + lost)
          : new AdminException(
              Reason.FAILED_PRECONDITION,
              "no matching successor of "
                  + lost
                  + " asks to join; start one with the same role, a new name and log-join yes");
    }
    List<String> names =
        ready.stream().flatMap(shard -> successors(shard, lost, successor).stream()).toList();
    if (names.size() > 1) {
      throw new AdminException(
          Reason.INVALID_ARGUMENT,
          "several successors match; select one: " + String.join(", ", names));
    }
    return AdminRetry.within(
        timeout,
        remaining -> {
          ObservedShard shard = connection.observeDataNodes().shard(ready.getFirst().id());
          connection.replaceMember(
              shard.requirePrimary(), lost, names.getFirst(), force, remaining);
          return names.getFirst();
        });
  }

  /** Returns the member that has replaced the lost one, or else those that could. */
  private static List<String> successors(
      ObservedShard shard, String lost, @Nullable String wanted) {
    List<MemberInfo> found =
        shard.members().stream()
            .map(ObservedMember::info)
            .filter(member -> member.getReplacedList().contains(lost))
            .toList();
    Optional<ObservedMember> old = shard.member(lost);
    if (found.isEmpty() && old.isPresent()) {
      MemberRole role = old.get().info().getRole();
      found = shard.joining().stream().filter(member -> member.getRole() == role).toList();
    }
    return found.stream()
        .map(MemberInfo::getName)
        .filter(name -> wanted == null || wanted.equals(name))
        .toList();
  }
}
