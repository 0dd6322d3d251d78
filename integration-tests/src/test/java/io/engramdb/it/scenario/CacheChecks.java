package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** The steps that the scenarios with a full memory have in common. */
@NullMarked
final class CacheChecks {
  static final Duration HUNG = Duration.ofSeconds(55);

  static final ClusterOptions OPTIONS =
      ClusterOptions.plain()
          .withoutClusterMode()
          .with("--heap", "256m", "--set", "enable-debug-command=yes");

  private CacheChecks() {}

  /** Adds short strings, which leave garbage in the arena, until that INFO field has grown. */
  static void fillUntilGrowthOf(RespClient client, String field, long growth) throws IOException {
    long goal = NodeInfo.of(client).number(field) + growth;
    String script = "for i = 1, 500 do redis.call('SET', ARGV[1] .. i, ('x'):rep(4000)) end";
    for (int i = 0; NodeInfo.of(client).number(field) < goal; i++) {
      assertSucceeded(script, client.call("EVAL", script, "0", goal + ":" + i + ":"));
    }
  }

  static void assertSucceeded(String request, Reply reply) {
    assertFalse(reply.isError(), () -> request + ": " + reply);
    if (reply instanceof Reply.Many && !reply.isNil()) {
      reply.items().forEach(item -> assertSucceeded(request, item));
    }
  }

  /** Compares digests only after the replicas have caught up, because each reads all the data. */
  static void awaitAgreement(Cluster cluster) throws IOException {
    long committed = Collections.max(numbers(cluster, "raft_commit_index"));
    Await.until(
        "the digests agree",
        HUNG,
        () -> {
          cluster.assertAllAlive();
          if (Collections.min(numbers(cluster, "raft_applied_index")) < committed) {
            return false;
          }
          Set<Reply> digests = new HashSet<>();
          for (int port : cluster.dataPorts()) {
            try (RespClient client = cluster.connect(port, HUNG)) {
              digests.add(client.call("DEBUG", "DIGEST"));
            }
          }
          return digests.size() == 1 && digests.stream().noneMatch(Reply::isError);
        });
  }

  private static List<Long> numbers(Cluster cluster, String field) throws IOException {
    List<Long> numbers = new ArrayList<>();
    for (int port : cluster.dataPorts()) {
      try (RespClient client = cluster.connect(port, HUNG)) {
        numbers.add(NodeInfo.of(client).number(field));
      }
    }
    return numbers;
  }
}
