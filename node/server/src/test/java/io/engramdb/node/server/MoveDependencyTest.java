package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.transaction.records.TransactionRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A slot move may part what one request through an endpoint wrote, on whichever node that is. */
@Tag("long")
class MoveDependencyTest {
  private static final String IN_PLACE = "+OK|+QUEUED|+QUEUED|*2|+OK|+OK|";

  private TestCluster cluster;
  private TestNode source;
  private TestNode target;

  /** Only the third shard gets an endpoint. The keys b, c and f start on the first one. */
  @BeforeEach
  void moveASlotWithoutAnEndpoint(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root);
    source = cluster.addShard("0-8000", 1).getFirst();
    target = cluster.addShard("8001-16000", 1).getFirst();
    cluster.addShard("16001-16383", 1);
    cluster.start();
    Pipelines.check(cluster.direct(0), "SET b 1", "+OK|");
    cluster.move("b", 1);
    assertFalse(hasTransaction(source) || hasTransaction(target));
    cluster.stop(2);
    cluster.start(2, List.of(2));
    cluster.await(2, "INFO raft", "raft_state:leading");
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @Test
  void aMoveCountsAsATransactionAlsoAfterTheEndpointIsGone() throws Exception {
    Pipelines.check(cluster.endpoint(2), "MULTI; SET c 1; SET f 1; EXEC", IN_PLACE);
    assertFalse(hasTransaction(target));
    cluster.nodes().forEach(TestNode::stop);
    cluster.start();

    cluster.move("c", 1);
    assertTrue(hasTransaction(source) && hasTransaction(target));
    cluster.move("c", 2);
    assertTrue(hasTransaction(cluster.node(2)));
  }

  @Test
  void anEarlierMoveCountsOnceARequestMayHaveJoinedItsSlot() throws Exception {
    Pipelines.check(cluster.endpoint(2), "GET b", "$1|1|");
    assertFalse(hasTransaction(target));

    Pipelines.check(cluster.endpoint(2), "MULTI; SET b 2; SET a 2; EXEC", IN_PLACE);
    assertTrue(hasTransaction(target));
    assertFalse(hasTransaction(source));
  }

  private static boolean hasTransaction(TestNode node) {
    return node.onShard(shard -> TransactionRecords.of(shard.keyspaces()).hasCommitted());
  }
}
