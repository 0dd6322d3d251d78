package io.engramdb.control.cluster;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.event.Events;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Operation;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.RestoreSource;
import io.engramdb.control.model.Snapshot;
import io.engramdb.control.multiregion.Memberships;
import io.engramdb.control.platform.ClusterDriver;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.platform.Outage;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.snapshot.SnapshotActions;
import io.engramdb.control.worker.Failures;
import io.engramdb.node.admin.AdminException;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** UpdateCluster, FailoverShard and DeleteCluster. */
public record ClusterChanges(
    Resources resources,
    ClusterHandles handles,
    ClusterValidator validator,
    ClusterViews views,
    SnapshotActions snapshots,
    Memberships memberships,
    Events events,
    Clock clock) {

  /** Some SDKs omit a count of 0. */
  record Replicas(int replicaCount) {}

  record Shards(int shardCount) {}

  record Update(
      String clusterName,
      @Nullable String description,
      @Nullable List<String> securityGroupIds,
      @Nullable String maintenanceWindow,
      @Nullable String snsTopicArn,
      @Nullable String snsTopicStatus,
      @Nullable String parameterGroupName,
      @Nullable String snapshotWindow,
      @Nullable Integer snapshotRetentionLimit,
      @Nullable String nodeType,
      @Nullable String engine,
      @Nullable String engineVersion,
      @Nullable Replicas replicaConfiguration,
      @Nullable Shards shardConfiguration,
      @Nullable Boolean singleNode,
      @Nullable Boolean dataTiering,
      @Nullable String aclName,
      @Nullable String ipDiscovery)
      implements ClusterRequest {
    @Override
    public @Nullable Integer numShards() {
      return shardConfiguration == null ? null : shardConfiguration.shardCount();
    }

    @Override
    public @Nullable Integer numReplicasPerShard() {
      return replicaConfiguration == null ? null : replicaConfiguration.replicaCount();
    }
  }

  record Failover(String clusterName, String shardName) {}

  record Delete(
      String clusterName,
      @Nullable String multiRegionClusterName,
      @Nullable String finalSnapshotName) {}

  public void register(ActionDispatcher api) {
    api.write("UpdateCluster", Update.class, this::check, this::update);
    api.write(
        "FailoverShard",
        Failover.class,
        request -> handles.refresh(resources.idleCluster(request.clusterName())),
        this::failover);
    api.write("DeleteCluster", Delete.class, this::delete);
  }

  private void check(Update request) {
    Cluster old = resources.runningCluster(request.clusterName());
    memberships.checkUpdate(old, updated(old, request));
    checkWithReconciler(request);
  }

  /** Refuses at once what would fail later, such as a size that the data does not fit into. */
  void checkWithReconciler(Update request) {
    Cluster old = resources.runningCluster(request.clusterName());
    Cluster cluster = updated(old, request);
    ClusterDriver driver = handles.of(old).driver();
    try {
      if (request.aclName() != null || request.parameterGroupName() != null) {
        driver.checkPolicy(cluster.options());
      }
      if (!cluster.shape().equals(old.shape())) {
        driver.check(cluster);
      }
    } catch (AdminException e) {
      Outage outage = handles.topology(old).outage();
      if (outage != null && outage.isLasting()) {
        throw unmanageable(old, outage);
      }
      String cause = handles.explain(old, e.getMessage());
      throw Failures.isTransient(e)
          ? old.invalidState("is not ready: " + cause)
          : ApiException.invalid(cause);
    }
  }

  private static ApiException unmanageable(Cluster cluster, Outage outage) {
    return new ApiException(
        "InvalidClusterStateFault",
        "Cluster " + cluster.name() + " is not available. " + outage.message());
  }

  private Cluster updated(Cluster old, Update request) {
    ClusterValidator.requireAddressFamily(
        "IpDiscovery", request.ipDiscovery(), old.site().address());
    Cluster cluster =
        old.with(validator.shape(old.shape(), request), validator.options(old.options(), request));
    if (cluster.shape().equals(old.shape())) {
      return cluster;
    }
    if (cluster.shape().shards() != old.shape().shards()) {
      requireWithinAutoscaling(cluster);
    }
    // A change that keeps failing can be replaced, for example by the previous size.
    if (!(old.operation() instanceof Operation.Reshape) || old.failure() == null) {
      resources.idleCluster(old.name());
    }
    handles.platform().requireCapacity(cluster);
    return cluster.begin(
        new Operation.Reshape(
            clock.instant(),
            old.shape(),
            old.operation() instanceof Operation.Reshape replaced ? replaced.inForce() : null,
            false));
  }

  private void requireWithinAutoscaling(Cluster cluster) {
    try {
      resources
          .autoscalingOf(cluster)
          .ifPresent(each -> each.policy().requireAllows(cluster.shape().shards()));
    } catch (AdminException e) {
      throw ApiException.invalidCombination(
          "Cluster " + cluster.name() + ": " + e.getMessage() + ".");
    }
  }

  Object update(Update request) {
    Cluster old = resources.runningCluster(request.clusterName());
    Cluster cluster = updated(old, request);
    resources.clusters().put(cluster);
    if (request.aclName() != null
        || request.parameterGroupName() != null
        || request.securityGroupIds() != null
        || !Objects.equals(cluster.options().identity(), old.options().identity())) {
      resources.policyChanged(List.of(cluster.name()));
    }
    if (!cluster.shape().equals(old.shape())) {
      events.publish(
          cluster,
          "ClusterScalingStarted",
          "The cluster is changing to " + cluster.shape().describe() + ".");
    }
    return views.response(cluster);
  }

  private Object failover(Failover request) {
    Cluster cluster = resources.idleCluster(request.clusterName());
    Outage outage = handles.topology(cluster).outage();
    if (outage != null && outage.isLasting()) {
      throw unmanageable(cluster, outage);
    }
    Topology.Shard shard =
        handles.topology(cluster).shards().stream()
            .filter(each -> each.name().equals(request.shardName()))
            .findFirst()
            .orElseThrow(
                () ->
                    new ApiException(
                        "ShardNotFoundFault",
                        "Shard "
                            + request.shardName()
                            + " does not exist. Shards are named 0001, 0002 and so on."));
    Topology.Member primary =
        shard
            .primary()
            .orElseThrow(() -> cluster.invalidState("has no primary in shard " + shard.name()));
    if (shard.dataNodes().stream().noneMatch(node -> node.online() && !node.isPrimary())) {
      throw new ApiException("TestFailoverNotAvailableFault", "The shard has no replica online.");
    }
    return begin(cluster, new Operation.Failover(clock.instant(), primary.name()));
  }

  private Object delete(Delete request) {
    Cluster cluster = resources.clusters().get(request.clusterName());
    if (cluster.phase() == Cluster.Phase.DELETING) {
      throw cluster.invalidState("is being deleted already");
    }
    memberships.checkDeletion(cluster, request.multiRegionClusterName());
    if (resources.isSnapshotting(cluster)) {
      snapshots.cancelFailing(cluster, handles.topology(cluster).outage());
    }
    if (resources.isSnapshotting(cluster)
        || resources.automatedSnapshots(cluster).stream()
            .anyMatch(each -> !(each.task() instanceof Snapshot.Delete) && resources.isInUse(each))
        || resources.restores().stream()
            .anyMatch(
                source ->
                    source instanceof RestoreSource.PointInTime point
                        && point.cluster().equals(cluster.name()))) {
      throw cluster.invalidState("has backups that are being written or read");
    }
    String finalSnapshot = request.finalSnapshotName();
    if (finalSnapshot != null) {
      finalSnapshot = snapshots.requestFinal(cluster.name(), finalSnapshot);
    }
    return begin(cluster, new Operation.Delete(clock.instant(), finalSnapshot));
  }

  private Object begin(Cluster cluster, Operation operation) {
    Cluster busy = cluster.begin(operation);
    resources.clusters().put(busy);
    return views.response(busy);
  }
}
