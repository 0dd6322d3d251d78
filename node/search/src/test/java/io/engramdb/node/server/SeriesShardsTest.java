package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.node.timeseries.SeriesWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Label queries on three shards of one node each. */
@NullMarked
@Tag("long")
class SeriesShardsTest {
  private static final List<String> SLOTS = List.of("0-5000", "5001-10000", "10001-16383");
  private static final String SUM = "TS.MRANGE - + FILTER l=v GROUPBY l REDUCE sum";

  @Test
  void aQueryCoversAllShardsOrFails(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root, 3)) {
      for (int node = 0; node < 3; node++) {
        cluster.start(
            node,
            List.of(node),
            "cluster-enabled yes",
            "cluster-slots " + SLOTS.get(node),
            "user narrow on nopass +@all ~b");
      }
      for (int node = 0; node < 3; node++) {
        cluster.await(node, "MODULE LIST", "timeseries");
        cluster.await(node, "CLUSTER INFO", "cluster_known_nodes:3");
      }
      RespSocket endpoint = cluster.endpoint(0);
      SeriesWorkload workload = new SeriesWorkload(1, endpoint::ask);
      for (int i = 0; i < 6; i++) {
        workload.createSeries();
      }
      for (int i = 0; i < 100; i++) {
        workload.step();
      }
      checkQueries(cluster);
      checkMoves(cluster);
      workload.checkAll();

      check(endpoint, "CONFIG SET search-timeout 500", "+OK|");
      cluster.stop(2);
      String reply = cluster.direct(0).ask(SUM);
      assertTrue(reply.startsWith("-"), reply);
    }
  }

  /** The keys b, c and a are on the first, second and third shard. */
  private static void checkQueries(TestCluster cluster) throws IOException {
    RespSocket endpoint = cluster.endpoint(1);
    for (String key : List.of("a", "b", "c")) {
      check(endpoint, "TS.CREATE " + key + " LABELS l v", "+OK|");
    }
    check(endpoint, "TS.MADD a 5 1 b 5 2 c 5 4", "*3|:5|:5|:5|");
    check(
        endpoint,
        "SELECT 1; TS.CREATE a LABELS l v; TS.CREATE b LABELS l v; TS.QUERYINDEX l=v; SELECT 0",
        "+OK|+OK|+OK|*2|$1|a|$1|b|+OK|");
    for (RespSocket client : List.of(cluster.direct(0), cluster.direct(2), endpoint)) {
      check(client, "TS.QUERYINDEX l=v", "*3|$1|a|$1|b|$1|c|");
      check(client, SUM, "*1|*3|$3|l=v|*0|*1|*2|:5|+7|");
      checkContains(client, "MULTI; " + SUM + "; EXEC", "-CROSSSLOT");
      check(client, "AUTH narrow x; TS.QUERYINDEX l=v", "+OK|*1|$1|b|");
      checkContains(client, "TS.MGET FILTER l=v", "-NOPERM");
    }
  }

  private static void checkMoves(TestCluster cluster) throws Exception {
    RespSocket endpoint = cluster.endpoint(2);
    check(endpoint, "TS.CREATE {b}sum; TS.CREATERULE b {b}sum AGGREGATION sum 10", "+OK|+OK|");
    check(endpoint, "TS.ADD b 6 8", ":6|");
    cluster.move("b", 1);
    check(endpoint, "TS.ADD b 10 0; TS.GET {b}sum", ":10|*2|:0|+8|");
    check(cluster.direct(0), "TS.QUERYINDEX l=v", "*3|$1|a|$1|b|$1|c|");

    // An import can bring a rule between two slots of one shard, which must then stay together.
    check(
        endpoint,
        "TS.CREATE {b}c; TS._LOAD {b}c LINKS 1 c 0; TS._LOAD c LINKS 0 1 {b}c 10 0 3 -1 0 0",
        "+OK|+OK|+OK|");
    checkContains(endpoint, "TS._LOAD a LINKS 1 c 0", "-CROSSSLOT");
    RespSocket target = cluster.direct(0);
    String outcome = SlotImports.outcome(target, SlotImports.beginMove(target, "c"));
    assertTrue(outcome.contains("a compaction rule links"), outcome);
  }
}
