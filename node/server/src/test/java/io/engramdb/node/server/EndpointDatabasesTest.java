package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.countDuring;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.net.Eventually;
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

/**
 * Further databases on three shards. Node 0 has the key b and the databases 2, 4, 8, 10 and 12.
 * Node 1 has the key c and the databases 1, 5, 6, 9 and 14. The nodes 2 to 4 have the rest, with
 * the key a. A test that moves a database is the only one to use it.
 */
@NullMarked
@SharedFixture
@Tag("long")
class EndpointDatabasesTest {
  private static final List<Integer> REPLICATED = List.of(2, 3, 4);

  private static TestCluster cluster;

  private final RespSocket client = cluster.endpoint(0);
  private final RespSocket other = cluster.endpoint(1);

  EndpointDatabasesTest() throws IOException {
    check(other, "FLUSHALL", "+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 5);
    cluster.start(0, List.of(0), "cluster-enabled yes", "cluster-slots 0-5460");
    cluster.start(1, List.of(1), "cluster-enabled yes", "cluster-slots 5461-10922");
    for (int node : REPLICATED) {
      startReplicated(node);
    }
    cluster.awaitLatestVersion();
    for (int node = 0; node < 5; node++) {
      cluster.await(node, "CLUSTER INFO", "cluster_state:ok");
    }
  }

  private static void startReplicated(int node) throws Exception {
    cluster.start(node, REPLICATED, "cluster-enabled yes", "cluster-slots 10923-16383");
  }

  private static int replicatedPrimary() {
    return cluster.nodes().indexOf(TestCluster.awaitPrimary(cluster.nodes().subList(2, 5)));
  }

  @AfterEach
  void disconnect() throws IOException {
    cluster.disconnectClients();
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @Test
  void aDatabaseBehavesLikeOneServer() throws Exception {
    check(other, "MSET a 0 b 0 c 0", "+OK|");
    for (int database : List.of(1, 2, 3)) {
      check(client, "SELECT " + database + "; MSETNX a 1 b 2; RENAME a c", "+OK|:1|+OK|");
      check(client, "GET b; MGET a b c; DBSIZE; KEYS c", "$1|2|*3|$-1|$1|2|$1|1|:2|*1|$1|c|");
      check(client, "RPUSH l b c; SORT l BY * GET *", ":2|*2|$1|1|$1|2|");
      check(client, "DEL b c; RANDOMKEY; SCAN 0", ":2|$1|l|*2|$1|0|*1|$1|l|");
      check(
          client,
          "WATCH a b; MULTI; FLUSHDB; MSET a 1 b 2; SPUBLISH c m; DBSIZE; EXEC",
          "+OK|+OK|" + "+QUEUED|".repeat(4) + "*4|+OK|+OK|:0|:2|");
      check(
          client,
          "EVAL \"#!lua flags=no-cluster\\nredis.call('SET', 'c', 3)"
              + " return redis.call('INCR', 'a') + #redis.call('KEYS', '*')\" 0",
          ":5|");
    }
    check(client, "FLUSHDB; DBSIZE; SELECT 0; MGET a b c", "+OK|:0|+OK|*3|$1|0|$1|0|$1|0|");
    String counts = ":keys=3,expires=0,avg_ttl=0";
    checkContains(
        client, "INFO keyspace", "db0" + counts + "\r\ndb1" + counts + "\r\ndb2" + counts + "|");
    checkContains(cluster.direct(1), "CLUSTER SLOT-STATS SLOTSRANGE 8192 8192", "key-count|:3|");
    check(client, "SELECT 1; FLUSHALL; SELECT 2; DBSIZE", "+OK|+OK|+OK|:0|");
  }

  @Test
  void aRequestMayCombineAnyDatabases() throws Exception {
    check(
        client,
        "MULTI; SELECT 1; SET a 1; SELECT 5; SET a 5; SELECT 0; SET c 0; SELECT 1; EXEC; GET a",
        "+OK|" + "+QUEUED|".repeat(7) + "*7|" + "+OK|".repeat(7) + "$1|1|");
    check(
        client,
        "MULTI; INCR a; SELECT 2; SET a 2; SELECT 0; SET a 0; SELECT 1; EXEC; DECR a",
        "+OK|" + "+QUEUED|".repeat(6) + "*6|:2|" + "+OK|".repeat(5) + ":1|");
    check(client, "EVAL \"redis.call('SELECT', 5) return redis.call('GET', 'a')\" 0", "$1|5|");
    check(client, "EVAL \"redis.call('SELECT', 2) return redis.call('GET', 'a')\" 0", "$1|2|");
    check(client, "EVAL \"redis.call('SELECT', 0) return redis.call('GET', 'a')\" 0", "$1|0|");
    checkContains(client, "EVAL \"redis.call('SELECT', 0) redis.call('FLUSHDB')\" 0", "-CROSSSLOT");
    check(client, "MOVE a 2; COPY a a DB 3", ":0|:1|");
    check(other, "SELECT 3; MOVE a 4; EXISTS a; SELECT 4; GET a", "+OK|:1|:0|+OK|$1|1|");
    check(client, "COPY a b DB 5; MOVE a 6; SELECT 6; GET a", ":1|:1|+OK|$1|1|");
    check(client, "SWAPDB 1 5", "-ERR SWAPDB is not allowed in cluster mode|");
  }

  @Test
  void aClusterPortServesThemOnlyToAClientThatKnowsTheirSlots() throws Exception {
    RespSocket direct = cluster.direct(0);
    check(direct, "SELECT 2", "-ERR SELECT is not allowed in cluster mode|");
    check(direct, "CLIENT CAPA databases; SELECT 2; SET a 1; SELECT 1", "+OK|".repeat(4));
    check(direct, "DBSIZE", "-MOVED 8192 127.0.0.1:" + cluster.node(1).port + "|");
  }

  @Test
  void aDatabaseMovesWithItsSlotAndItsClients() throws Exception {
    check(client, "SELECT 9; MSET a 1 b 2; SET c 3 EX 1000", "+OK|+OK|+OK|");
    check(other, "SELECT 1; SET a stays", "+OK|+OK|");
    RespSocket blocked = block(9, 1);
    RespSocket watching = cluster.endpoint(0);
    check(watching, "SELECT 9; WATCH a", "+OK|+OK|");
    RespSocket caching = cluster.endpoint(0);
    caching.ask("HELLO 3");
    check(caching, "SELECT 9; CLIENT TRACKING ON; GET b", "+OK|+OK|$1|2|");
    RespSocket events = cluster.endpoint(0);
    events.ask("SUBSCRIBE __keyevent@9__:set");

    int count = countDuring(client, "n", () -> cluster.moveDatabase(9, 0));
    assertEquals(">2|$10|invalidate|*1|$1|b|", caching.reply());
    check(watching, "MULTI; GET a; EXEC", "+OK|+QUEUED|*-1|");
    check(client, "INCR n; DBSIZE; PERSIST c", ":" + (count + 1) + "|:4|:1|");
    check(client, "SET moved 1; RPUSH jobs job", "+OK|:1|");
    assertEquals("*2|$4|jobs|$3|job|", blocked.reply());
    assertEquals("*3|$7|message|$18|__keyevent@9__:set|$5|moved|", events.reply());
    Eventually.holds(
        "the source deletes its copy",
        () -> cluster.node(1).onShard(shard -> shard.keyspaces().keyCount()) == 1);
    check(other, "GET a", "$5|stays|");
  }

  @Test
  void flushingADatabaseDoesNotFailAMove() throws Exception {
    RespSocket target = cluster.direct(1);
    String id = SlotImports.beginMove(target, DatabaseSlots.of(10));
    int round = 0;
    do {
      round++;
      // The database that moves, one of the source, and one of the target.
      for (int database : List.of(10, 2, 1)) {
        check(client, "SELECT " + database + "; FLUSHDB; SET " + round + " v", "+OK|".repeat(3));
      }
    } while (target.ask("CLUSTER MIGRATION STATUS ID " + id).contains("|copying|"));
    SlotImports.awaitCompletion(target, id);
    check(client, "SELECT 10; DBSIZE; EXISTS " + round, "+OK|:1|:1|");
  }

  @Test
  void aDatabaseSurvivesFailovers() throws Exception {
    check(client, "SELECT 7; MSET a 1 b 2", "+OK|+OK|");
    int first = replicatedPrimary();
    RespSocket blocked = block(7, first);
    int second = first == 2 ? 3 : 2;
    cluster.node(first).await("FAILOVER TO 127.0.0.1 " + cluster.node(second).port, "+OK");
    cluster.await(second, "INFO raft", "raft_state:leading");
    check(client, "RPUSH jobs job", ":1|");
    assertEquals("*2|$4|jobs|$3|job|", blocked.reply());

    cluster.stop(second);
    replicatedPrimary();
    check(client, "MGET a b; DBSIZE", "*2|$1|1|$1|2|:2|");
    startReplicated(second);
    cluster.await(second, "INFO keyspace", "db7:keys=2");
  }

  /** Returns a client that waits on that node for two lists, whose names have different slots. */
  private static RespSocket block(int database, int node) throws Exception {
    RespSocket blocked = cluster.endpoint(0);
    check(blocked, "SELECT " + database, "+OK|");
    blocked.send("BLPOP urgent jobs 0\r\n");
    cluster.await(node, "INFO clients", "blocked_clients:1");
    return blocked;
  }
}
