package io.engramdb.node.orchestration;

import io.engramdb.node.admin.AdminException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.NullMarked;

/**
 * Holds new transactions across shards while it is open, and at most for {@link #LIMIT}. Those that
 * are prepared end meanwhile. A failover ends it too, so the caller must check its result.
 */
@NullMarked
public final class TransactionPause implements AutoCloseable {
  static final Duration LIMIT = Duration.ofSeconds(4);

  private final ClusterAccess access;
  private final List<ObservedMember> primaries;

  TransactionPause(ClusterAccess access, ObservedCluster cluster) {
    this.access = access;
    primaries = cluster.shards().stream().flatMap(shard -> shard.primary().stream()).toList();
    // The first call to a member may take seconds, which the others must not spend paused.
    send(Duration.ZERO);
    send(LIMIT);
  }

  static boolean isNeeded(ObservedCluster cluster) {
    return cluster.shards().size() > 1
        && cluster.shards().stream()
            .flatMap(shard -> shard.members().stream())
            .anyMatch(member -> member.answer().getHasCommittedTransactions());
  }

  /** Returns whether all prepares and decisions have ended within the limit. */
  public static boolean awaitOpenOnes(ClusterAccess access, Duration limit) {
    return Poll.until(
        limit,
        () ->
            access.observeDataNodes().shards().stream()
                .noneMatch(ObservedShard::hasOpenTransactions));
  }

  private void send(Duration duration) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      primaries.forEach(primary -> threads.execute(() -> send(primary, duration)));
    }
  }

  private void send(ObservedMember primary, Duration duration) {
    try {
      access.call(primary, client -> client.pauseTransactions(duration));
    } catch (AdminException away) {
      // The caller checks the result, and a pause ends by itself.
    }
  }

  @Override
  public void close() {
    send(Duration.ZERO);
  }
}
