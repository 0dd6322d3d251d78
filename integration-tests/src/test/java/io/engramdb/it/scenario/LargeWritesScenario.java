package io.engramdb.it.scenario;

import static io.engramdb.it.scenario.CacheChecks.HUNG;
import static io.engramdb.it.scenario.CacheChecks.OPTIONS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.RespClient;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Full nodes take values that need more memory than their data leave. */
@NullMarked
@Tag("long")
class LargeWritesScenario {
  private static final int MB = 1_000_000;

  @Test
  void replicasApplyTheLargestValuesThatACacheEvictsFor() throws IOException {
    // Each value causes a full collection on all nodes at once, which can outlast the default.
    ClusterOptions options =
        OPTIONS.with("--election-timeout-ms", "2000", "--set", "maxmemory-policy=allkeys-lru");
    try (Cluster cluster = Cluster.start(options);
        RespClient client = cluster.connect(cluster.awaitPrimary(), HUNG)) {
      CacheChecks.fillUntilGrowthOf(client, "evicted_keys", 8000);
      writeAndRead(client, 42 * MB);
      CacheChecks.awaitAgreement(cluster);
    }
  }

  @Test
  @Tag("flash")
  void aFlashTierSpillsInsteadOfEvicting() throws IOException {
    try (Cluster cluster =
            Cluster.start(
                OPTIONS.with("--flash-size", "1g", "--set", "maxmemory-policy=allkeys-lru"));
        RespClient client = cluster.connect(cluster.awaitPrimary(), HUNG)) {
      CacheChecks.fillUntilGrowthOf(client, "flash_writes", 8000);
      writeAndRead(client, 16 * MB);
      assertEquals(0, NodeInfo.of(client).number("evicted_keys"));
      CacheChecks.awaitAgreement(cluster);
    }
  }

  @Test
  void aCacheEvictsForATransactionAtItsEndpoint() throws IOException {
    int port = FreePorts.consecutive(1);
    ClusterOptions options =
        OPTIONS
            .withReplicas(0)
            .with("--single-node", "--endpoint-port", "" + port)
            .with("--set", "maxmemory-policy=allkeys-lru");
    try (Cluster cluster = Cluster.start(options);
        RespClient direct = cluster.connect(cluster.awaitPrimary(), HUNG);
        RespClient client = cluster.connect(port, HUNG)) {
      CacheChecks.fillUntilGrowthOf(direct, "evicted_keys", 6000);
      client.call("MULTI").orFail();
      assertEquals("QUEUED", client.call("SET", "a", "v".repeat(12 * MB)).text());
      assertEquals("*[+OK]", client.call("EXEC").toString());
    }
  }

  @Test
  void aScriptThatRanOutOfMemorySucceedsFromThenOn() throws IOException {
    String script = "for i = 1, 4000 do redis.call('SET', ARGV[1] .. i, ('x'):rep(4000)) end";
    ClusterOptions options =
        OPTIONS.withReplicas(0).with("--single-node", "--set", "maxmemory-policy=allkeys-lru");
    try (Cluster cluster = Cluster.start(options);
        RespClient client = cluster.connect(cluster.awaitPrimary(), HUNG)) {
      int failures = 0;
      for (int i = 0; i < 14; i++) {
        failures += client.call("EVAL", script, "0", i + ":").isError() ? 1 : 0;
      }
      assertTrue(failures <= 1, failures + " calls failed");
      assertTrue(NodeInfo.of(client).number("evicted_keys") > 0);
    }
  }

  private static void writeAndRead(RespClient client, int length) throws IOException {
    for (String key : new String[] {"a", "b", "c"}) {
      String value = key.repeat(length);
      client.call("SET", key, value).orFail();
      assertTrue(value.equals(client.call("GET", key).text()));
    }
  }
}
