package io.engramdb.node.sentinel;

import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.peer.NodeEndpoints;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * This node's shard in Sentinel's terms, at one moment. With several shards no client port serves
 * all keys, so the master is the endpoint on this shard's primary and has no replicas.
 *
 * @param name the master name
 * @param prefersEndpoint whether to name the endpoint with one shard too, if this node has one
 * @param declared the addresses that the shard's nodes have declared, by node id
 * @param elected whether this node is, or is about to be, the primary
 * @param quorum the majority of the shard's voters
 */
public record SentinelView(
    String name,
    boolean prefersEndpoint,
    ClusterView cluster,
    Map<String, NodeEndpoints> declared,
    boolean elected,
    int quorum,
    long electionTimeoutMs) {

  /** A master, replica or Sentinel. */
  record Instance(String id, Endpoint address, boolean up) {}

  /** The current or last primary; null if there is no address to name. */
  @Nullable Instance master() {
    ClusterNode primary = cluster.ownShard().primary();
    if (primary == null) {
      return null;
    }
    int port = namesEndpoint() ? endpoints(primary).endpointPort() : primary.announced().port();
    // The log may still name a deposed primary as its last leader.
    boolean up = cluster.ownShard().live() && (elected || !primary.equals(cluster.self()));
    return port == 0 ? null : new Instance(primary.id(), address(primary, port), up);
  }

  /** Where clients should connect now; null while this node knows no primary. */
  @Nullable Endpoint masterAddress() {
    Instance master = master();
    return master != null && master.up() ? master.address() : null;
  }

  List<Instance> replicas() {
    if (namesEndpoint()) {
      return List.of();
    }
    return cluster.ownShard().replicas().stream()
        .map(node -> new Instance(node.id(), replicaAddress(node), node.online()))
        .toList();
  }

  /** The other data nodes, at the kind of port that the asking client uses. */
  List<Instance> sentinels(boolean onSentinelPort) {
    List<Instance> sentinels = new ArrayList<>();
    for (ClusterNode node : cluster.ownShard().nodes()) {
      int port = onSentinelPort ? endpoints(node).sentinelPort() : node.announced().port();
      if (port != 0 && !node.equals(cluster.self())) {
        sentinels.add(new Instance(node.id(), address(node, port), node.online()));
      }
    }
    return sentinels;
  }

  boolean lacksEndpoint() {
    return namesEndpoint() && endpoints(cluster.self()).endpointPort() == 0 && master() == null;
  }

  private boolean namesEndpoint() {
    return cluster.ownShard().slots().size() < SlotSet.COUNT
        || (prefersEndpoint && endpoints(cluster.self()).endpointPort() != 0);
  }

  private Endpoint replicaAddress(ClusterNode node) {
    Endpoint replica = endpoints(node).asReplica();
    return replica.host().equals(node.announced().host()) ? address(node, replica.port()) : replica;
  }

  private Endpoint address(ClusterNode node, int port) {
    boolean byName = cluster.endpoints() == ClusterView.Endpoints.HOSTNAME;
    return node.announced().overriddenBy(byName ? node.hostname() : "", port);
  }

  private NodeEndpoints endpoints(ClusterNode node) {
    Endpoint known = node.announced();
    return declared.getOrDefault(node.id(), new NodeEndpoints(known, known, known, "", 0, 0));
  }
}
