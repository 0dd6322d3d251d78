package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.net.RespSocket;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One shard in cluster mode has none of that mode's limits, and few after a slot has left it. */
@NullMarked
@Tag("long")
class EndpointScaleOutTest {
  private static final String SORT = "SORT order BY rank:* GET label:*";
  private static final String TWO_SLOTS =
      "EVAL \"#!lua\\nreturn redis.call('INCR', 'b') + redis.call('INCR', 'c')\" 0";
  private static final String NO_CLUSTER = "EVAL \"#!lua flags=no-cluster\\nreturn 7\" 0";

  @Test
  void standaloneCommandsWorkUntilASlotMoves(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root, 2)) {
      cluster.startShards("0-16383");
      RespSocket client = cluster.endpoint(0);
      check(client, "RPUSH order x y; MSET rank:x 2 rank:y 1 label:x X label:y Y", ":2|+OK|");
      check(client, SORT + "; " + SORT + " STORE sorted", "*2|$1|Y|$1|X|:2|");
      check(client, TWO_SLOTS + "; " + NO_CLUSTER, ":2|:7|");
      check(client, "EVAL \"return #redis.call('KEYS', 'rank:*')\" 0", ":2|");
      checkContains(
          client,
          "FUNCTION LOAD \"#!lua name=l\\nredis.register_function('f', function(k)"
              + " return redis.call('COPY', k[1], k[2]) + redis.call('EXISTS', 'c') end)\";"
              + " FCALL f 2 b a",
          "|:2|");
      check(
          client,
          "WATCH a b; MULTI; BLPOP none sorted 0; EXEC",
          "+OK|+OK|+QUEUED|*1|*2|$6|sorted|$1|Y|");
      checkContains(cluster.direct(0), SORT, "denied in cluster mode");
      checkContains(cluster.direct(0), NO_CLUSTER, "'no-cluster' flag");
      RespSocket queued = cluster.endpoint(0);
      check(queued, "MULTI; FLUSHALL", "+OK|+QUEUED|");
      cluster.await(0, "INFO catalog", "feature_version:" + FeatureVersion.LATEST.number());
      RespSocket spanning = cluster.endpoint(0);
      check(spanning, "WATCH a b; MULTI; GET b; GET rank:x", "+OK|+OK|+QUEUED|+QUEUED|");

      cluster.start(1, List.of(1), "cluster-enabled yes", "cluster-slots \"\"");
      cluster.await(1, "INFO catalog", "catalog_state:active");
      cluster.await(1, "CLUSTER INFO", "cluster_known_nodes:2");
      cluster.awaitLatestVersion();
      cluster.move("rank:x", 1);

      checkContains(queued, "EXEC", "-EXECABORT");
      check(spanning, "EXEC", "*2|$1|1|$1|2|");
      check(client, SORT, "*2|$1|Y|$1|X|");
      check(client, TWO_SLOTS + "; " + NO_CLUSTER, ":4|:7|");
      check(
          client,
          "EVAL \"return redis.call('INCR', KEYS[1]) + redis.call('INCR', 'rank:x')\" 1 b",
          ":6|");
      check(client, "MGET b c rank:x", "*3|$1|3|$1|2|$1|3|");
    }
  }
}
