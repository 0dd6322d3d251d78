package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.countDuring;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Async clients of whole nodes and their endpoints. */
@NullMarked
@Tag("long")
class AsyncEndpointTest {
  private static final List<Integer> SHARD = List.of(0, 1, 2);

  @TempDir Path root;

  private static void awaitFeatureVersion(TestCluster cluster, int node) throws Exception {
    cluster.await(node, "INFO catalog", "feature_version:" + FeatureVersion.LATEST.number());
  }

  private TestCluster threeNodes() throws Exception {
    TestCluster cluster = new TestCluster(root, SHARD.size());
    for (int node : SHARD) {
      cluster.start(node, SHARD, "cluster-enabled yes");
    }
    awaitFeatureVersion(cluster, cluster.primary());
    return cluster;
  }

  private static RespSocket async(RespSocket client) throws Exception {
    check(client, "CLIENT DURABILITY ASYNC", "+OK|");
    return client;
  }

  private static void requireEarlyReplies(TestCluster cluster, int node) throws Exception {
    String info = cluster.direct(node).ask("INFO async");
    assertFalse(info.contains("async_replies:0") || !info.contains("async_replies:"), info);
  }

  @Test
  void aPlannedFailoverKeepsTheConnectionAndAFailureClosesIt() throws Exception {
    try (TestCluster cluster = threeNodes()) {
      int first = cluster.primary();
      RespSocket local = async(cluster.endpoint(first));
      RespSocket remote = async(cluster.endpoint((first + 1) % SHARD.size()));
      check(local, "INCR local", ":1|");
      int count =
          countDuring(
              remote,
              "n",
              () -> {
                check(cluster.direct(first), "FAILOVER", "+OK|");
                cluster.await(first, "INFO raft", "raft_state:following");
                return cluster.primary();
              });
      requireEarlyReplies(cluster, first);
      check(local, "INCR local; CLIENT DURABILITY", ":2|$5|async|");
      check(remote, "INCR n", ":" + (count + 1) + "|");

      int second = cluster.primary();
      RespSocket sync = cluster.endpoint(first);
      RespSocket unused = async(cluster.endpoint(first));
      check(sync, "INCR sync", ":1|");
      cluster.stop(second);
      assertEquals("", local.rest());
      check(sync, "INCR sync", ":2|");
      check(unused, "INCR sync", ":3|");
    }
  }

  @Test
  void aSilentPrimaryThatIsReplacedClosesItsAsyncClients() throws Exception {
    try (TestCluster cluster = threeNodes()) {
      int primary = cluster.primary();
      int replica = (primary + 1) % SHARD.size();
      check(cluster.direct(primary), "CONFIG SET async-users default", "+OK|");
      RespSocket sync = cluster.endpoint(replica);
      RespSocket client = cluster.endpoint(replica);
      check(sync, "CLIENT DURABILITY SYNC; INCR sync", "+OK|:1|");
      check(client, "INCR n", ":1|");
      Semaphore resume = cluster.node(primary).stall();
      try {
        cluster.node(primary).depose("n" + replica);
        check(cluster.endpoint(replica), "PING", "+PONG|");
        assertEquals("", client.rest());
        check(sync, "INCR sync", ":2|");
      } finally {
        resume.release();
      }
    }
  }

  @Test
  void theLevelFollowsAClientOverShardsAndSlotMoves() throws Exception {
    try (TestCluster cluster = new TestCluster(root, 2)) {
      cluster.startShards("0-8191", "8192-16383");
      awaitFeatureVersion(cluster, 0);
      awaitFeatureVersion(cluster, 1);
      RespSocket client = async(cluster.endpoint(0));
      int count = countDuring(client, "a", () -> cluster.move("a", 0));
      requireEarlyReplies(cluster, 1);
      check(client, "INCR a; MSET b 1 d 2; WAIT 0 0", ":" + (count + 1) + "|+OK|:0|");
      requireEarlyReplies(cluster, 0);
      checkContains(cluster.direct(1), "CLIENT LIST", " durability=async ");
      check(client, "RESET; CLIENT DURABILITY", "+RESET|$4|sync|");
      RespSocket other = cluster.direct(1);
      Eventually.holds("no async client", () -> other.ask("INFO async").contains("clients:0"));

      check(async(client), "FT.CREATE i PREFIX 1 doc SCHEMA t TAG", "+OK|");
      for (int i = 1; i <= 20; i++) {
        check(client, "HSET doc" + i + " t x; FT.SEARCH i @t:{x} LIMIT 0 0", ":1|*1|:" + i + "|");
      }

      client.send("RPUSH {d}jobs j\r\nBLPOP {d}jobs 0\r\nINCR d\r\n");
      client.halfClose();
      assertEquals(":1|*2|$7|{d}jobs|$1|j|:3|", client.reply() + client.reply() + client.reply());
    }
  }
}
