package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.net.RespSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** WAIT counts a data replica only when a read there sees the write. */
@NullMarked
@Tag("cluster")
class WaitVisibilityTest {
  @Test
  void replicasThatWaitCountsReturnTheNewValue(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      List<TestNode> shard = cluster.startReplicatedShard();
      RespSocket primary = TestCluster.awaitPrimary(shard).connect();
      List<TestNode> followers = TestCluster.awaitReplicas(shard);
      List<RespSocket> replicas = List.of(followers.get(0).connect(), followers.get(1).connect());
      for (int value = 100; value < 150; value++) {
        assertEquals("+OK|", primary.ask("SET key " + value));
        assertEquals(":2|", primary.ask("WAIT 2 0"));
        for (RespSocket replica : replicas) {
          assertEquals("$3|" + value + "|", replica.ask("GET key"));
        }
      }

      // This replica's log still acknowledges, but nothing is applied.
      Semaphore resume = followers.getFirst().stall();
      try {
        assertEquals("+OK|", primary.ask("SET key new"));
        assertEquals("*2|:1|:2|", primary.ask("WAITAOF 1 2 0"));
        assertEquals(":1|", primary.ask("WAIT 1 0"));
        assertEquals(":1|", primary.ask("WAIT 2 200"));
      } finally {
        resume.release();
      }
      assertEquals(":2|", primary.ask("WAIT 2 0"));
      assertEquals("$3|new|", replicas.getFirst().ask("GET key"));
    }
  }
}
