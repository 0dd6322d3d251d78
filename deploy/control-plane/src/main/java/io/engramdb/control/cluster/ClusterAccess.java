package io.engramdb.control.cluster;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How to reach a cluster's data nodes as the management user. Never leaves the process.
 *
 * @param caFile null without TLS
 */
public record ClusterAccess(
    List<Node> nodes, @Nullable Path caFile, @Nullable String user, @Nullable String password) {
  /** A data node, with the slots of its shard. */
  public record Node(
      String name,
      String shard,
      String slots,
      String host,
      int port,
      boolean primary,
      boolean online) {}

  @Override
  public String toString() {
    return nodes.toString();
  }
}
