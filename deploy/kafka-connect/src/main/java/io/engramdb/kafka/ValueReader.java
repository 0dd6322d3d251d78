package io.engramdb.kafka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;

/** Reads the current values of keys from their primaries, with one pipeline per node. */
final class ValueReader {
  private static final int MAX_ROUNDS = 16;

  private final Nodes nodes;
  private final Map<Integer, HostAndPort> primaryBySlot = new HashMap<>();

  private record Lookup(int database, Key name) {}

  private record Place(HostAndPort node, int database) {}

  ValueReader(Nodes nodes) {
    this.nodes = nodes;
  }

  /** Reads each key of the changes once. */
  Function<Change, @Nullable Struct> read(List<Change> changes) {
    // Most keys are strings. Another type costs one more round.
    Map<Lookup, String> expectedTypes = new HashMap<>();
    changes.stream()
        .map(ValueReader::keyOf)
        .filter(Objects::nonNull)
        .forEach(key -> expectedTypes.put(key, "string"));
    Map<Lookup, Struct> found = new HashMap<>();
    try {
      for (int round = 0; !expectedTypes.isEmpty(); round++) {
        if (round == MAX_ROUNDS) {
          throw new JedisConnectionException("keys keep changing their node or type");
        }
        expectedTypes.keySet().stream()
            .collect(Collectors.groupingBy(this::placeOf))
            .forEach((place, keys) -> fetch(place, keys, expectedTypes, found));
      }
    } catch (JedisException e) {
      primaryBySlot.clear();
      throw e;
    }
    return change -> found.get(keyOf(change));
  }

  private static @Nullable Lookup keyOf(Change change) {
    byte[] key = change.key();
    return key == null ? null : new Lookup(change.database(), new Key(key));
  }

  private Place placeOf(Lookup key) {
    return new Place(primaryBySlot.getOrDefault(key.name.slot(), nodes.current()), key.database);
  }

  /** Follows each read with TYPE, and keeps the key for the next round if they disagree. */
  private void fetch(
      Place place, List<Lookup> keys, Map<Lookup, String> types, Map<Lookup, Struct> found) {
    Connection connection = nodes.toReadValues(place.node);
    if (place.database != 0) {
      Nodes.call(connection, "SELECT", Integer.toString(place.database));
    }
    for (Lookup key : keys) {
      sendRead(connection, key.name.bytes(), Objects.requireNonNull(types.get(key)));
      Nodes.send(connection, "PEXPIRETIME", key.name.bytes());
      Nodes.send(connection, "TYPE", key.name.bytes());
    }
    List<Object> replies = connection.getMany(3 * keys.size());
    for (int i = 0; i < keys.size(); i++) {
      Lookup key = keys.get(i);
      List<Object> own = replies.subList(3 * i, 3 * i + 3);
      if (isRedirected(own, key, place.node)) {
        continue;
      }
      String type = Nodes.text(own.get(2));
      Object content = own.get(0);
      boolean consistent = type.equals(types.put(key, type)) && isValue(content, type);
      if (consistent || type.equals("none")) {
        found.put(key, value(type, (Long) own.get(1), consistent ? content : List.of()));
        types.remove(key);
      }
    }
    if (place.database != 0) {
      Nodes.call(connection, "SELECT", "0");
    }
  }

  /** Only a stream can exist without elements. */
  private static boolean isValue(@Nullable Object content, String type) {
    return content instanceof byte[]
        || (content instanceof List<?> list && (!list.isEmpty() || type.equals("stream")));
  }

  private static void sendRead(Connection connection, byte[] key, String type) {
    byte[] first = Nodes.bytes("0");
    byte[] last = Nodes.bytes("-1");
    switch (type) {
      case "string" -> Nodes.send(connection, "GET", key);
      case "list" -> Nodes.send(connection, "LRANGE", key, first, last);
      case "set" -> Nodes.send(connection, "SMEMBERS", key);
      case "hash" -> Nodes.send(connection, "HGETALL", key);
      case "zset" -> Nodes.send(connection, "ZRANGE", key, first, last, Nodes.bytes("WITHSCORES"));
      case "stream" -> Nodes.send(connection, "XRANGE", key, Nodes.bytes("-"), Nodes.bytes("+"));
      case "ReJSON-RL" -> Nodes.send(connection, "JSON.GET", key);
      default -> Nodes.send(connection, "DUMP", key);
    }
  }

  private boolean isRedirected(List<Object> replies, Lookup key, HostAndPort from) {
    for (Object reply : replies) {
      if (!(reply instanceof JedisException error) || isTypeError(error)) {
        continue;
      }
      if (!Set.of("MOVED", "REDIRECT").contains(Nodes.code(error))) {
        throw error;
      }
      String message = String.valueOf(error.getMessage());
      String target = message.substring(message.lastIndexOf(' ') + 1);
      primaryBySlot.put(
          key.name.slot(),
          HostAndPort.from(target.startsWith(":") ? from.getHost() + target : target));
      return true;
    }
    return false;
  }

  private static boolean isTypeError(JedisException error) {
    return Nodes.code(error).equals("WRONGTYPE")
        || String.valueOf(error.getMessage()).contains("wrong Redis type");
  }

  private static Struct value(String type, long expireAtMs, Object content) {
    List<byte[]> data = new ArrayList<>();
    for (Object element : content instanceof List<?> list ? list : List.of(content)) {
      if (element instanceof List<?> entry) {
        List<?> fields = (List<?>) entry.get(1);
        data.add((byte[]) entry.get(0));
        data.add(Nodes.bytes(Integer.toString(fields.size() / 2)));
        fields.forEach(word -> data.add((byte[]) word));
      } else {
        data.add((byte[]) element);
      }
    }
    return new Struct(Records.VALUE)
        .put("type", type)
        .put("expireAtMs", expireAtMs < 0 || type.equals("none") ? null : expireAtMs)
        .put("data", data);
  }
}
