package io.engramdb.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import redis.clients.jedis.util.JedisClusterCRC16;

/** A consumer that follows the manual. It keeps a copy of database 0 in database 1. */
@NullMarked
final class Copy implements AutoCloseable {
  final RespClient source;
  final RespClient target;

  /** The records that it has applied. */
  final List<Received> records = new ArrayList<>();

  private final Set<String> applied = new HashSet<>();

  Copy(Cluster cluster) throws IOException {
    source = cluster.connectPrimary();
    target = cluster.connectPrimary();
    target.call("SELECT", "1").orFail();
  }

  /** Returns letters that differ from place to place, so that misplaced pieces show. */
  static String letters(int length) {
    StringBuilder text = new StringBuilder(length);
    new Random(length).ints(length, 'a', 'z' + 1).forEach(text::appendCodePoint);
    return text.toString();
  }

  void write(String... command) throws IOException {
    Reply reply = source.call(command);
    assertFalse(reply.isError(), reply::toString);
  }

  void apply(Received record) throws IOException {
    if (record.db() != 0 || !applied.add(record.id() + record.key() + record.slots())) {
      return;
    }
    records.add(record);
    String slots = record.slots();
    if (slots != null) {
      for (String key : target.call("KEYS", "*").texts()) {
        int slot = JedisClusterCRC16.getSlot(key);
        if (SlotRange.parseAll(slots).stream().anyMatch(range -> range.contains(slot))) {
          target.call("DEL", key);
        }
      }
    } else if (!record.command().isEmpty()) {
      Reply reply = target.call(record.command().toArray(String[]::new));
      assertFalse(reply.isError(), reply::toString);
    }
  }

  List<Received> recordsOf(String key) {
    return records.stream().filter(record -> key.equals(record.key())).toList();
  }

  /** Writes a key in each of the four default ranges, whose arrival ends the earlier writes. */
  List<String> writeEnds(String prefix) throws IOException {
    List<String> keys = new ArrayList<>();
    for (SlotRange range : SlotRange.split(4)) {
      int number = 0;
      while (!range.contains(JedisClusterCRC16.getSlot(prefix + number))) {
        number++;
      }
      keys.add(prefix + number);
      write("SET", prefix + number, "1");
    }
    return keys;
  }

  boolean hasAll(List<String> keys) {
    return keys.stream().noneMatch(key -> recordsOf(key).isEmpty());
  }

  /** Compares the keys that match a pattern, apart from their expiry times. */
  void assertExact(String pattern) throws IOException {
    Set<String> keys = new TreeSet<>(source.call("KEYS", pattern).texts());
    assertEquals(keys, new TreeSet<>(target.call("KEYS", pattern).texts()));
    for (String key : keys) {
      assertTrue(content(source, key).equals(content(target, key)), key + " differs");
    }
  }

  private static Object content(RespClient client, String key) throws IOException {
    return switch (client.call("TYPE", key).text()) {
      case "string" -> client.call("GET", key);
      case "list" -> client.call("LRANGE", key, "0", "-1");
      case "zset" -> client.call("ZRANGE", key, "0", "-1", "WITHSCORES");
      case "set" -> new TreeSet<>(client.call("SMEMBERS", key).texts());
      case "hash" -> fields(client.call("HGETALL", key).texts());
      case "stream" -> client.call("XRANGE", key, "-", "+");
      default -> client.call("DUMP", key);
    };
  }

  private static Set<List<String>> fields(List<String> flat) {
    Set<List<String>> fields = new HashSet<>();
    for (int i = 0; i < flat.size(); i += 2) {
      fields.add(flat.subList(i, i + 2));
    }
    return fields;
  }

  @Override
  public void close() {
    source.close();
    target.close();
  }
}
