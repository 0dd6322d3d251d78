package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Command;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code engram down --snapshot}: what was acknowledged before the end is in the store, or nothing
 * ends.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("long")
class LastSnapshotScenario {
  private static final String DATABASE = "30";

  @TempDir Path temp;

  private static ClusterOptions options() {
    return ClusterOptions.plain().withoutClusterMode().with("--databases", "31");
  }

  @Test
  void theLastSnapshotHoldsEveryAcknowledgedWrite() throws Exception {
    Path store = temp.resolve("store");
    long acknowledged;
    try (Cluster cluster =
        Cluster.start(options().withStore("file:" + store).with("--set", "archive=no"))) {
      cluster.awaitHealthy();
      withoutItsStoreItGoesOn(cluster, store);
      Counter counter = new Counter(cluster);
      counter.start();
      assertTrue(counter.writes.await(1, TimeUnit.MINUTES), "nothing is written");
      Command.Result down = cluster.cli("down", "--snapshot").orFail();
      assertTrue(down.out().contains("manual/"), down::toString);
      counter.join();
      acknowledged = counter.acknowledged;
      assertTrue(cluster.processes().stream().noneMatch(NodeProcess::isAlive));
    }
    try (Cluster restored = Cluster.start(options().with("--restore", "file:" + store));
        RespClient client = restored.connectPrimary()) {
      client.call("SELECT", DATABASE).orFail();
      assertEquals("" + acknowledged, client.call("GET", "counter").text());
    }
  }

  @Test
  void aWriteAfterAnExpiredPauseIsInTheLastSnapshot() throws Exception {
    String store = "file:" + temp.resolve("store");
    try (ManagedCluster cluster = new ManagedCluster(temp.resolve("cluster"))) {
      // Without a window, no daily snapshot can be mistaken for that of the command.
      cluster.up("--single-node --set snapshot-window= --snapshot-store " + store);
      try (RespClient client = RespClient.connect(cluster.endpoint(), Cluster.HEAL_LIMIT)) {
        // The command then needs a while to publish the snapshot.
        assertEquals(20_000_001, client.call("SETRANGE", "large", "20000000", "x").number());
        client.call("SET", "key", "before").orFail();
        Process down = cluster.spawn("down --snapshot");
        Await.until(
            "the snapshot has begun",
            Cluster.CLI_LIMIT,
            () ->
                !client.call("INFO", "persistence").text().contains("rdb_saves:0\r")
                    || client.call("INFO", "persistence").text().contains("in_progress:1"));
        NodeProcess.of(down).pause();
        client.call("SET", "key", "after").orFail();
        NodeProcess.of(down).resume();
        assertTrue(down.waitFor(Cluster.UP_LIMIT.toSeconds(), TimeUnit.SECONDS));
        String output = down.inputReader().readAllAsString();
        assertEquals(0, down.exitValue(), output);
        assertTrue(output.contains("the snapshot is repeated"), output);
      }
    }
    try (Cluster restored = Cluster.start(ClusterOptions.plain().with("--restore", store));
        RespClient client = restored.connectPrimary()) {
      assertEquals("after", client.call("GET", "key").text());
    }
  }

  /** A file in its place: no store can be made there. */
  private static void withoutItsStoreItGoesOn(Cluster cluster, Path store) throws IOException {
    Files.writeString(store, "");
    Command.Result down = cluster.cli("down", "--snapshot");
    assertNotEquals(0, down.exitCode(), down::toString);
    List<String> lines = down.err().lines().toList();
    assertEquals(1, lines.size(), down::toString);
    assertTrue(lines.getFirst().contains("nothing was stopped"), down::toString);
    assertEquals("ok", cluster.status().state());
    try (RespClient client = cluster.connectPrimary()) {
      client.call("SET", "x", "writers go on at once").orFail();
    }
    Files.delete(store);
  }

  /** Writes until it can't any more. */
  private static final class Counter extends Thread {
    private final Cluster cluster;
    private final CountDownLatch writes = new CountDownLatch(1);
    private volatile long acknowledged;

    Counter(Cluster cluster) {
      this.cluster = cluster;
    }

    @Override
    public void run() {
      try (RespClient client = cluster.connectPrimary()) {
        client.call("SELECT", DATABASE).orFail();
        while (true) {
          acknowledged = client.call("INCR", "counter").number();
          writes.countDown();
        }
      } catch (IOException | RuntimeException ended) {
        // It goes down.
      }
    }
  }
}
