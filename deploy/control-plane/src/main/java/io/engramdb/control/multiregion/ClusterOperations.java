package io.engramdb.control.multiregion;

import io.engramdb.control.model.Cluster;
import org.jspecify.annotations.Nullable;

/** What the Multi-Region actions need from the actions on single clusters. */
public interface ClusterOperations {
  /** A change of the shared settings. Null keeps a value. */
  record Change(
      @Nullable String nodeType, @Nullable Integer shards, @Nullable String engineVersion) {}

  /** The status of a cluster as DescribeClusters shows it. */
  record Status(String label, @Nullable String reason) {}

  /** Refuses a node type or a number of shards that no cluster can have. */
  void requireValidSize(String nodeType, int shards);

  /** Returns the response of ListAllowedNodeTypeUpdates for a cluster of this type. */
  Object allowedUpdates(String nodeType);

  Status status(Cluster cluster);

  /** Refuses a change that would fail. It may wait for the cluster. */
  void check(Cluster cluster, Change change);

  /** Starts a change, in the caller's transaction. */
  void update(Cluster cluster, Change change);
}
