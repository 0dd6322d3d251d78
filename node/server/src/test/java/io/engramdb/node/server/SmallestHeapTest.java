package io.engramdb.node.server;

import io.engramdb.node.base.MemorySizing;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with the larger automatic heap beside members that have smaller ones. */
@Tag("cluster")
class SmallestHeapTest {
  @TempDir Path root;

  @AfterEach
  void forgetTheEarlierHeap() {
    System.clearProperty(SmallestHeap.EARLIER_HEAP_PROPERTY);
  }

  @Test
  void theDataLimitFollowsTheSmallestHeapDownToTheEarlierOne() throws Exception {
    System.setProperty(SmallestHeap.EARLIER_HEAP_PROPERTY, "651");
    try (TestCluster cluster = new TestCluster(root, 0, 698L << 20)) {
      List<TestNode> shard = cluster.startReplicatedShard();
      TestNode primary = TestCluster.awaitPrimary(shard);
      TestNode replica = TestCluster.awaitReplicas(shard).getFirst();
      awaitLimitOf(primary, 698);

      restart(cluster, replica, 670);
      awaitLimitOf(primary, 670);

      restart(cluster, replica, 256);
      awaitLimitOf(primary, 652);

      restart(cluster, replica, 1024);
      awaitLimitOf(primary, 698);
    }
  }

  private static void restart(TestCluster cluster, TestNode node, long heapMb) throws Exception {
    node.stop();
    cluster.heapBytes = heapMb << 20;
    node.start("cluster-enabled no");
  }

  private static void awaitLimitOf(TestNode node, long heapMb) throws Exception {
    long limitBytes = MemorySizing.maxMemoryBytes(heapMb << 20, false);
    node.await("INFO memory", "mem_budget_data_limit:" + limitBytes + "\r");
  }
}
