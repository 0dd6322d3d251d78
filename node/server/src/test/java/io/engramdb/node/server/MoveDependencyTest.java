package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.transaction.records.TransactionRecords;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A slot move may part what one request through an endpoint wrote, on whichever node that is. */
@Tag("cluster")
class MoveDependencyTest {
  @Test
  void aMoveCountsAsATransactionOnceAnyNodeHasAnEndpoint(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode source = cluster.addShard("0-8000", 1).getFirst();
      TestNode target = cluster.addShard("8001-16000", 1).getFirst();
      cluster.addShard("16001-16383", 1);
      cluster.start();
      cluster.move("b", 1);
      assertFalse(hasTransaction(source) || hasTransaction(target));

      cluster.stop(2);
      cluster.start(2, List.of(2));
      cluster.await(2, "INFO raft", "raft_state:leading");
      Pipelines.check(cluster.endpoint(2), "MSET c 1 f 1", "+OK|");
      cluster.move("c", 1);
      assertTrue(hasTransaction(source) && hasTransaction(target));
    }
  }

  private static boolean hasTransaction(TestNode node) {
    return node.onShard(shard -> TransactionRecords.of(shard.keyspaces()).hasCommitted());
  }
}
