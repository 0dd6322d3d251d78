package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Label queries on two shards whose memory has room for about one of them at a time. */
@NullMarked
@Tag("cluster")
class SeriesTurnsTest {
  private static final List<String> SLOTS = List.of("0-8000", "8001-16383");
  private static final int CLIENTS = 8;
  private static final long ROOM_BYTES = 6 << 20;

  /** This takes 100,000 rows, although its reply is small. */
  private static final String SUM =
      "TS.MRANGE - + AGGREGATION count 1 EMPTY FILTER l=v GROUPBY l REDUCE sum";

  @Test
  void simultaneousQueriesWaitTheirTurn(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root, 2)) {
      start(cluster);
      RespSocket endpoint = cluster.endpoint(0);
      for (int i = 0; i < 50; i++) {
        check(endpoint, "TS.ADD s" + i + " 0 1 LABELS l v; TS.ADD s" + i + " 1999 1", ":0|:1999|");
      }
      check(endpoint, "TS.ADD wide 0 1 LABELS l w; TS.ADD wide 9999999 1", ":0|:9999999|");
      String expected = endpoint.ask(SUM);
      assertTrue(expected.contains("*2000|"), expected);
      for (TestNode node : cluster.nodes()) {
        node.runOnShard(shard -> fill(shard.memory().budget()));
      }

      List<RespSocket> clients = new ArrayList<>();
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(cluster.direct(i % 2));
      }
      for (int round = 0; round < 3; round++) {
        askAtOnce(clients, expected);
      }
      String tooLarge = clients.getFirst().ask(SUM.replace("l=v", "l=w"));
      assertTrue(tooLarge.startsWith("-OOM"), tooLarge);
    }
  }

  @Test
  void aQueryWaitsIfAnotherShardHasNoMemoryToStartItsPart(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root, 2)) {
      start(cluster);
      RespSocket endpoint = cluster.endpoint(0);
      check(endpoint, "TS.ADD s 0 1 LABELS l v; FT.CREATE texts SCHEMA n NUMERIC", ":0|+OK|");
      for (int i = 0; i < 100; i++) {
        check(endpoint, "HSET text" + i + " n " + i + " text " + "x".repeat(40_000), ":2|");
      }
      // The cursor keeps megabytes of the queries' share, which the replies then shrink.
      String cursor = "FT.AGGREGATE texts * LOAD 2 @n @text SORTBY 2 @n ASC MAX 100 WITHCURSOR";
      checkContains(cluster.direct(1), cursor + " COUNT 1", "xxx");
      TestNode other = cluster.nodes().get(1);
      long bytes = other.onShard(shard -> shard.memory().budget().availableBytes());
      other.runOnShard(shard -> shard.memory().budget().charge(Use.REPLIES, bytes));

      RespSocket client = cluster.direct(0);
      client.send("TS.QUERYINDEX l=v\r\n");
      // Gives the first attempt time to be refused.
      check(cluster.direct(0), "BLPOP {b}none 0.3", "*-1|");
      other.runOnShard(shard -> shard.memory().budget().charge(Use.REPLIES, -bytes));
      assertEquals("*1|$1|s|", client.reply());
    }
  }

  private static void start(TestCluster cluster) throws Exception {
    for (int node = 0; node < 2; node++) {
      cluster.start(node, List.of(node), "cluster-enabled yes", "cluster-slots " + SLOTS.get(node));
    }
    for (int node = 0; node < 2; node++) {
      cluster.await(node, "MODULE LIST", "timeseries");
      cluster.await(node, "CLUSTER INFO", "cluster_state:ok");
    }
  }

  private static void fill(MemoryBudget budget) {
    budget.charge(Use.ARENA_SPARE, budget.availableBytes() - ROOM_BYTES);
  }

  private static void askAtOnce(List<RespSocket> clients, String expected) throws IOException {
    for (RespSocket client : clients) {
      client.send(SUM + "\r\n");
    }
    for (RespSocket client : clients) {
      assertEquals(expected, client.reply());
    }
  }
}
