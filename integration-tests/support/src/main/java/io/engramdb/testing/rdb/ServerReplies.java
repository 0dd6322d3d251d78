package io.engramdb.testing.rdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/** Reads a server's content with commands, and formats it as {@code engram rdb dump} does. */
final class ServerReplies {
  private static final int DATABASES = 64;

  /** The server's C library formats the scores, so that Engram's formatter is checked too. */
  private static final String SCORES =
      """
      local all = redis.call('ZRANGE', KEYS[1], 0, -1, 'WITHSCORES')
      for i = 2, #all, 2 do all[i] = string.format('%.17g', tonumber(all[i])) end
      return all\
      """;

  private final RedisServer server;
  private final ServerFile.Kind kind;

  ServerReplies(RedisServer server, ServerFile.Kind kind) {
    this.server = server;
    this.kind = kind;
  }

  static boolean hasFieldExpiry(RedisServer server) throws IOException {
    return list(server.call("COMMAND", "INFO", "HPEXPIRETIME")).getFirst() instanceof List;
  }

  /** One line per key, sorted by database and name. */
  List<String> keys() throws IOException {
    List<String> lines = new ArrayList<>();
    for (int database = 0; database < DATABASES; database++) {
      server.call("SELECT", database);
      for (String key : sorted(server.call("KEYS", "*"))) {
        // First, because reading the value changes it.
        String usage = usage(key);
        String type = (String) server.call("TYPE", key);
        long expiry = (Long) server.call("PEXPIRETIME", key);
        lines.add(line(database, key, type, expiry, usage, value(key, type)));
      }
    }
    return lines;
  }

  List<String> functions() throws IOException {
    return list(server.call("FUNCTION", "LIST", "WITHCODE")).stream()
        .map(library -> (String) get(map(library), "library_code"))
        .sorted()
        .toList();
  }

  static String line(
      int database, String key, String type, long expiry, String usage, String value) {
    return "{\"db\":%s,\"key\":%s,\"type\":\"%s\",\"expireAtMs\":%s%s,\"value\":%s}"
        .formatted(database, base64(key), type, expiry < 0 ? "null" : expiry, usage, value);
  }

  private String usage(String key) throws IOException {
    return switch (kind) {
      case IDLE_TIMES -> ",\"lruIdleSecondsApprox\":" + server.call("OBJECT", "IDLETIME", key);
      case ACCESS_COUNTERS -> ",\"lfuFreq\":" + server.call("OBJECT", "FREQ", key);
      default -> "";
    };
  }

  private String value(String key, String type) throws IOException {
    return switch (type) {
      case "string" -> base64(server.call("GET", key));
      case "list" -> array(list(server.call("LRANGE", key, 0, -1)), ServerReplies::base64);
      case "set" -> array(sorted(server.call("SMEMBERS", key)), ServerReplies::base64);
      case "zset" -> pairs(server.call("EVAL", SCORES, 1, key), score -> "\"" + score + "\"");
      case "hash" -> hash(key);
      case "stream" -> stream(map(server.call("XINFO", "STREAM", key, "FULL", "COUNT", 0)));
      default -> throw new AssertionError("unexpected type " + type);
    };
  }

  private String hash(String key) throws IOException {
    Map<String, Object> fields = map(server.call("HGETALL", key));
    String value =
        array(fields.keySet(), name -> "[" + base64(name) + "," + base64(get(fields, name)) + "]");
    if (!hasFieldExpiry(server)) {
      return value;
    }
    List<String> names = List.copyOf(fields.keySet());
    List<Object> request = new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS", names.size()));
    request.addAll(names);
    List<?> times = list(server.call(request.toArray()));
    List<String> expiring = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      if ((Long) times.get(i) >= 0) {
        expiring.add(base64(names.get(i)) + ":" + times.get(i));
      }
    }
    return expiring.isEmpty()
        ? value
        : value + ",\"fieldExpireAtMs\":{" + String.join(",", expiring) + "}";
  }

  private static String stream(Map<String, Object> stream) {
    return ("{\"length\":%s,\"lastId\":\"%s\",\"entries\":%s,\"groups\":%s,"
            + "\"entriesAdded\":%s,\"maxDeletedId\":\"%s\",\"firstId\":\"%s\"}")
        .formatted(
            get(stream, "length"),
            get(stream, "last-generated-id"),
            array(list(get(stream, "entries")), entry -> entry(list(entry))),
            array(list(get(stream, "groups")), group -> group(map(group))),
            get(stream, "entries-added"),
            get(stream, "max-deleted-entry-id"),
            get(stream, "recorded-first-entry-id"));
  }

  private static String entry(List<?> entry) {
    return "{\"id\":\"%s\",\"fields\":%s}"
        .formatted(entry.getFirst(), pairs(entry.get(1), ServerReplies::base64));
  }

  private static String group(Map<String, Object> group) {
    return "{\"name\":%s,\"lastDeliveredId\":\"%s\",\"entriesRead\":%s,\"pel\":%s,\"consumers\":%s}"
        .formatted(
            base64(get(group, "name")),
            get(group, "last-delivered-id"),
            get(group, "entries-read") instanceof Long read ? read : "null",
            array(list(get(group, "pending")), pending -> pending(list(pending))),
            array(list(get(group, "consumers")), consumer -> consumer(map(consumer))));
  }

  private static String pending(List<?> pending) {
    return "{\"id\":\"%s\",\"consumer\":%s,\"deliveryTimeMs\":%s,\"deliveryCount\":%s}"
        .formatted(pending.get(0), base64(pending.get(1)), pending.get(2), pending.get(3));
  }

  private static String consumer(Map<String, Object> consumer) {
    Object active = consumer.get("active-time");
    return "{\"name\":%s,\"seenTimeMs\":%s,\"pel\":%s%s}"
        .formatted(
            base64(get(consumer, "name")),
            get(consumer, "seen-time"),
            array(list(get(consumer, "pending")), each -> "\"" + list(each).getFirst() + "\""),
            active == null ? "" : ",\"activeTimeMs\":" + active);
  }

  private static String pairs(Object reply, Function<Object, String> second) {
    List<?> items = list(reply);
    List<String> pairs = new ArrayList<>();
    for (int i = 0; i < items.size(); i += 2) {
      pairs.add("[" + base64(items.get(i)) + "," + second.apply(items.get(i + 1)) + "]");
    }
    return array(pairs, pair -> pair);
  }

  private static <T> String array(Collection<T> items, Function<? super T, String> format) {
    return items.stream().map(format).collect(joining(",", "[", "]"));
  }

  private static String base64(Object text) {
    return "\"" + Base64.getEncoder().encodeToString(((String) text).getBytes(ISO_8859_1)) + "\"";
  }

  private static List<?> list(Object reply) {
    return (List<?>) reply;
  }

  private static List<String> sorted(Object reply) {
    return list(reply).stream().map(String.class::cast).sorted().toList();
  }

  /** Sorted by name. */
  private static Map<String, Object> map(Object reply) {
    List<?> items = list(reply);
    Map<String, Object> map = new TreeMap<>();
    for (int i = 0; i < items.size(); i += 2) {
      map.put((String) items.get(i), items.get(i + 1));
    }
    return map;
  }

  private static Object get(Map<String, Object> map, String name) {
    return Objects.requireNonNull(map.get(name), name);
  }
}
