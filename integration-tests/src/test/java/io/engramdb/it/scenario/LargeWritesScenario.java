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
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Full nodes take values that need more memory than their data leave. */
@NullMarked
@Tag("long")
class LargeWritesScenario {
  private static final int MB = 1_000_000;

  /** A large write causes a full collection on all nodes, which can outlast the default timeout. */
  private static final ClusterOptions PATIENT_CACHE =
      OPTIONS.with("--election-timeout-ms", "2000", "--set", "maxmemory-policy=allkeys-lru");

  @Test
  void replicasApplyTheLargestValuesThatACacheEvictsFor() throws IOException {
    try (Cluster cluster = Cluster.start(PATIENT_CACHE);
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
  void replicasApplyTheBatchesThatACacheEvictsFor() throws IOException {
    try (Cluster cluster = Cluster.start(PATIENT_CACHE);
        RespClient client = cluster.connect(cluster.awaitPrimary(), HUNG)) {
      writeBatches(client, "evicted_keys");
      CacheChecks.awaitAgreement(cluster);
    }
  }

  @Test
  @Tag("flash")
  void replicasSpillForLargeBatches() throws IOException {
    try (Cluster cluster = Cluster.start(PATIENT_CACHE.with("--flash-size", "1g"));
        RespClient client = cluster.connect(cluster.awaitPrimary(), HUNG)) {
      writeBatches(client, "flash_writes");
      assertEquals(0, NodeInfo.of(client).number("evicted_keys"));
      CacheChecks.awaitAgreement(cluster);
    }
  }

  /** Writes pages of 10 KB in each kind of batch, after filling memory until that field grows. */
  private static void writeBatches(RespClient client, String field) throws IOException {
    String script = "for i = 1, ARGV[1] do redis.call('SET', 'eval:' .. i, ('x'):rep(10000)) end";
    String page = "x".repeat(10_000);
    for (String pages : List.of("2000", "6000")) {
      CacheChecks.fillUntilGrowthOf(client, field, 8000);
      CacheChecks.assertSucceeded(pages, client.call("EVAL", script, "0", pages));
    }
    CacheChecks.fillUntilGrowthOf(client, field, 8000);
    List<String> mset = new ArrayList<>(List.of("MSET"));
    client.call("MULTI").orFail();
    for (int i = 0; i < 4000; i++) {
      assertEquals("QUEUED", client.call("SET", "multi:" + i, page).text());
      mset.addAll(List.of("mset:" + i, page));
    }
    CacheChecks.assertSucceeded("EXEC", client.call("EXEC"));
    CacheChecks.fillUntilGrowthOf(client, field, 8000);
    client.call(mset.toArray(String[]::new)).orFail();
  }

  private static void writeAndRead(RespClient client, int length) throws IOException {
    for (String key : new String[] {"a", "b", "c"}) {
      String value = key.repeat(length);
      client.call("SET", key, value).orFail();
      assertTrue(value.equals(client.call("GET", key).text()));
    }
  }
}
