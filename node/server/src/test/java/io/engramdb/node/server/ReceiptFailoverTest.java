package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Primaries that end without warning. The tag {b} is on the first shard, {a} on the second. */
@NullMarked
@Tag("long")
class ReceiptFailoverTest {
  private static final List<Integer> SHARD = List.of(0, 1, 2);
  private static final int OTHER = 3;
  private static final List<String> WRITES =
      List.of(
          "INCR #",
          "MULTI; LPUSH #l x; INCR #; EXEC",
          "MULTI; INCR #; SELECT 1; INCR #; SELECT 0; INCRBY # 0; EXEC",
          "EVAL \"return redis.call('incr', KEYS[1])\" 1 #",
          "MULTI; INCR {a}#; INCR #; EXEC",
          "MULTI; INCR #; INCR {a}#; EXEC",
          "EVAL \"redis.call('incr', KEYS[1]) return redis.call('incr', '{a}#')\" 1 #");

  @TempDir Path root;
  private TestCluster cluster;
  private List<TestNode> shard;
  private int keys;

  @BeforeEach
  void startAll() throws Exception {
    cluster = new TestCluster(root, OTHER + 1);
    for (int node = 0; node <= OTHER; node++) {
      start(node);
    }
    cluster.awaitLatestVersion();
    shard = cluster.nodes().subList(0, OTHER);
  }

  @AfterEach
  void stopAll() throws IOException {
    cluster.close();
  }

  private void start(int node) throws Exception {
    boolean alone = node == OTHER;
    cluster.start(
        node,
        alone ? List.of(OTHER) : SHARD,
        "endpoint-timeout-ms 19000",
        "cluster-enabled yes",
        "cluster-slots " + (alone ? "8192-16383" : "0-8191"),
        "io-threads " + (1 + node % 2));
  }

  private List<CountingClient> count(int node) throws Exception {
    List<CountingClient> clients = new ArrayList<>();
    for (String commands : WRITES) {
      clients.add(new CountingClient(cluster.endpoint(node), "{b}" + keys++, commands));
    }
    return clients;
  }

  private static void checkProgress(List<CountingClient> clients) throws Exception {
    for (CountingClient client : clients) {
      client.checkProgress();
    }
  }

  private void killAndRestartPrimary() throws Exception {
    int primary = shard.indexOf(TestCluster.awaitPrimary(shard));
    cluster.stop(primary);
    start(primary);
  }

  @Test
  void countersSurviveFailoversInARowAndASlotMove() throws Exception {
    List<CountingClient> clients = count(OTHER);
    RespSocket worker = cluster.endpoint(OTHER);
    worker.send("BLPOP {b}jobs 0\r\n");
    List<CountingClient> onReplicas = new ArrayList<>();
    for (TestNode replica : TestCluster.awaitReplicas(shard)) {
      onReplicas.addAll(count(shard.indexOf(replica)));
    }
    killAndRestartPrimary();
    checkProgress(onReplicas);
    checkProgress(clients);

    killAndRestartPrimary();
    killAndRestartPrimary();
    checkProgress(clients);

    cluster.move("b", OTHER);
    killAndRestartPrimary();
    checkProgress(clients);
    check(cluster.endpoint(OTHER), "RPUSH {b}jobs x", ":1|");
    assertEquals("*2|$7|{b}jobs|$1|x|", worker.reply());
  }

  @Test
  void countersSurviveOnTheEndpointOfADeposedPrimary() throws Exception {
    TestNode primary = TestCluster.awaitPrimary(shard);
    TestNode successor = TestCluster.awaitReplicas(shard).getFirst();
    List<CountingClient> local = count(shard.indexOf(primary));
    List<CountingClient> remote = count(OTHER);
    Semaphore resume = primary.stall();
    try {
      primary.depose(successor.name);
      Eventually.holds("a new primary", successor::isPrimary);
      checkProgress(remote);
    } finally {
      resume.release();
    }
    checkProgress(local);
    checkProgress(remote);
  }
}
