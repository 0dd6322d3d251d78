package io.engramdb.control.cluster;

import io.engramdb.control.model.Cluster;
import io.engramdb.control.multiregion.ClusterOperations;

/** Changes only a cluster's number of shards, and fails as UpdateCluster would. */
public record ShardChanges(ClusterChanges changes) {
  /** Checks the quotas alone. */
  public void requireValid(Cluster cluster, int shards) {
    changes.validator().shape(cluster.shape(), request(cluster, shards));
  }

  /** Also asks the reconciler, so do not hold the store. */
  public void check(Cluster cluster, int shards) {
    changes.checkWithReconciler(request(cluster, shards));
  }

  /** Begins the operation. Call it in a transaction. */
  public void begin(Cluster cluster, int shards) {
    changes.update(request(cluster, shards));
  }

  private static ClusterChanges.Update request(Cluster cluster, int shards) {
    return RegionalOperations.request(cluster, new ClusterOperations.Change(null, shards, null));
  }
}
