package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.rdb.TextClient;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Compares all that two servers hold: by Redis' digest, and what that leaves out. */
final class SameContent {
  private static final long EXPIRY_LIMIT_NS = 10_000_000_000L;

  private SameContent() {}

  /**
   * Fails with the keys that differ.
   *
   * @param what names the run, with its seed
   */
  static void check(TextClient one, TextClient other, int databases, String what)
      throws IOException {
    check(one, other, databases, what, true);
  }

  /** The same; {@code details} are the functions, and the groups and counters of streams. */
  static void check(TextClient one, TextClient other, int databases, String what, boolean details)
      throws IOException {
    for (int i = 0; i < databases; i++) {
      if (databases > 1) {
        one.call("SELECT", "" + i);
        other.call("SELECT", "" + i);
      }
      awaitExpiries(one);
      awaitExpiries(other);
      TreeSet<String> keys = new TreeSet<>(keys(one));
      assertEquals(String.join(" ", keys), String.join(" ", new TreeSet<>(keys(other))), what);
      for (String key : keys) {
        String which = what + ", key " + key + " of database " + i;
        assertEquals(
            one.call("DEBUG", "DIGEST-VALUE", key).strip(),
            other.call("DEBUG", "DIGEST-VALUE", key).strip(),
            which);
        assertEquals(one.call("PEXPIRETIME", key), other.call("PEXPIRETIME", key), which);
        if (details && one.call("TYPE", key).equals("stream")) {
          assertEquals(stream(one, key), stream(other, key), which);
        }
      }
    }
    if (details) {
      assertEquals(libraries(one), libraries(other), what);
    }
  }

  /**
   * Compares the primaries of two clusters, whose slots may be divided differently. It reads the
   * values as a client does, because Valkey computes other digests.
   *
   * @param idleConsumers whether consumers without pending entries count
   */
  static void checkClusters(
      List<TextClient> ones, List<TextClient> others, boolean idleConsumers, String what)
      throws IOException {
    Map<String, String> theirs = contents(ones);
    Map<String, String> ours = contents(others);
    assertEquals(theirs.keySet(), ours.keySet(), what);
    String ignored = idleConsumers ? "^$" : "  name c\\d pel-count 0 pending ";
    theirs.forEach(
        (key, content) ->
            assertEquals(
                content.replaceAll(ignored, ""),
                ours.get(key).replaceAll(ignored, ""),
                what + ", key " + key));
    for (TextClient other : others) {
      assertEquals(libraries(ones.getFirst()), libraries(other), what);
    }
  }

  private static Map<String, String> contents(List<TextClient> primaries) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    for (TextClient primary : primaries) {
      awaitExpiries(primary);
      for (String key : keys(primary)) {
        if (!key.isEmpty()) {
          contents.put(key, primary.call("PEXPIRETIME", key) + " " + value(primary, key));
        }
      }
    }
    return contents;
  }

  private static String value(TextClient client, String key) throws IOException {
    String type = client.call("TYPE", key);
    return type
        + switch (type) {
          case "string" -> client.call("GET", key);
          case "list" -> client.call("LRANGE", key, "0", "-1");
          case "set" -> sorted(client.call("SMEMBERS", key)).toString();
          case "zset" -> scores(client.call("ZRANGE", key, "0", "-1", "WITHSCORES"));
          case "hash" -> fields(client, key);
          default -> stream(client, key);
        };
  }

  private static List<String> sorted(String elements) {
    return Stream.of(elements.split(" ", -1)).skip(1).sorted().toList();
  }

  /** Servers print the same score with different digits. */
  private static String scores(String pairs) {
    String[] words = pairs.split(" ", -1);
    for (int i = 2; i < words.length; i += 2) {
      words[i] = "" + (Double.parseDouble(words[i].replace("inf", "Infinity")) + 0.0);
    }
    return String.join(" ", words);
  }

  private static String fields(TextClient client, String key) throws IOException {
    StringBuilder fields = new StringBuilder();
    for (String field : sorted(client.call("HKEYS", key))) {
      fields.append(' ').append(field).append(' ').append(client.call("HGET", key, field));
      fields.append(client.call("HPEXPIRETIME", key, "FIELDS", "1", field));
    }
    return fields.toString();
  }

  /** Keys that live for moments only go at different moments. */
  private static void awaitExpiries(TextClient client) throws IOException {
    long endNs = System.nanoTime() + EXPIRY_LIMIT_NS;
    while (!client.call("KEYS", "*" + RandomWriter.SHORT_LIVED + "*").isEmpty()) {
      assertTrue(System.nanoTime() < endNs, "keys do not expire");
      Eventually.pause();
    }
  }

  private static List<String> keys(TextClient client) throws IOException {
    return List.of(client.call("KEYS", "*").strip().split(" "));
  }

  /**
   * All of a stream but how it is packed, when consumers were seen, and when entries were
   * delivered: that is never later than the target's time, which may be behind. Nor how many
   * entries a group has read, which Redis 7.0 does not replicate faithfully, and thus how many it
   * lacks, nor what only Redis 8.8 tells.
   */
  private static String stream(TextClient client, String key) throws IOException {
    return client
        .call("XINFO", "STREAM", key, "FULL", "COUNT", "0")
        .replaceAll("radix-tree-(keys|nodes) \\d+", "")
        .replaceAll(" entries-read \\d* lag -?\\d*", "")
        .replaceAll(" (idmp|pids|iids|nacked)-[a-z]+ \\d+", "")
        .replaceAll(" \\d{13}(?= \\d)", "")
        .replaceAll(" (seen|active)-time -?\\d+", "");
  }

  private static String libraries(TextClient client) throws IOException {
    return client.call("FUNCTION", "LIST", "WITHCODE");
  }
}
