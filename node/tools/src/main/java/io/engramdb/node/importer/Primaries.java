package io.engramdb.node.importer;

import io.engramdb.node.replication.DatabaseMap;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Connections to the primaries of one side, opened on demand. Databases have the source's numbers
 * on both sides. One thread.
 */
final class Primaries implements AutoCloseable {
  /** A server's directive {@code timeout} may close a connection that is idle for longer. */
  private static final Duration MAX_IDLE = Duration.ofSeconds(15);

  private final Servers servers;
  private final Topology topology;
  private final DatabaseMap databases;
  private final Map<Integer, Connection> connections = new HashMap<>();

  /**
   * @param databases converts the source's numbers to those of this side
   */
  Primaries(Servers servers, Topology topology, DatabaseMap databases) {
    this.servers = servers;
    this.topology = topology;
    this.databases = databases;
  }

  /** The same primaries, with connections of their own. */
  Primaries copy() {
    return new Primaries(servers, topology, databases);
  }

  int size() {
    return topology.size();
  }

  @Nullable Integer onlyDatabase() {
    return databases.only();
  }

  boolean holds(int shard, int database) {
    return topology.holdsDatabase(shard, databases.target(database));
  }

  /** The connection to the key's shard, with its database selected. */
  Connection of(Key key) throws IOException {
    return at(topology.shardOf(databases.target(key.database()), key.bytes()), key.database());
  }

  Connection at(int shard, int database) throws IOException {
    Connection connection = connections.get(shard);
    if (connection != null && connection.isIdleFor(MAX_IDLE)) {
      connection.close();
      connection = null;
    }
    if (connection == null) {
      connection = servers.connect(topology.primary(shard));
      connections.put(shard, connection);
      connection.offer("CLIENT", "CAPA", "databases");
      // Reading every key must not change what the server evicts.
      connection.offer("CLIENT", "NO-TOUCH", "ON");
    }
    connection.select(databases.target(database));
    return connection;
  }

  void flush() throws IOException {
    for (Connection connection : connections.values()) {
      connection.flush();
    }
  }

  @Override
  public void close() {
    connections.values().forEach(Connection::close);
  }
}
