package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.execReply;
import static io.engramdb.node.server.Pipelines.sendExec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Requests across shards on the endpoint of a node that has just started. Node 0 has the key b,
 * node 1 has c, and the nodes 2 and 3 have a. Node 2 cannot finish loading without node 3.
 */
@Tag("long")
class EndpointStartTest {
  private static final List<List<Integer>> SHARDS = List.of(List.of(0), List.of(1), List.of(2, 3));
  private static final List<String> SLOTS = List.of("0-5460", "5461-10922", "10923-16383");
  private static final int LONG_TIMEOUT_MS = 19_000;

  private TestCluster cluster;
  private int timeoutMs = LONG_TIMEOUT_MS;

  @BeforeEach
  void startCluster(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 4);
    start(0, 1, 2, 3);
    cluster.awaitLatestVersion();
  }

  @AfterEach
  void stopCluster() throws IOException {
    cluster.close();
  }

  private void start(int... nodes) throws Exception {
    for (int node : nodes) {
      int shard = Math.min(node, 2);
      cluster.start(
          node,
          SHARDS.get(shard),
          "cluster-enabled yes",
          "cluster-slots " + SLOTS.get(shard),
          "endpoint-timeout-ms " + timeoutMs);
    }
  }

  private void stop(int... nodes) {
    for (int node : nodes) {
      cluster.stop(node);
    }
  }

  @Test
  void transactionsMayBeginBeforeTheOtherShardsAreKnown() throws Exception {
    stop(0, 1, 2, 3);
    start(0);
    RespSocket early = cluster.endpoint(0);
    early.send("WATCH {b}1 {c}1\r\n");
    sendExec(early, "INCR {b}1; INCR {c}1");
    RespSocket queued = cluster.endpoint(0);
    // The key f has another slot on the shard of b.
    check(queued, "MULTI; INCR b; INCR f", "+OK|+QUEUED|+QUEUED|");

    start(1, 2, 3);

    checkContains(queued, "EXEC", "*2|:1|:1|");
    assertEquals("*2|:1|:1|", execReply(early));
  }

  @Test
  void aTransactionWaitsUntilTheNodeHasLoadedItsFeatureVersion() throws Exception {
    stop(2, 3);
    start(2);
    RespSocket client = cluster.endpoint(2);
    check(client, "SET b 1; SET c 2", "+OK|+OK|");
    sendExec(client, "INCR b; INCR c");
    assertEquals("+OK|+QUEUED|", client.reply() + client.reply());

    start(3);

    assertEquals("*2|:2|:3|", execReply(client));
  }

  @Test
  void aTransactionFailsWholeIfLoadingTakesTooLong() throws Exception {
    stop(2, 3);
    timeoutMs = 1000;
    start(2);
    cluster.await(2, "CLUSTER INFO", "cluster_known_nodes:4");
    RespSocket client = cluster.endpoint(2);

    check(client, "MULTI; INCR b", "+OK|+QUEUED|");
    checkContains(client, "INCR c", "-LOADING");
    checkContains(client, "EXEC", "-EXECABORT");

    check(
        client,
        "WATCH b c; MULTI; INCR b; EXEC",
        "-LOADING Redis is loading the dataset in memory|+OK|+QUEUED|*-1|");
    check(cluster.endpoint(0), "EXISTS b c", ":0|");
  }

  @Test
  void commandsStayAtomicAndInOrderWhileTheNodeLoads() throws Exception {
    check(cluster.endpoint(0), "CONFIG SET atomic-multi-key yes", "+OK|");
    stop(2, 3);
    start(2);
    RespSocket client = cluster.endpoint(2);

    check(client, "MSET b 1 c 2", "+OK|");
    // A command across shards counts only on the primary of its first key.
    assertFalse(cluster.direct(1).ask("INFO commandstats").contains("cmdstat_mset:"));
    check(client, "RENAME b c; GET c", "+OK|$1|1|");
  }
}
