package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.time.Duration;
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

  static void awaitAgreement(Cluster cluster) {
    new Digests(cluster, HUNG).awaitEqual(HUNG);
  }
}
