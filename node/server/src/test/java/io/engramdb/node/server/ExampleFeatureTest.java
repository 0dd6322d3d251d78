package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The example feature on a shard of three real members, which know it only by its registration. */
@NullMarked
@Timeout(120)
@Tag("cluster")
class ExampleFeatureTest {
  private static final List<Integer> SHARD = List.of(0, 1, 2);
  private static final String READS = "TALLY.GET t 2; TALLY.GET u 2; TALLY.UNIT; TALLY.NOTE t";

  private static void start(TestCluster cluster, int node) throws Exception {
    cluster.start(
        node, SHARD, "cluster-enabled yes", "enable-debug-command yes", "tally-max-amount 5");
  }

  @Test
  void worksThroughEndpointReplicaFailoverAndRestart(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root, SHARD.size())) {
      cluster.features = Tallies.FEATURES;
      for (int node : SHARD) {
        start(cluster, node);
      }
      int first = cluster.primary();
      int second = (first + 1) % SHARD.size();
      Tallies.awaitFeatureVersion(cluster.direct(first));

      RespSocket client = cluster.endpoint(second);
      check(client, "TALLY.ADD t 2 6", "-ERR amount is too large|");
      check(client, "TALLY.ADD t 2 5", ":5|");
      check(client, "TALLY.ADD t 2 1; TYPE t", ":6|+Tally-eng|");
      check(client, "TALLY.SETUNIT cars; TALLY.SETNOTE t bridge", "+OK|+OK|");
      assertEquals("+OK|", Tallies.restore(client, "u", Tallies.dump(client, "t")));
      check(client, READS, ":6|:6|$4|cars|$6|bridge|");

      awaitEqual(cluster, first, second);
      RespSocket replica = cluster.direct(second);
      check(replica, "READONLY; " + READS, "+OK|:6|:6|$4|cars|$6|bridge|");
      checkContains(replica, "TALLY.SETUNIT bikes", "-");
      check(cluster.direct(first), "TALLY.EDITS n" + second, ":3|");

      check(cluster.direct(first), "CONFIG SET tally-max-amount 2", "+OK|");
      check(cluster.direct(first), "SAVE", "+OK|");
      check(cluster.direct(first), "FAILOVER TO 127.0.0.1 " + cluster.node(second).port, "+OK|");
      cluster.await(second, "INFO raft", "raft_state:leading");
      check(client, "TALLY.ADD t 2 3", "-ERR amount is too large|");
      check(client, "TALLY.ADD t 2 1; TALLY.UNIT", ":7|$4|cars|");
      awaitEqual(cluster, second, first);
      check(replica, "TALLY.EDITS n" + first, ":4|");
      cluster.await(first, "TALLY.SHARDEDITS 0", ":4|");

      cluster.stop(first);
      check(client, "TALLY.ADD u 2 2", ":8|");
      start(cluster, first);
      awaitEqual(cluster, second, first);
      check(cluster.direct(first), "READONLY; " + READS, "+OK|:7|:8|$4|cars|$6|bridge|");
      // The earlier changes came from the snapshot.
      cluster.await(second, "TALLY.EDITS n" + first, ":2|");
    }
  }

  private static void awaitEqual(TestCluster cluster, int primary, int replica) throws Exception {
    RespSocket one = cluster.direct(primary);
    RespSocket other = cluster.direct(replica);
    Eventually.holds("equal digests", () -> Tallies.digests(one).equals(Tallies.digests(other)));
  }
}
