package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.engramdb.node.net.RespSocket;
import io.engramdb.txlog.ratis.RequestCounter;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a durable SET costs three members, in counts rather than times. Load on the machine adds
 * only periodic work. Each count is therefore the least of several rounds, less an allowance for
 * the time that the round took.
 */
@NullMarked
@Tag("cluster")
class WriteCostTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int ROUNDS = 3;
  private static final int LARGE_BYTES = 32 << 10;

  /** Allowances for what idle members do. */
  private static final int HEARTBEATS_PER_SECOND = 10;

  private static final int ALLOCATED_BYTES_PER_SECOND = 1 << 20;

  /** Sums over all members. */
  private record Cost(double syncs, double appends, double heartbeats, double allocatedBytes) {
    Cost perWriteSince(Cost before, int writes) {
      return new Cost(
          (syncs - before.syncs) / writes,
          (appends - before.appends) / writes,
          (heartbeats - before.heartbeats) / writes,
          (allocatedBytes - before.allocatedBytes) / writes);
    }

    Cost min(Cost other) {
      return new Cost(
          Math.min(syncs, other.syncs),
          Math.min(appends, other.appends),
          Math.min(heartbeats, other.heartbeats),
          Math.min(allocatedBytes, other.allocatedBytes));
    }
  }

  private record Meter(List<TestNode> shard, RespSocket client, RequestCounter requests) {
    Cost measure(int valueBytes, int depth, int batches) throws IOException {
      String batch =
          "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$%s\r\n%s\r\n"
              .formatted(valueBytes, "v".repeat(valueBytes))
              .repeat(depth);
      Cost least = round(batch, depth, batches);
      for (int i = 1; i < ROUNDS; i++) {
        least = least.min(round(batch, depth, batches));
      }
      System.out.println(valueBytes + " bytes at depth " + depth + ": " + least);
      return least;
    }

    private Cost round(String batch, int depth, int batches) throws IOException {
      Cost before = read(syncs());
      for (int i = 0; i < batches; i++) {
        client.send(batch);
        for (int reply = 0; reply < depth; reply++) {
          assertEquals("+OK|", client.reply());
        }
      }
      // The slowest member must have done its share.
      assertEquals(":2|", client.ask("WAIT 2 0"));
      // INFO allocates, so it runs outside the other readings.
      Cost after = read(0);
      return new Cost(syncs(), after.appends, after.heartbeats, after.allocatedBytes)
          .perWriteSince(before, depth * batches);
    }

    private Cost read(long syncs) {
      double seconds = System.nanoTime() / 1e9;
      long allocated =
          THREADS.getTotalThreadAllocatedBytes() - THREADS.getCurrentThreadAllocatedBytes();
      return new Cost(
          syncs,
          requests.appends(),
          requests.heartbeats() - seconds * HEARTBEATS_PER_SECOND,
          allocated - seconds * ALLOCATED_BYTES_PER_SECOND);
    }

    private long syncs() {
      return shard.stream()
          .map(node -> node.ask("INFO raft").replaceFirst("(?s).*raft_fsyncs:(\\d+).*", "$1"))
          .mapToLong(Long::parseLong)
          .sum();
    }
  }

  @Test
  void aWriteStaysWithinItsSyncsMessagesAndAllocations(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root);
        RequestCounter requests = new RequestCounter()) {
      List<TestNode> shard = cluster.startReplicatedShard();
      Meter meter = new Meter(shard, TestCluster.awaitPrimary(shard).connect(), requests);

      Cost single = meter.measure(64, 1, 40);
      assertTrue(single.syncs >= 2 && single.appends >= 1, "a quorum per write: " + single);
      assertAtMost(new Cost(3.2, 2.2, 2.2, 80_000), single);
      assertAtMost(new Cost(0.3, 0.2, 0.2, 2_000), meter.measure(64, 100, 5));
      assertAtMost(new Cost(3.4, 2.3, 2.3, 10 * LARGE_BYTES), meter.measure(LARGE_BYTES, 1, 15));
    }
  }

  private static void assertAtMost(Cost limit, Cost cost) {
    assertEquals(cost, cost.min(limit), "limits: " + limit);
  }
}
