package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import java.time.Duration;
import java.util.Optional;

/** Keeps the running operation in the catalog, where a remote {@code status} finds it. */
public final class OperationNotice {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private OperationNotice() {}

  /** Does nothing without a home primary, since the operation may be what brings it back. */
  public static void publish(ClusterAccess access, String text, Progress progress) {
    try {
      homePrimary(access)
          .ifPresent(
              primary -> access.call(primary, client -> client.recordOperation(text, TIMEOUT)));
    } catch (AdminException e) {
      progress.message("warning: remote status will not show this operation: " + e.getMessage());
    }
  }

  /** Returns false if the call should be repeated. */
  public static boolean clear(ClusterAccess access) {
    try {
      Optional<ObservedMember> home = homePrimary(access);
      home.ifPresent(
          primary -> access.call(primary, client -> client.recordOperation("", TIMEOUT)));
      return home.isPresent();
    } catch (AdminException e) {
      // A caller that is refused cannot have published a notice.
      return !e.isRetryable() && e.reason() != Reason.DEADLINE_EXCEEDED;
    }
  }

  private static Optional<ObservedMember> homePrimary(ClusterAccess access) {
    ObservedCluster cluster = access.observeDataNodes();
    String home = cluster.catalog().getHomeShard();
    return cluster.shards().stream()
        .filter(shard -> shard.id().equals(home) && shard.hasCatalog())
        .findFirst()
        .flatMap(ObservedShard::primary);
  }
}
