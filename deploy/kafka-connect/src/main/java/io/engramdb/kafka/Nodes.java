package io.engramdb.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/** Connections to a cluster's data nodes, one of which is current. For one thread. */
final class Nodes implements AutoCloseable {
  private static final Set<String> TEMPORARY =
      Set.of("TRYAGAIN", "LOADING", "CLUSTERDOWN", "MASTERDOWN", "BUSY", "MOVED", "REDIRECT");

  private final List<HostAndPort> seeds;
  private final JedisClientConfig settings;
  private final Map<HostAndPort, Connection> open = new HashMap<>();
  private final Map<HostAndPort, Connection> redirecting = new HashMap<>();
  private List<HostAndPort> discovered = List.of();
  private @Nullable HostAndPort current;
  private int attempts;

  /** Does not connect yet. Readers that pass different offsets start on different seeds. */
  Nodes(SourceConfig config, int offset) {
    seeds = config.addresses();
    settings = ClientSettings.of(config);
    attempts = offset;
  }

  /** Whether the same call may succeed later or on another node. */
  static boolean isTemporary(JedisException failure) {
    return failure instanceof JedisConnectionException
        || TEMPORARY.contains(code(failure))
        || String.valueOf(failure.getMessage()).startsWith("ERR max number of clients");
  }

  static String code(JedisException failure) {
    return String.valueOf(failure.getMessage()).split(" ", 2)[0];
  }

  static String text(@Nullable Object reply) {
    return reply instanceof byte[] bytes ? new String(bytes, UTF_8) : String.valueOf(reply);
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  /** Converts a flat array of names and values. */
  static Map<String, Object> fields(Object reply) {
    List<?> flat = (List<?>) reply;
    Map<String, Object> fields = new HashMap<>();
    for (int i = 0; i + 1 < flat.size(); i += 2) {
      fields.put(text(flat.get(i)), flat.get(i + 1));
    }
    return fields;
  }

  static void send(Connection connection, String command, byte[]... arguments) {
    connection.sendCommand(() -> bytes(command), arguments);
  }

  static Object call(Connection connection, String command, String... arguments) {
    connection.sendCommand(() -> bytes(command), arguments);
    return connection.getOne();
  }

  /** Calls a command on the current node. */
  Object call(String command, List<String> arguments) {
    return call(to(current()), command, arguments.toArray(String[]::new));
  }

  /** Returns the current node, after connecting to the next one that answers if there is none. */
  HostAndPort current() {
    if (current != null) {
      return current;
    }
    List<HostAndPort> candidates =
        Stream.concat(seeds.stream(), discovered.stream()).distinct().toList();
    for (int left = candidates.size(); ; left--) {
      HostAndPort candidate = candidates.get(Math.floorMod(attempts++, candidates.size()));
      try {
        discover(to(candidate));
        current = candidate;
        return candidate;
      } catch (JedisConnectionException e) {
        close();
        if (left == 1) {
          throw new JedisConnectionException(
              "cannot reach " + candidate + ": " + e.getMessage(), e);
        }
      }
    }
  }

  private Connection to(HostAndPort address) {
    return open.computeIfAbsent(address, node -> new Connection(node, settings));
  }

  /** Returns a connection on which a replica redirects reads, also without cluster mode. */
  Connection toReadValues(HostAndPort address) {
    boolean isNew = !redirecting.containsKey(address);
    Connection connection =
        redirecting.computeIfAbsent(address, node -> new Connection(node, settings));
    // A primary that copies an external server would redirect to that server.
    if (isNew && !copiesExternalServer(connection)) {
      optional(connection, "CLIENT", "CAPA", "redirect", "databases");
    }
    return connection;
  }

  private static boolean copiesExternalServer(Connection connection) {
    String info = text(optional(connection, "INFO", "raft", "replication"));
    return info.contains("raft_state:leading") && info.contains("role:slave");
  }

  /** Learns the other data nodes, if the user may see them. */
  private void discover(Connection connection) {
    List<HostAndPort> found = new ArrayList<>();
    if (optional(connection, "CLUSTER", "SLOTS") instanceof List<?> ranges) {
      for (Object range : ranges) {
        for (Object part : (List<?>) range) {
          if (part instanceof List<?> node && node.get(0) instanceof byte[] host) {
            found.add(new HostAndPort(text(host), ((Long) node.get(1)).intValue()));
          }
        }
      }
    } else if (optional(connection, "ENGRAM", "MEMBERS") instanceof List<?> members) {
      for (Object member : members) {
        Map<String, Object> fields = fields(member);
        if (text(fields.get("role")).equals("data")) {
          found.add(HostAndPort.from(text(fields.get("address"))));
        }
      }
    }
    discovered = found.isEmpty() ? discovered : found;
  }

  private static @Nullable Object optional(Connection connection, String command, String... words) {
    try {
      return call(connection, command, words);
    } catch (JedisDataException refused) {
      return null;
    }
  }

  /** Closes all connections. The next use starts with another node. */
  @Override
  public void close() {
    close(open);
    close(redirecting);
    current = null;
  }

  private static void close(Map<HostAndPort, Connection> pool) {
    for (Connection connection : pool.values()) {
      try {
        connection.close();
      } catch (JedisConnectionException broken) {
        // The library has closed the socket; only its last flush failed.
      }
    }
    pool.clear();
  }
}
