package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.engramdb.node.base.HeapPacer;
import io.engramdb.node.base.HeapPressure;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Primary and replicas wait while their heap fills too fast, and then go on by themselves. */
@Tag("cluster")
class WritePacingTest {
  @Test
  void aWriteRunsOnlyAfterTheDelay(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      List<TestNode> shard = cluster.startReplicatedShard();
      TestNode primary = TestCluster.awaitPrimary(shard);
      TestNode replica = TestCluster.awaitReplicas(shard).getFirst();

      HeapPacer pacer = exhaustHeap(primary);
      assertEquals(":1|", primary.ask("INCR n"));
      assertFalse(pacer.delaysWrites(), "the primary wrote during the delay");
      primary.await("INFO memory", "mem_collector_write_delays:1\r");

      pacer = exhaustHeap(replica);
      assertEquals(":2|", primary.ask("INCR n"));
      replica.await("GET n", "|2|");
      assertFalse(pacer.delaysWrites(), "the replica applied during the delay");
    }
  }

  private static HeapPacer exhaustHeap(TestNode node) throws Exception {
    return HeapPressure.delayWrites(node.onShard(shard -> shard.memory().budget().pacer()));
  }
}
