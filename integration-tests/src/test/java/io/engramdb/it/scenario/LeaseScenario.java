package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Builds;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.PartitionedShard;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A primary that is cut off from its members, but not from its clients, answers nothing stale. Its
 * lease outlasts the election, and it takes seconds to notice the partition.
 */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LeaseScenario {
  @TempDir static Path releases;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path temp;

  @Test
  void aPrimaryIsCutOffJustAfterAFollowersRestartBesideAnEarlierRelease() throws IOException {
    Path current = Settings.launcher();
    List<Path> launchers = List.of(current, current, Builds.withTransactions(releases));
    try (PartitionedShard shard = new PartitionedShard(temp, launchers)) {
      shard.create(
          "lease-duration-ms 3000", "election-timeout-max-ms 1500", "watchdog-timeout-ms 9000");
      for (int primary = 0; primary < PartitionedShard.NODES; primary++) {
        promote(shard, primary);
        cutOff(shard, primary, /* restarted= */ primary == 0 ? 1 : 0);
      }
    }
  }

  private static void cutOff(PartitionedShard shard, int primary, int restarted)
      throws IOException {
    try (RespClient old = shard.connect(primary)) {
      // Without the third node, which may still be starting, the restart would end the majority.
      awaitWriteOnAllNodes(old);
      shard.restart(restarted);
      awaitWriteOnAllNodes(old);
      assertEquals("old", old.call("GET", "key").text());

      shard.isolate(primary);
      awaitWriter(shard, primary, "key");

      assertNotEquals("old", readUnlessClosed(old));
      shard.heal();
    }
  }

  private static void awaitWriteOnAllNodes(RespClient primary) {
    Await.until(
        "both replicas have the newest write",
        Cluster.HEAL_LIMIT,
        () ->
            primary.call("SET", "key", "old").isOk()
                && primary.call("WAIT", "2", "500").number() == 2);
  }

  private static String readUnlessClosed(RespClient client) {
    try {
      // A former primary that knows it answers as a replica, whose reads may lag.
      client.send("MULTI");
      client.send("GET", "key");
      client.send("ROLE");
      client.send("EXEC");
      client.flush();
      Reply result = client.receive();
      for (int i = 0; i < 3; i++) {
        result = client.receive();
      }
      return !result.isError()
              && result.items().getLast().items().getFirst().text().equals("master")
          ? result.items().getFirst().text()
          : "";
    } catch (IOException closed) {
      return "";
    }
  }

  /** Returns another node than the excluded one, once it has acknowledged a write of the key. */
  private static int awaitWriter(PartitionedShard shard, int excluded, String key) {
    return Await.value(
        "a primary",
        Cluster.HEAL_LIMIT,
        () -> {
          for (int node = 0; node < PartitionedShard.NODES; node++) {
            try (RespClient client = shard.connect(node)) {
              if (node != excluded && client.call("SET", key, "new").isOk()) {
                return Optional.of(node);
              }
            }
          }
          return Optional.empty();
        });
  }

  private static void promote(PartitionedShard shard, int node) {
    Await.until(
        "n" + node + " is the primary",
        Cluster.HEAL_LIMIT,
        () -> {
          int primary = awaitWriter(shard, -1, "probe");
          if (primary != node) {
            try (RespClient client = shard.connect(primary)) {
              client.call("FAILOVER", "TO", "127.0.0.1", "" + shard.port(node), "TIMEOUT", "3000");
            }
          }
          return primary == node;
        });
  }
}
