package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;

import io.engramdb.node.net.RespSocket;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node 0 has the key b. The nodes 1 to 3 have the key a, and one of them starts late. */
@NullMarked
@Tag("long")
class TransactionsUnavailableTest {
  private static final List<Integer> REPLICATED = List.of(1, 2, 3);

  @Test
  void requestsAcrossShardsAreRefusedUntilTheFeatureVersionRises(@TempDir Path root)
      throws Exception {
    try (TestCluster cluster = new TestCluster(root, 4)) {
      cluster.start(0, List.of(0), "cluster-enabled yes", "cluster-slots 0-8191");
      startReplicated(cluster, 1);
      startReplicated(cluster, 2);
      cluster.await(0, "CLUSTER INFO", "cluster_state:ok");
      RespSocket client = cluster.endpoint(0);
      check(client, "MSET a 1 b 2; MGET a b", "+OK|*2|$1|1|$1|2|");
      for (String command : List.of("RENAME a b", "BLPOP a b 0", "WATCH a b", "MSETNX a 1 b 1")) {
        checkContains(client, command, "-CROSSSLOT");
      }
      checkContains(client, "MULTI; INCR a; INCR b; EXEC", "same slot|-EXECABORT");
      checkContains(client, "SORT none BY weight:*", "denied in cluster mode");

      startReplicated(cluster, 3);
      cluster.awaitLatestVersion();
      checkContains(client, "MULTI; INCR a; INCR b; EXEC", "*2|:2|:3|");
    }
  }

  private static void startReplicated(TestCluster cluster, int node) throws Exception {
    cluster.start(node, REPLICATED, "cluster-enabled yes", "cluster-slots 8192-16383");
  }
}
