package io.engramdb.control.cluster;

import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.platform.Topology;
import io.engramdb.node.replication.ServerAddress;
import java.util.ArrayList;
import java.util.List;

/** Finds a cluster's data nodes for the console. */
public record ClusterLocator(Resources resources, ClusterHandles handles) {
  public ClusterAccess locate(String clusterName) {
    Cluster cluster = resources.runningCluster(clusterName);
    List<ClusterAccess.Node> nodes = new ArrayList<>();
    for (Topology.Shard shard : handles.topology(cluster).shards()) {
      for (Topology.Member node : shard.dataNodes()) {
        nodes.add(
            new ClusterAccess.Node(
                handles.of(cluster).names().of(node.name()),
                shard.name(),
                shard.slots(),
                node.address(),
                node.port(),
                node.isPrimary(),
                node.online()));
      }
    }
    if (nodes.isEmpty()) {
      throw cluster.invalidState("has no known nodes");
    }
    ServerAddress login = handles.of(cluster).driver().login();
    return new ClusterAccess(
        nodes, login.tls() ? login.authority() : null, login.user(), login.password());
  }
}
