package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.rdb.StockRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** REPLICAOF names a server that still replicates from the shard, and lacks its last write. */
@Timeout(180)
@Tag("cluster")
class FollowOwnReplicaTest {
  private static final String LAST = "$4|last|";

  @TempDir Path directory;

  @Test
  void aShardKeepsItsWritesThroughAFailoverUntilTheReplicaIsPromoted() throws Exception {
    try (TestCluster cluster = new TestCluster(directory);
        StockRedis redis = StockRedis.start(directory, "--repl-diskless-sync-delay", "0")) {
      List<TestNode> shard = cluster.startReplicatedShard();
      TestNode primary = TestCluster.awaitPrimary(shard);
      primary.run("SET marker first");
      redis.call("REPLICAOF", "127.0.0.1", "" + TestCluster.awaitReplicas(shard).getFirst().port);
      Eventually.holds("Redis has the copy", () -> "first".equals(redis.call("GET", "marker")));
      redis.call("CLIENT", "PAUSE", "180000", "WRITE");

      primary.run("SET marker last", "REPLICAOF 127.0.0.1 " + redis.port());
      assertRefusesTheCopy(primary::ask);
      primary.stop();
      TestNode successor = TestCluster.awaitPrimary(shard);
      assertRefusesTheCopy(successor::ask);

      redis.call("CLIENT", "UNPAUSE");
      Eventually.holds("Redis catches up", () -> "last".equals(redis.call("GET", "marker")));
      redis.call("REPLICAOF", "NO", "ONE");
      redis.call("SET", "promoted", "yes");
      successor.await("GET promoted", "yes");
      assertEquals(LAST, successor.ask("GET marker"));
    }
  }

  @Test
  void aNodeKeepsItsWritesUntilAnotherEngramIsPromoted() throws Exception {
    try (LoneNode node = node("node");
        LoneNode other = node("other")) {
      node.client.ask("SET marker first");
      other.client.ask("REPLICAOF 127.0.0.1 " + node.port);
      other.await("replication", facts -> "up".equals(facts.get("master_link_status")));
      other.client.ask("CLIENT PAUSE 180000 WRITE");

      node.client.ask("SET marker last");
      node.client.ask("REPLICAOF 127.0.0.1 " + other.port);
      assertRefusesTheCopy(node.client::ask);

      other.client.ask("CLIENT UNPAUSE");
      Eventually.holds("the other catches up", () -> other.client.ask("GET marker").equals(LAST));
      other.client.ask("REPLICAOF NO ONE");
      other.client.ask("SET promoted yes");
      Eventually.holds("the node follows", () -> node.client.ask("GET promoted").contains("yes"));
      assertEquals(LAST, node.client.ask("GET marker"));
    }
  }

  private LoneNode node(String name) throws Exception {
    return new LoneNode(
        Files.createDirectories(directory.resolve(name)), "--cluster-enabled", "no");
  }

  private interface Client {
    String ask(String command) throws Exception;
  }

  private static void assertRefusesTheCopy(Client node) throws Exception {
    Eventually.holds(
        "the node has tried its source",
        () -> node.ask("INFO replication").matches("(?s).*(link_status:up|last_error:\\S).*"));
    assertEquals(LAST, node.ask("GET marker"));
    String report = node.ask("INFO replication");
    assertFalse(report.contains("master_link_status:up"), report);
    assertTrue(report.contains("the source replicates from this shard"), report);
  }
}
