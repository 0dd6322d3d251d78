package io.engramdb.it.scenario;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Builds;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ManagedCluster;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.it.harness.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A full cache keeps every key through an upgrade from 0.4, a restart and a restore. */
@NullMarked
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FullClusterScenario {
  private static final String SIZE = "--heap 256m --set enable-debug-command=yes";
  private static final long EARLIER_CEILING_BYTES = 144 << 20;
  private static final int PIPELINE = 200;

  /** Their room goes to the counters of the load. */
  private static final int FREED_KEYS = 100;

  @TempDir static Path releases;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path temp;

  @Test
  void anUpgradeARestartAndARestoreEvictNothing() throws IOException {
    String store = "file:" + temp.resolve("store");
    long keys;
    Reply digest;
    try (ManagedCluster cluster = new ManagedCluster(temp.resolve("cluster"))) {
      cluster.useLauncher(Builds.withTransactions(releases));
      cluster.up(SIZE);
      cluster.useLauncher(Settings.launcher());
      upgradeUnderLoad(cluster);

      fill(cluster, "later:", 0);
      assertTrue(info(cluster).number("used_memory") > EARLIER_CEILING_BYTES);
      keys = call(cluster, "DBSIZE").number();
      digest = call(cluster, "DEBUG", "DIGEST");
      cluster.run("snapshot create " + store);
      call(cluster, "SAVE");
      cluster.run("down");
      cluster.run("up");
      assertEquals(digest, call(cluster, "DEBUG", "DIGEST"), "after a restart");
    }
    try (ManagedCluster restored = new ManagedCluster(temp.resolve("restored"))) {
      restored.up(SIZE + " --set maxmemory-policy=allkeys-lru --restore " + store);
      assertEquals(keys, call(restored, "DBSIZE").number());
      assertEquals(digest, call(restored, "DEBUG", "DIGEST"));
      assertEquals(0, info(restored).number("evicted_keys"));
    }
  }

  private static void upgradeUnderLoad(ManagedCluster cluster) throws IOException {
    fill(cluster, "early:", FREED_KEYS);
    try (CheckedLoad load = new CheckedLoad(cluster)) {
      // Each writer has then created all of its counters.
      load.awaitWrites();
      load.awaitWrites();
      long keys = call(cluster, "DBSIZE").number();
      assertEquals(4, cluster.json("upgrade --wait-seconds 120").get("featureVersion").asInt());
      load.finish(cluster);
      assertEquals(keys, call(cluster, "DBSIZE").number());
    }
  }

  /** Writes until memory is full, removes some keys again, and leaves the cluster as a cache. */
  private static void fill(ManagedCluster cluster, String prefix, int removed) throws IOException {
    try (RespClient client = connect(cluster)) {
      client.call("CONFIG", "SET", "maxmemory-policy", "noeviction").orFail();
      boolean full = false;
      for (int first = 0; !full; first += PIPELINE) {
        for (int i = first; i < first + PIPELINE; i++) {
          byte[] value = (i + "x".repeat(i % 1500)).getBytes(US_ASCII);
          client.send(List.of(bytes("SETEX"), bytes(prefix + i), bytes("" + (9000 + i)), value));
        }
        client.flush();
        for (int i = 0; i < PIPELINE; i++) {
          Reply reply = client.receive();
          assertTrue(!reply.isError() || reply.text().startsWith("OOM"), reply::toString);
          full |= reply.isError();
        }
      }
      for (int i = 0; i < removed; i++) {
        assertEquals(1, client.call("DEL", prefix + (1000 + i)).number());
      }
      client.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru").orFail();
      Await.until(
          "the data are at their limit",
          Cluster.HEAL_LIMIT,
          () -> {
            // Only a command on data starts an eviction.
            client.call("EXISTS", "absent");
            NodeInfo info = NodeInfo.of(client);
            return info.number("used_memory") <= info.number("maxmemory");
          });
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(US_ASCII);
  }

  private static RespClient connect(ManagedCluster cluster) throws IOException {
    int port = Await.value("a node leads", Cluster.HEAL_LIMIT, () -> cluster.primary(1)).port();
    return RespClient.connect(cluster.endpoint().withPort(port), CacheChecks.HUNG);
  }

  private static Reply call(ManagedCluster cluster, String... command) throws IOException {
    try (RespClient client = connect(cluster)) {
      Reply reply = client.call(command);
      CacheChecks.assertSucceeded(command[0], reply);
      return reply;
    }
  }

  private static NodeInfo info(ManagedCluster cluster) throws IOException {
    try (RespClient client = connect(cluster)) {
      return NodeInfo.of(client);
    }
  }
}
