package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Await;
import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Several shards: each has its part of the keys, every node sends clients to the right one, the
 * loss of a primary concerns its own shard alone, and a cluster of another number of shards can
 * begin with what they have brought into their store.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("long")
class ShardsScenario {
  private static final int SHARDS = 3;
  private static final int KEYS = 300;

  /** What a client follows before it must have arrived. */
  private static final int MAX_REDIRECTS = 5;

  @TempDir Path temp;

  @Test
  void keysAreSpreadAndFoundFromAnywhereWhateverHappensToOneShard() throws IOException {
    String store = "file:" + temp.resolve("store");
    ClusterOptions options = ClusterOptions.plain().withReplicas(1);
    long keys;
    try (Cluster cluster = Cluster.start(options.withShards(SHARDS).withStore(store))) {
      for (int i = 0; i < KEYS; i++) {
        assertTrue(call(cluster, i, "SET", "key" + i, "first").isOk());
      }
      messagesReachEveryShard(cluster);

      int killed = awaitPrimary(cluster, cluster.dataPorts(1));
      cluster.process(killed).kill();
      int touched = 0;
      for (int i = 0; i < KEYS; i++) {
        // Whoever is in another shard is not kept waiting: one answer, and it is the right one.
        boolean elsewhere = shardOf("key" + i) != 1;
        touched += elsewhere ? 1 : 0;
        if (elsewhere) {
          assertTrue(call(cluster, 0, "SET", "key" + i, "second").isOk());
        }
      }
      assertTrue(touched > KEYS / 2 && touched < KEYS, "keys in other shards: " + touched);
      int successor = awaitPrimary(cluster, others(cluster, killed));
      everybodyNames(cluster, successor, killed);
      for (int i = 0; i < KEYS; i++) {
        String expected = shardOf("key" + i) == 1 ? "first" : "second";
        // Not from the node that is gone.
        assertEquals(expected, call(cluster, i % 2 * 2, "GET", "key" + i).text());
      }

      cluster.startMissing();
      assertEquals("ok", cluster.status().state());
      keys = keyCount(cluster, SHARDS);
      cluster.cli("down", "--snapshot").orFail();
    }
    try (Cluster cluster = Cluster.start(options.withShards(2).with("--restore", store))) {
      assertEquals(keys, keyCount(cluster, 2));
      for (int i = 0; i < KEYS; i++) {
        String expected = slotsShard("key" + i, SHARDS) == 1 ? "first" : "second";
        assertEquals(expected, call(cluster, i, "GET", "key" + i).text());
      }
    }
  }

  private static List<Integer> others(Cluster cluster, int killed) {
    return cluster.dataPorts(1).stream().filter(port -> port != killed).toList();
  }

  private static int awaitPrimary(Cluster cluster, List<Integer> candidates) {
    return Await.value(
        "one of " + candidates + " leads",
        Cluster.HEAL_LIMIT,
        () -> candidates.stream().filter(port -> leads(cluster, port)).findFirst());
  }

  private static boolean leads(Cluster cluster, int port) {
    try (RespClient client = cluster.connect(port)) {
      return client.call("INFO", "raft").text().contains("raft_state:leading");
    } catch (IOException away) {
      return false;
    }
  }

  /** Calls any node, and follows the way that it shows. */
  private static Reply call(Cluster cluster, int from, String... words) throws IOException {
    int port = cluster.dataPorts(from % cluster.options().shards()).getFirst();
    for (int redirects = 0; redirects < MAX_REDIRECTS; redirects++) {
      Reply reply;
      try (RespClient client = cluster.connect(port)) {
        reply = client.call(words);
      }
      if (!reply.isError() || !reply.text().startsWith("MOVED ")) {
        return reply;
      }
      port = Integer.parseInt(reply.text().substring(reply.text().lastIndexOf(':') + 1));
    }
    throw new AssertionError(String.join(" ", words) + ": sent around in circles");
  }

  private static void messagesReachEveryShard(Cluster cluster) throws IOException {
    int far = cluster.dataPorts(2).getLast();
    try (RespClient listener = cluster.connect(far);
        RespClient speaker = cluster.connect(cluster.firstPort())) {
      listener.call("SUBSCRIBE", "news");
      speaker.call("PUBLISH", "news", "hello");
      assertEquals("hello", listener.receive().items().getLast().text());
    }
  }

  private static void everybodyNames(Cluster cluster, int primary, int killed) {
    for (int shard = 0; shard < SHARDS; shard++) {
      for (int port : cluster.dataPorts(shard)) {
        if (port != killed) {
          Await.value(
              port + " names " + primary + " as a primary",
              Cluster.HEAL_LIMIT,
              () -> names(cluster, port, primary) ? Optional.of(true) : Optional.empty());
        }
      }
    }
  }

  private static boolean names(Cluster cluster, int port, int primary) throws IOException {
    try (RespClient client = cluster.connect(port)) {
      return client
          .call("CLUSTER", "NODES")
          .text()
          .lines()
          .anyMatch(line -> line.contains(":" + primary + "@") && line.contains("master"));
    }
  }

  private static long keyCount(Cluster cluster, int shards) throws IOException {
    long count = 0;
    for (int shard = 0; shard < shards; shard++) {
      try (RespClient client = cluster.connect(awaitPrimary(cluster, cluster.dataPorts(shard)))) {
        count += Long.parseLong(client.call("DBSIZE").text());
      }
    }
    return count;
  }

  private static int shardOf(String key) {
    return slotsShard(key, SHARDS);
  }

  private static int slotsShard(String key, int shards) {
    int slot = slot(key);
    for (int shard = 0; shard < shards; shard++) {
      if (slot < Math.round((float) (shard + 1) * 16384 / shards)) {
        return shard;
      }
    }
    throw new AssertionError();
  }

  /** CRC16 of XMODEM, bit by bit. */
  private static int slot(String key) {
    int crc = 0;
    for (char letter : key.toCharArray()) {
      crc ^= letter << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) != 0 ? crc << 1 ^ 0x1021 : crc << 1;
      }
      crc &= 0xffff;
    }
    return crc % 16384;
  }
}
