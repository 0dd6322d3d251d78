package io.engramdb.control.autoscaling;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.cluster.ShardChanges;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.platform.ClusterDriver;
import io.engramdb.control.platform.ClusterHandle;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.autoscale.ScalingTarget;
import java.time.Duration;

/** Presents a cluster of either platform to the autoscaler. */
record ClusterTarget(Resources resources, ClusterHandle handle, ShardChanges changes, String name)
    implements ScalingTarget {

  private Cluster cluster() {
    return resources
        .clusters()
        .find(name)
        .orElseThrow(() -> new AdminException(Reason.NOT_FOUND, "the cluster was deleted"));
  }

  @Override
  public int shards() {
    return cluster().shape().shards();
  }

  @Override
  public boolean isChanging() {
    Cluster cluster = cluster();
    ClusterDriver driver = handle.driver();
    return !cluster.isIdle()
        || resources.isSnapshotting(cluster)
        || !driver.isConverged()
        || !driver.shape(cluster.shape()).equals(cluster.shape());
  }

  @Override
  public ObservedCluster observe() {
    try (ClusterAccess access = handle.driver().connect()) {
      return access.observe();
    }
  }

  @Override
  public MemberClient connect(ObservedMember member, Duration timeout) {
    return new MemberClient(
        handle.driver().login().at(member.info().getHost(), member.info().getClientPort()),
        timeout);
  }

  /** Only checks: {@link AutoscalingJob} stores the change in one transaction with its reason. */
  @Override
  public void scale(int from, int to) {
    try {
      changes.check(cluster(), to);
    } catch (ApiException e) {
      throw new AdminException(Reason.FAILED_PRECONDITION, e.getMessage().replaceFirst("\\.$", ""));
    }
  }
}
