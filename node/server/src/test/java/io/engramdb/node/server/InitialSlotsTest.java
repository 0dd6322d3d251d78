package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("cluster")
class InitialSlotsTest {
  @Test
  void theFirstCommandsFindTheSlotsInTheLog(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode node = cluster.addShard("0-16383", 1).getFirst();
      node.start();
      // An elected node holds the write, and runs it directly after its promotion.
      String commands = "SET a 1; HOTKEYS START METRICS 1 NET SLOTS 1 15495; HOTKEYS STOP";
      AtomicReference<String> replies = new AtomicReference<>();
      try (RespSocket client = new RespSocket(node.port)) {
        Eventually.holds(
            "the node takes a write",
            () -> {
              replies.set(pipeline(client, commands));
              return replies.get().startsWith("+OK|");
            });
      }
      assertEquals("+OK|+OK|+OK|", replies.get());
    }
  }

  @Test
  void aNewShardLeavesSlotsToTheirOwner(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode survivor = cluster.addShard("0-13000", 1).getFirst();
      List<TestNode> empty = cluster.addShard("8192-16383", 2);
      survivor.start();
      // Without a quorum it receives the survivor's report, but cannot claim slots yet.
      empty.getFirst().start();
      empty.getFirst().await("CLUSTER NODES", " 0-13000");
      empty.getLast().start();
      empty.getLast().await("CLUSTER NODES", " 0-13000");

      TestNode primary = TestCluster.awaitPrimary(empty);

      primary.await("INFO raft", "raft_slots:13001-16383\r");
      assertTrue(primary.ask("SET foo 1").startsWith("-MOVED 12182 "));
    }
  }
}
