package io.engramdb.control.cluster;

import io.engramdb.control.model.Cluster;
import io.engramdb.control.multiregion.ClusterOperations;

/** Validates, describes and updates regional clusters as the actions on single clusters do. */
public record RegionalOperations(ClusterChanges changes, ClusterQueries queries)
    implements ClusterOperations {
  @Override
  public void requireValidSize(String nodeType, int shards) {
    changes.validator().requireValidSize(nodeType, shards);
  }

  @Override
  public Object allowedUpdates(String nodeType) {
    return queries.allowedTypes(nodeType, queries.nodeTypes().get(nodeType).heapBytes());
  }

  @Override
  public Status status(Cluster cluster) {
    ClusterViews.View view = queries.views().view(cluster, false);
    return new Status(view.status(), view.statusReason());
  }

  @Override
  public void check(Cluster cluster, Change change) {
    changes.checkWithReconciler(request(cluster, change));
  }

  @Override
  public void update(Cluster cluster, Change change) {
    changes.update(request(cluster, change));
  }

  static ClusterChanges.Update request(Cluster cluster, Change change) {
    Integer shards = change.shards();
    return new ClusterChanges.Update(
        cluster.name(),
        /* description= */ null,
        /* securityGroupIds= */ null,
        /* maintenanceWindow= */ null,
        /* snsTopicArn= */ null,
        /* snsTopicStatus= */ null,
        /* parameterGroupName= */ null,
        /* snapshotWindow= */ null,
        /* snapshotRetentionLimit= */ null,
        change.nodeType(),
        /* engine= */ null,
        change.engineVersion(),
        /* replicaConfiguration= */ null,
        shards == null ? null : new ClusterChanges.Shards(shards),
        /* singleNode= */ null,
        /* dataTiering= */ null,
        /* aclName= */ null,
        /* ipDiscovery= */ null);
  }
}
