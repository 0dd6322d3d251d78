package io.engramdb.control.model;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.store.Store;
import io.engramdb.control.store.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The tables of all resources, and the queries that span several of them. */
public record Resources(
    Store store,
    Table<Cluster> clusters,
    Table<Snapshot> snapshots,
    Table<User> users,
    Table<Acl> acls,
    Table<ParameterGroup> parameterGroups,
    Table<SubnetGroup> subnetGroups,
    Table<SecurityGroup> securityGroups,
    Table<BackupKey> backupKeys,
    Table<AccessKey> accessKeys,
    Table<ServiceUpdate> serviceUpdates,
    Table<PolicyChange> policyChanges) {

  public Resources(Store store) {
    this(
        store,
        new Table<>(store, "Cluster", Cluster.class),
        new Table<>(store, "Snapshot", Snapshot.class),
        new Table<>(store, "User", User.class),
        new Table<>(store, "ACL", Acl.class),
        new Table<>(store, "ParameterGroup", ParameterGroup.class),
        new Table<>(store, "SubnetGroup", SubnetGroup.class),
        new Table<>(store, "SecurityGroup", SecurityGroup.class),
        new Table<>(store, "BackupKey", BackupKey.class),
        new Table<>(store, "AccessKey", AccessKey.class),
        new Table<>(store, "ServiceUpdate", ServiceUpdate.class),
        new Table<>(store, "PolicyChange", PolicyChange.class));
  }

  public Table<AppliedPolicy> appliedPolicies() {
    return new Table<>(store, "AppliedPolicy", AppliedPolicy.class);
  }

  public Table<Autoscaling> autoscaling() {
    return new Table<>(store, "Autoscaling", Autoscaling.class);
  }

  public Optional<Autoscaling> autoscalingOf(Cluster cluster) {
    return autoscaling().find(cluster.name()).filter(each -> each.clusterId().equals(cluster.id()));
  }

  public Table<NodeNames> nodeNames() {
    return new Table<>(store, "NodeNames", NodeNames.class);
  }

  public Table<MultiRegionCluster> multiRegionClusters() {
    return new Table<>(store, "MultiRegionCluster", MultiRegionCluster.class);
  }

  public Table<MultiRegionParameterGroup> multiRegionParameterGroups() {
    return new Table<>(store, "MultiRegionParameterGroup", MultiRegionParameterGroup.class);
  }

  public Table<RegionalCluster> regionalClusters() {
    return new Table<>(store, "RegionalCluster", RegionalCluster.class);
  }

  /** Returns nothing for a cluster that has left its Multi-Region cluster, or never had one. */
  public Optional<RegionalCluster> membershipOf(Cluster cluster) {
    return regionalClusters().find(cluster.name()).filter(member -> !member.hasLeft());
  }

  public Optional<MultiRegionCluster> multiRegionOf(Cluster cluster) {
    return membershipOf(cluster)
        .flatMap(member -> multiRegionClusters().find(member.multiRegionCluster()));
  }

  public List<RegionalCluster> regionsOf(String multiRegionCluster) {
    return regionalClusters().all().stream()
        .filter(each -> !each.hasLeft() && each.multiRegionCluster().equals(multiRegionCluster))
        .toList();
  }

  /** Users that were deleted while nodes still knew them. */
  public Table<User> deletedUsers() {
    return new Table<>(store, "DeletedUser", User.class);
  }

  public Cluster runningCluster(String name) {
    Cluster cluster = clusters.referenced(name);
    if (!cluster.isRunning()) {
      throw cluster.invalidState("has status " + cluster.phase().label());
    }
    return cluster;
  }

  /** Returns a cluster that can start an operation. */
  public Cluster idleCluster(String name) {
    Cluster cluster = runningCluster(name);
    cluster.requireNoOperation();
    if (isSnapshotting(cluster)) {
      throw cluster.invalidState("is snapshotting. Wait until it is available");
    }
    return cluster;
  }

  public Snapshot readableSnapshot(String name) {
    Snapshot snapshot = snapshots.referenced(name);
    if (!snapshot.isReadable()) {
      throw snapshot.invalidState(snapshot.status());
    }
    if (snapshot.automated() && !clusters.get(snapshot.cluster().name()).isRunning()) {
      throw snapshot.invalidState("being deleted with its cluster");
    }
    return snapshot;
  }

  /** Checks the stored policy of these clusters, and marks it as not yet applied. */
  public void policyChanged(List<String> clusterNames) {
    for (String name : clusterNames) {
      Cluster cluster = clusters.get(name);
      if (!cluster.site().tls() && !tokenUsersOf(cluster).isEmpty()) {
        throw ApiException.invalidCombination(
            "Users of type iam need TLS, which cluster " + name + " does not have.");
      }
      policyChanges.put(new PolicyChange(name, UUID.randomUUID()));
    }
  }

  public boolean isPolicyPending(String clusterName) {
    return policyChanges.find(clusterName).isPresent()
        && clusters.find(clusterName).filter(Cluster::isRunning).isPresent();
  }

  /** Returns the status of a user, ACL or security group that these clusters use. */
  public String policyStatus(List<String> clusterNames) {
    return clusterNames.stream().anyMatch(this::isPolicyPending) ? "modifying" : "active";
  }

  public List<User> usersOf(Cluster cluster) {
    String acl = cluster.options().acl();
    return acl == null ? List.of() : acls.get(acl).userNames().stream().map(users::get).toList();
  }

  public List<String> tokenUsersOf(Cluster cluster) {
    return usersOf(cluster).stream()
        .filter(user -> user.authentication() == User.Authentication.IAM)
        .map(User::name)
        .toList();
  }

  public List<Snapshot> snapshotsWithTask() {
    return snapshots.having("Task");
  }

  public List<Snapshot> automatedSnapshots(Cluster cluster) {
    return snapshots.all().stream()
        .filter(each -> each.automated() && each.cluster().id().equals(cluster.id()))
        .toList();
  }

  public boolean isSnapshotting(Cluster cluster) {
    return snapshotsWithTask().stream()
        .anyMatch(
            each ->
                each.task() instanceof Snapshot.Take && each.cluster().id().equals(cluster.id()));
  }

  /** Returns the sources of the restores that are running. */
  public List<RestoreSource> restores() {
    List<RestoreSource> sources = new ArrayList<>();
    for (Cluster cluster : clusters.all()) {
      if (cluster.operation() instanceof Operation.Create create && create.source() != null) {
        sources.add(create.source());
      }
    }
    return sources;
  }

  /** Returns whether a task or a restore is writing or reading the snapshot. */
  public boolean isInUse(Snapshot snapshot) {
    return snapshot.task() != null
        || restores().contains(new RestoreSource.NamedSnapshot(snapshot.name()))
        || snapshotsWithTask().stream()
            .anyMatch(each -> new Snapshot.Copy(snapshot.name()).equals(each.task()))
        || clusters.all().stream()
            .anyMatch(
                each ->
                    each.operation() instanceof Operation.Delete delete
                        && snapshot.name().equals(delete.finalSnapshot()));
  }

  /** Refuses to delete a resource that others refer to. */
  public static void requireUnused(String faultType, String name, List<String> referrers) {
    if (!referrers.isEmpty()) {
      throw new ApiException(faultType, name + " is used by " + String.join(", ", referrers) + ".");
    }
  }
}
