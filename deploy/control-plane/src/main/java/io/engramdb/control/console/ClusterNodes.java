package io.engramdb.control.console;

import io.engramdb.control.cluster.ClusterAccess;
import io.engramdb.node.base.DatabaseSlots;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Gatherers;

/** Connects to the data nodes of one cluster, in one of its databases. */
final class ClusterNodes {
  /** The combined results of the nodes that answered, and the names of the others. */
  record Survey<T>(List<T> results, List<String> unreachable) {}

  interface Probe<T> {
    List<T> read(NodeConnection connection) throws IOException;
  }

  private static final int PARALLELISM = 16;

  private final ClusterAccess access;
  private final int database;

  ClusterNodes(ClusterAccess access) {
    this(access, 0);
  }

  ClusterNodes(ClusterAccess access, int database) {
    this.access = access;
    this.database = database;
  }

  int database() {
    return database;
  }

  /** Returns the shards that hold the database's keys. */
  NavigableSet<String> shardsOfDatabase() throws IOException {
    return database == 0 ? shards() : new TreeSet<>(List.of(owner(DatabaseSlots.of(database))));
  }

  NavigableSet<String> shards() {
    return new TreeSet<>(access.nodes().stream().map(ClusterAccess.Node::shard).toList());
  }

  /** Returns the shard that owned the key's slot when the cluster was last observed. */
  String shardOf(byte[] key) throws IOException {
    return owner(database == 0 ? SlotHash.slotOf(key, 0, key.length) : DatabaseSlots.of(database));
  }

  private String owner(int slot) throws IOException {
    for (ClusterAccess.Node node : access.nodes()) {
      if (SlotSet.parseOrNone(node.slots()).contains(slot)) {
        return node.shard();
      }
    }
    if (shards().size() == 1) {
      return shards().first();
    }
    throw new IOException("no shard serves slot " + slot);
  }

  NodeConnection connectToPrimary(String shard) throws IOException {
    return new NodeConnection(access, primary(shard)).select(database);
  }

  ClusterAccess.Node anyPrimary() throws IOException {
    return access.nodes().stream()
        .filter(ClusterAccess.Node::primary)
        .findFirst()
        .orElseThrow(() -> new IOException("no shard has a primary"));
  }

  ClusterAccess.Node primary(String shard) throws IOException {
    for (ClusterAccess.Node node : access.nodes()) {
      if (node.primary() && node.shard().equals(shard)) {
        return node;
      }
    }
    throw new IOException("shard " + shard + " has no primary");
  }

  <T> Survey<T> survey(Probe<T> probe) {
    List<Survey<T>> parts =
        access.nodes().stream()
            .gather(Gatherers.mapConcurrent(PARALLELISM, node -> query(node, probe)))
            .toList();
    return new Survey<>(
        parts.stream().flatMap(part -> part.results().stream()).toList(),
        parts.stream().flatMap(part -> part.unreachable().stream()).toList());
  }

  private <T> Survey<T> query(ClusterAccess.Node node, Probe<T> probe) {
    Survey<T> unreachable = new Survey<>(List.of(), List.of(node.name()));
    if (!node.online()) {
      return unreachable;
    }
    try (NodeConnection connection = new NodeConnection(access, node)) {
      return new Survey<>(probe.read(connection), List.of());
    } catch (IOException e) {
      return unreachable;
    }
  }
}
