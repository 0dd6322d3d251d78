package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.exec;
import static io.engramdb.node.server.Pipelines.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Vector sets, label queries and indexes in transactions. Node 0 has the key b and database 2, and
 * node 1 has a and database 1.
 */
@NullMarked
@SharedFixture
@Tag("cluster")
class TypesAcrossShardsTest {
  private static TestCluster cluster;

  private final RespSocket client = cluster.endpoint(0);

  TypesAcrossShardsTest() throws IOException {
    check(client, "FLUSHALL", "+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 2, 128 << 20);
    cluster.startShards("0-8191", "8192-16383");
    cluster.awaitLatestVersion();
  }

  @AfterEach
  void disconnect() throws IOException {
    cluster.disconnectClients();
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  private void addVectors() throws IOException {
    check(
        client,
        "EVAL \"for i = 1, 900 do redis.call('VADD', 'a', 'VALUES', 3, i % 7, i % 11, i % 13, i)"
            + " end\" 1 a",
        "$-1|");
  }

  @Test
  void aVectorSetTravelsWithoutItsGraph() throws Exception {
    addVectors();
    String vector = client.ask("VEMB a 5");
    check(client, "RENAME a b; COPY b a; MOVE a 2; VCARD b", "+OK|:1|:1|:900|");
    assertEquals("*3|:1|+OK|:1|", exec(client, "VREM b 1; RENAME b a; COPY a b"));
    check(client, "VCARD b; SELECT 2; VEMB a 5", ":899|+OK|" + vector);
  }

  @Test
  void aVectorSetIsDumpedInATransactionThatChangesIt() throws Exception {
    addVectors();
    // Waits for the graph.
    client.ask("DUMP a");
    String copy =
        "redis.call('VREM', 'a', 1) redis.call('VADD', 'a', 'VALUES', 3, -9, 0, 0, 'new')"
            + " redis.call('RESTORE', 'b', 0, redis.call('DUMP', 'a'))";
    String nearest = "VSIM %s VALUES 3 -9 0 0 COUNT 1";
    checkContains(
        client, "EVAL \"" + copy + " redis.call('SETRANGE', 'c', 500000000, 1)\" 2 a b", "OOM");
    assertFalse(client.ask(nearest.formatted("a")).contains("new"));
    check(client, "EVAL \"" + copy + "\" 2 a b; VCARD b; VEMB b 1", "$-1|:900|$-1|");
    check(client, nearest.formatted("a") + "; " + nearest.formatted("b"), "*1|$3|new|".repeat(2));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aDatabaseOnOneShardIsCoveredInTransactionsAndScripts(int database) throws Exception {
    pipeline(client, "TS.ADD b 1 1 LABELS l v; SELECT " + database + "; TS.ADD a 5 2 LABELS l v");
    for (String query :
        List.of(
            "TS.QUERYINDEX l=v",
            "TS.MGET FILTER l=v",
            "TS.MRANGE - + FILTER l=v",
            "TS.MREVRANGE - + FILTER l=v",
            "KEYS *",
            "RANDOMKEY",
            "SCAN 0")) {
      String alone = client.ask(query);
      assertTrue(alone.contains("|a|") && !alone.contains("|b|"), alone);
      assertEquals("*1|" + alone, exec(client, query));
      assertEquals(
          "*2|+OK|" + alone, exec(cluster.endpoint(1), "SELECT " + database + "; " + query));
      check(client, "EVAL \"return redis.call(unpack(ARGV))\" 0 " + query, alone);
    }
    checkContains(
        cluster.direct(0),
        "CLIENT CAPA databases; SELECT " + database + "; TS.QUERYINDEX l=v",
        "*1|$1|a|");
    assertEquals(
        "*4|+OK|*2|$1|a|$1|c|+OK|:0|",
        exec(client, "TS.CREATE c LABELS l v; TS.QUERYINDEX l=v; FLUSHDB; DBSIZE"));
    checkContains(client, "SELECT 0; MULTI; INCR c; INCR a; TS.QUERYINDEX l=v; EXEC", "-CROSSSLOT");
  }

  @Test
  void anIndexFollowsWritesAcrossShards() throws Exception {
    check(client, "FT.CREATE colors SCHEMA color TAG", "+OK|");
    assertEquals("*2|:1|:1|", exec(client, "HSET a color red; HSET b color blue"));
    String search = "FT.SEARCH colors @color:{red} NOCONTENT";
    check(client, search, "*2|:1|$1|a|");
    check(client, "RENAME a b; " + search, "+OK|*2|:1|$1|b|");
    check(client, "DEL a b; " + search, ":1|*1|:0|");
  }
}
