package io.engramdb.kafka;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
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

  /** Bounds the memory usage of the values that one pipeline reads, beyond its last value. */
  private static final long PIPELINE_BYTES = 4 << 20;

  /** What a key may take in the server's memory beside its name and its data. */
  private static final int KEY_OVERHEAD_BYTES = 4096;

  private final Nodes nodes;
  private final int maxBytes;
  private final Map<Integer, HostAndPort> primaryByRoute = new HashMap<>();

  record Lookup(int database, Key name) {
    static @Nullable Lookup of(Change change) {
      byte[] key = change.key();
      return key == null ? null : new Lookup(change.database(), new Key(key));
    }

    /** Equal for keys that are always on one shard, as are those of a database other than 0. */
    int route() {
      return database == 0 ? name.slot() : -database;
    }
  }

  private record Place(HostAndPort node, int database) {}

  private record Measure(String type, long usageBytes) {}

  /** One call of {@link #read}. */
  private final class Reading {
    final Map<Lookup, Optional<Struct>> found = new HashMap<>();
    long leftBytes;

    Reading(long budgetBytes) {
      leftBytes = budgetBytes;
    }

    /** A key that changes its node or type meanwhile is left for another round. */
    void round(List<Lookup> keys) {
      Map<Lookup, Measure> measures = new HashMap<>();
      pipeline(keys, 2, ValueReader::sendMeasure, (key, own) -> measures.put(key, measure(own)));
      Map<Lookup, String> types = new HashMap<>();
      long usageBytes = 0;
      for (Lookup key : keys) {
        Measure measure = measures.get(key);
        if (measure == null) {
          continue;
        }
        if (isTooLarge(key, measure)) {
          found.put(key, Optional.empty());
        } else if (measure.type.equals("none")) {
          accept(key, "none", -1, List.of());
        } else if (leftBytes > 0) {
          types.put(key, measure.type);
          usageBytes += measure.usageBytes;
        }
        if (usageBytes >= PIPELINE_BYTES) {
          fetch(types);
          types.clear();
          usageBytes = 0;
        }
      }
      fetch(types);
    }

    /** Follows each read with TYPE, to notice a key that has been replaced. */
    private void fetch(Map<Lookup, String> types) {
      pipeline(
          List.copyOf(types.keySet()),
          3,
          (connection, key) -> {
            sendRead(connection, key.name.bytes(), Objects.requireNonNull(types.get(key)));
            Nodes.send(connection, "PEXPIRETIME", key.name.bytes());
            Nodes.send(connection, "TYPE", key.name.bytes());
          },
          (key, own) -> {
            String type = Nodes.text(own.get(2));
            boolean consistent = type.equals(types.get(key)) && isValue(own.get(0), type);
            if (own.stream().anyMatch(ValueReader::isOutOfMemory)) {
              found.put(key, Optional.empty());
            } else if (consistent || type.equals("none")) {
              accept(key, type, (Long) own.get(1), consistent ? own.get(0) : List.of());
            }
          });
    }

    private void accept(Lookup key, String type, long expireAtMs, Object content) {
      Struct value = value(type, expireAtMs, content);
      if (value.<byte[]>getArray("data").stream().mapToLong(word -> word.length).sum() > maxBytes) {
        found.put(key, Optional.empty());
      } else {
        found.put(key, Optional.of(value));
        leftBytes -= Records.sizeOfValue(value);
      }
    }
  }

  /** {@code maxBytes} bounds the sum of the lengths in a value's {@code data}. */
  ValueReader(Nodes nodes, int maxBytes) {
    this.nodes = nodes;
    this.maxBytes = maxBytes;
  }

  /**
   * Reads each key of the changes once, until the values have used up the budget. The result is
   * empty for a value that is too large, and lacks the keys that were not reached.
   */
  Map<Lookup, Optional<Struct>> read(List<Change> changes, long budgetBytes) {
    List<Lookup> keys =
        changes.stream().map(Lookup::of).filter(Objects::nonNull).distinct().toList();
    Reading reading = new Reading(budgetBytes);
    try {
      for (int round = 0; !keys.isEmpty() && reading.leftBytes > 0; round++) {
        if (round == MAX_ROUNDS) {
          throw new JedisConnectionException("keys keep changing their node or type");
        }
        reading.round(keys);
        keys = keys.stream().filter(key -> !reading.found.containsKey(key)).toList();
      }
    } catch (JedisException e) {
      primaryByRoute.clear();
      throw e;
    }
    return reading.found;
  }

  private static void sendMeasure(Connection connection, Lookup key) {
    Nodes.send(connection, "TYPE", key.name.bytes());
    Nodes.send(connection, "MEMORY", Nodes.bytes("USAGE"), key.name.bytes());
  }

  private static Measure measure(List<Object> replies) {
    return new Measure(
        Nodes.text(replies.get(0)), replies.get(1) instanceof Long bytes ? bytes : 0);
  }

  /** Memory usage includes spare capacity and each element's overhead, so it only rules out. */
  private boolean isTooLarge(Lookup key, Measure measure) {
    long factor = measure.type.equals("string") ? 4 : 8;
    return measure.usageBytes > factor * maxBytes + key.name.bytes().length + KEY_OVERHEAD_BYTES;
  }

  private Place placeOf(Lookup key) {
    return new Place(primaryByRoute.getOrDefault(key.route(), nodes.current()), key.database);
  }

  /** Sends a number of commands for each key, and passes on the replies unless they redirect. */
  private void pipeline(
      List<Lookup> keys,
      int commands,
      BiConsumer<Connection, Lookup> send,
      BiConsumer<Lookup, List<Object>> receive) {
    Map<Place, List<Lookup>> places = keys.stream().collect(Collectors.groupingBy(this::placeOf));
    places.forEach(
        (place, own) -> {
          Connection connection = nodes.toReadValues(place.node);
          if (place.database != 0) {
            Nodes.call(connection, "SELECT", Integer.toString(place.database));
          }
          own.forEach(key -> send.accept(connection, key));
          List<Object> replies = connection.getMany(commands * own.size());
          for (int i = 0; i < own.size(); i++) {
            List<Object> ofKey = replies.subList(commands * i, commands * (i + 1));
            if (!isRedirected(ofKey, own.get(i), place.node)) {
              receive.accept(own.get(i), ofKey);
            }
          }
          if (place.database != 0) {
            Nodes.call(connection, "SELECT", "0");
          }
        });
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
      if (!(reply instanceof JedisException error)
          || isTypeError(error)
          || isOutOfMemory(error)
          || refusesMeasure(error)) {
        continue;
      }
      if (!Set.of("MOVED", "REDIRECT").contains(Nodes.code(error))) {
        throw error;
      }
      String message = String.valueOf(error.getMessage());
      String target = message.substring(message.lastIndexOf(' ') + 1);
      primaryByRoute.put(
          key.route(), HostAndPort.from(target.startsWith(":") ? from.getHost() + target : target));
      return true;
    }
    return false;
  }

  private static boolean isTypeError(JedisException error) {
    return Nodes.code(error).equals("WRONGTYPE")
        || String.valueOf(error.getMessage()).contains("wrong Redis type");
  }

  /** The node has waited for memory already, and may never have enough for this reply. */
  private static boolean isOutOfMemory(@Nullable Object reply) {
    return reply instanceof JedisException error && Nodes.code(error).equals("OOM");
  }

  /** A user without MEMORY USAGE still gets values, whose size is then known only afterwards. */
  private static boolean refusesMeasure(JedisException error) {
    return Nodes.code(error).equals("NOPERM")
        && String.valueOf(error.getMessage()).contains("'memory|usage'");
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
