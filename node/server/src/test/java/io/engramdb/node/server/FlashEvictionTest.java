package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.rdb.TextClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every eviction policy on a full tier on RocksDB. */
@NullMarked
@Timeout(120)
@Tag("long")
class FlashEvictionTest {
  private static final int VALUE_BYTES = 64 << 10;

  /** The values that fit into memory and flash together. */
  private static final int CAPACITY = ((2 + 16) << 20) / VALUE_BYTES;

  /** The first keys have no expiry. */
  private static final int PERMANENT = 50;

  private static final int WRITES_PER_POLICY = 60;
  private static final String[] TIERED = {"--flash-size", "16mb", "--maxmemory", "2mb"};

  @TempDir Path directory;

  private int written;

  private static String value(int key) {
    byte[] bytes = new byte[VALUE_BYTES / 4 * 3];
    new SplittableRandom(key).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** Later keys expire later. */
  private void write(TextClient client, int count) throws IOException {
    for (int end = written + count; written < end; written++) {
      if (written < PERMANENT) {
        client.call("SET", "" + written, value(written));
      } else {
        client.call("SET", "" + written, value(written), "EX", "" + (100_000 + written));
      }
    }
  }

  private static List<Integer> keys(TextClient client) throws IOException {
    return Stream.of(client.call("KEYS", "*").strip().split(" "))
        .map(Integer::valueOf)
        .sorted()
        .toList();
  }

  /** Returns the keys that are left. */
  private List<Integer> overflow(LoneNode node, TextClient client, String policy)
      throws IOException {
    client.call("CONFIG", "SET", "maxmemory-policy", policy);
    long evictedBefore = node.number("stats", "evicted_keys");
    write(client, WRITES_PER_POLICY);
    assertTrue(node.number("stats", "evicted_keys") > evictedBefore, policy);
    assertTrue(node.number("flash", "tier_memory_bytes") < 3 << 20, policy);
    List<Integer> left = keys(client);
    assertEquals(CAPACITY, left.size(), CAPACITY / 16.0, policy);
    return left;
  }

  @Test
  void eachPolicyEvictsOnlyItsCandidatesAndKeepsTheTierFull() throws Exception {
    try (LoneNode node = new LoneNode(directory, TIERED);
        TextClient client = new TextClient(node.port)) {
      write(client, CAPACITY - 20);
      List<Integer> left = overflow(node, client, "volatile-ttl");
      int evicted = written - left.size();
      assertEquals(
          IntStream.range(PERMANENT + evicted, written).boxed().toList(),
          left.subList(PERMANENT, left.size()));

      for (String policy : List.of("volatile-lru", "volatile-lfu", "volatile-random")) {
        assertEquals(PERMANENT - 1, overflow(node, client, policy).get(PERMANENT - 1), policy);
      }
      for (String policy : List.of("allkeys-lru", "allkeys-lfu", "allkeys-random")) {
        left = overflow(node, client, policy);
      }
      assertTrue(left.get(PERMANENT - 1) >= PERMANENT, "no permanent key was evicted");
      assertEquals(0, node.number("flash", "flash_reads"));

      client.call("CONFIG", "SET", "maxmemory-policy", "noeviction");
      for (int key : keys(client)) {
        assertTrue(value(key).equals(client.call("GET", "" + key)), "key " + key);
      }
    }
  }
}
