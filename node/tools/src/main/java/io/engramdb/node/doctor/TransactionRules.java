package io.engramdb.node.doctor;

import io.engramdb.node.admin.v1.AwaitedShard;
import io.engramdb.node.orchestration.ObservedShard;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;

/** Whether transactions across shards wait for a shard for longer than its failover takes. */
final class TransactionRules {
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  private TransactionRules() {}

  /** Returns the worst finding. */
  static Finding waits(ObservedShard shard, Map<String, String> names) {
    return shard.primaryStatus().getAwaitedShardsList().stream()
        .filter(awaited -> awaited.getLongestWaitMs() > MAX_WAIT.toMillis())
        .map(awaited -> findingOf(awaited, names))
        .max(Comparator.comparing(Finding::status))
        .orElse(Finding.PASS);
  }

  private static Finding findingOf(AwaitedShard awaited, Map<String, String> names) {
    String name = names.getOrDefault(awaited.getShardId(), awaited.getShardId());
    int count = awaited.getPrepares() + awaited.getDecisions();
    String waited =
        String.format(
            Locale.ROOT,
            "%d %s waited up to %d s for %s",
            count,
            count == 1 ? "transaction has" : "transactions have",
            awaited.getLongestWaitMs() / 1000,
            name);
    String remedy =
        "Bring %1$s back. Only if it is destroyed, run engram transactions --settle %1$s."
            .formatted(name);
    return awaited.getPrepares() > 0
        ? Finding.fail(waited + ", and keys are locked meanwhile", remedy)
        : Finding.warn(waited, remedy);
  }
}
