package io.engramdb.control.console;

import io.engramdb.control.cluster.ClusterAccess;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Gatherers;

/** Connects to the data nodes of one cluster. */
final class ClusterNodes {
  /** The combined results of the nodes that answered, and the names of the others. */
  record Survey<T>(List<T> results, List<String> unreachable) {}

  interface Probe<T> {
    List<T> read(NodeConnection connection) throws IOException;
  }

  private static final int PARALLELISM = 16;

  private final ClusterAccess access;

  ClusterNodes(ClusterAccess access) {
    this.access = access;
  }

  NavigableSet<String> shards() {
    return new TreeSet<>(access.nodes().stream().map(ClusterAccess.Node::shard).toList());
  }

  /** Returns the shard that owned the key's slot when the cluster was last observed. */
  String shardOf(byte[] key) throws IOException {
    int slot = SlotHash.slotOf(key, 0, key.length);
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
    return new NodeConnection(access, primary(shard));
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
