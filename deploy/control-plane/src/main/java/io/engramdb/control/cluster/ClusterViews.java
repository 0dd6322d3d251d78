package io.engramdb.control.cluster;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.maintenance.ServiceUpdates;
import io.engramdb.control.model.AppliedPolicy;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.InForce;
import io.engramdb.control.model.Operation;
import io.engramdb.control.model.RegionalCluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.parameter.EngineVersion;
import io.engramdb.control.platform.ClusterHandle;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.platform.OperationSteps;
import io.engramdb.control.platform.Outage;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.tag.Tags;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Renders a cluster as the API's {@code Cluster} shape. */
public record ClusterViews(
    Resources resources, ClusterHandles handles, ServiceUpdates updates, Tags tags) {

  record Endpoint(String address, int port) {
    static @Nullable Endpoint ifOpen(String address, int port) {
      return port == 0 ? null : new Endpoint(address, port);
    }
  }

  record Membership(String securityGroupId, String status) {}

  record OperationView(
      String description,
      List<String> completedSteps,
      String step,
      String waitingFor,
      int percent,
      Instant startTime) {}

  record View(
      String name,
      String description,
      String status,
      @Nullable String statusReason,
      @Nullable OperationView operation,
      @Nullable Map<String, Object> pendingUpdates,
      @Nullable String multiRegionClusterName,
      int numberOfShards,
      int numReplicasPerShard,
      boolean singleNode,
      @Nullable List<ShardViews.Shard> shards,
      String availabilityMode,
      Endpoint clusterEndpoint,
      @Nullable Endpoint proxyEndpoint,
      @Nullable Endpoint sentinelEndpoint,
      String nodeType,
      String engine,
      String engineVersion,
      String enginePatchVersion,
      @Nullable String parameterGroupName,
      String parameterGroupStatus,
      List<Membership> securityGroups,
      @Nullable String subnetGroupName,
      boolean tlsEnabled,
      @Nullable String kmsKeyId,
      @Nullable String diskEncryption,
      String arn,
      @Nullable String snsTopicArn,
      @Nullable String snsTopicStatus,
      int snapshotRetentionLimit,
      String maintenanceWindow,
      String snapshotWindow,
      @Nullable String aclName,
      boolean autoMinorVersionUpgrade,
      String dataTiering,
      String networkType,
      String ipDiscovery) {}

  Object response(Cluster cluster) {
    return Map.of("Cluster", summary(cluster));
  }

  /** Repeats the requested settings, because controllers copy a response into their specs. */
  public Object summary(Cluster cluster) {
    return view(cluster, cluster.shape(), Optional.empty(), false);
  }

  /** Shows the settings that are in force. */
  View view(Cluster cluster, boolean withShards) {
    return view(
        cluster,
        shapeInForce(cluster),
        new InForce(resources).superseded(cluster.name()),
        withShards);
  }

  private View view(
      Cluster cluster,
      Cluster.Shape shape,
      Optional<AppliedPolicy> superseded,
      boolean withShards) {
    Topology topology = handles.topology(cluster);
    Cluster.Site site = cluster.site();
    Cluster.Address address = site.address();

    Cluster.Options options = cluster.options();
    boolean pending = resources.isPolicyPending(cluster.name());
    String topicStatus = options.topicActive() ? "ACTIVE" : "INACTIVE";
    return new View(
        cluster.name(),
        options.description(),
        status(cluster, topology, pending),
        reason(cluster, topology, pending),
        operation(cluster),
        pendingUpdates(cluster),
        resources.membershipOf(cluster).map(RegionalCluster::multiRegionCluster).orElse(null),
        shape.shards(),
        shape.replicas(),
        shape.singleNode(),
        withShards ? shards(cluster) : null,
        spansZones(cluster, topology) ? "multiaz" : "singleaz",
        new Endpoint(address.host(), address.port()),
        Endpoint.ifOpen(
            requireNonNullElse(address.proxyHost(), address.host()), address.proxyPort()),
        Endpoint.ifOpen(
            requireNonNullElse(address.sentinelHost(), address.host()), address.sentinelPort()),
        shape.nodeType(),
        options.engine(),
        options.engineVersion(),
        EngineVersion.resolve(options.engine(), options.engineVersion()).enginePatchVersion(),
        options.parameterGroup(),
        pending ? "applying" : "in-sync",
        memberships(cluster, superseded, pending),
        site.subnetGroup(),
        site.tls(),
        site.kmsKeyId(),
        handles.of(cluster).encryption().status(),
        tags.arn(cluster),
        options.topic(),
        options.topic() == null ? null : topicStatus,
        shape.retentionDays(),
        options.maintenanceWindow(),
        shape.snapshotWindow(),
        superseded.isPresent() ? superseded.get().acl() : options.acl(),
        options.autoUpgrade(),
        Boolean.toString(shape.isTiered()),
        address.family(),
        address.family());
  }

  private Cluster.Shape shapeInForce(Cluster cluster) {
    return cluster.operation() instanceof Operation.Reshape reshape
        ? reshape.inForce()
        : requireNonNullElse(handles.of(cluster).outgoingShape(), cluster.shape());
  }

  /** A cluster that is being deleted keeps the shards that were last observed. */
  private List<ShardViews.Shard> shards(Cluster cluster) {
    ClusterHandle handle = handles.of(cluster);
    boolean started = cluster.isRunning() || cluster.phase() == Cluster.Phase.DELETING;
    return new ShardViews(
            cluster,
            started ? handle.topology() : Topology.UNKNOWN,
            handle.names(),
            resources.nodeNames().find(cluster.name()).isPresent())
        .render();
  }

  private static List<Membership> memberships(
      Cluster cluster, Optional<AppliedPolicy> superseded, boolean pending) {
    return Stream.concat(
            cluster.securityGroups().stream()
                .map(id -> new Membership(id, pending ? "modifying" : "active")),
            superseded.map(AppliedPolicy::securityGroups).orElse(List.of()).stream()
                .filter(id -> !cluster.securityGroups().contains(id))
                .map(id -> new Membership(id, "removing")))
        .toList();
  }

  private @Nullable String reason(Cluster cluster, Topology topology, boolean pending) {
    ClusterHandle handle = handles.of(cluster);
    Outage outage = cluster.isRunning() ? topology.outage() : null;
    if (outage != null && outage.isLasting()) {
      return outage.message();
    }
    if (outage != null && cluster.isIdle()) {
      return handle.explain(outage.message());
    }
    String policyFailure = pending ? handle.policyFailure() : null;
    return policyFailure != null && (cluster.isIdle() || cluster.failure() == null)
        ? policyFailure
        : cluster.failure();
  }

  private String status(Cluster cluster, Topology topology, boolean pending) {
    if (!cluster.isRunning()) {
      return cluster.phase().label();
    }
    if (cluster.isIdle() && topology.has(Outage.Kind.STOPPED)) {
      return "stopped";
    }
    if (pending
        || !topology.isServing()
        || !cluster.isIdle()
        || handles.of(cluster).outgoingShape() != null) {
      return "updating";
    }
    return resources.isSnapshotting(cluster) ? "snapshotting" : "available";
  }

  private static boolean spansZones(Cluster cluster, Topology topology) {
    return cluster.shape().replicas() > 0
        && topology.members().stream().map(Topology.Member::zone).distinct().count() != 1;
  }

  private @Nullable OperationView operation(Cluster cluster) {
    Operation operation = cluster.operation();
    if (operation == null) {
      return null;
    }
    String description =
        switch (operation) {
          case Operation.Create create -> create.source() == null ? "Creating" : "Restoring";
          case Operation.Adopt _ -> "Adopting";
          case Operation.Reshape _ -> "Changing to " + cluster.shape().describe();
          case Operation.Failover failover ->
              "Failing over from " + handles.of(cluster).names().of(failover.primary());
          case Operation.Upgrade upgrade -> "Upgrading to " + upgrade.serviceUpdate();
          case Operation.Delete _ -> "Deleting";
        };
    OperationSteps steps = handles.of(cluster).steps();
    return new OperationView(
        description,
        steps.completed().stream().map(step -> handles.explain(cluster, step)).toList(),
        handles.explain(cluster, steps.current()),
        handles.explain(cluster, steps.obstacle()),
        steps.percent(),
        operation.startTime());
  }

  private @Nullable Map<String, Object> pendingUpdates(Cluster cluster) {
    Map<String, Object> pending = new TreeMap<>();
    Cluster.Shape inForce = shapeInForce(cluster);
    Map<String, Object> settings = settings(cluster.shape());
    settings.entrySet().removeAll(settings(inForce).entrySet());
    if (!settings.isEmpty()) {
      pending.put("Settings", settings);
    }
    String acl = cluster.options().acl();
    if (acl != null
        && resources.isPolicyPending(cluster.name())
        && resources
            .appliedPolicies()
            .find(cluster.name())
            .filter(applied -> acl.equals(applied.acl()))
            .isEmpty()) {
      pending.put("ACLs", Map.of("ACLToApply", acl));
    }
    if (inForce.shards() != cluster.shape().shards()) {
      pending.put(
          "Resharding",
          Map.of(
              "SlotMigration",
              Map.of("ProgressPercentage", handles.of(cluster).steps().percent())));
    }
    updates.pending(cluster).ifPresent(update -> pending.put("ServiceUpdates", List.of(update)));
    return pending.isEmpty() ? null : pending;
  }

  /** Returns the members of the view that a shape determines. */
  private static Map<String, Object> settings(Cluster.Shape shape) {
    return new TreeMap<>(
        Map.of(
            "NodeType",
            shape.nodeType(),
            "NumberOfShards",
            shape.shards(),
            "NumReplicasPerShard",
            shape.replicas(),
            "SingleNode",
            shape.singleNode(),
            "DataTiering",
            Boolean.toString(shape.isTiered()),
            "SnapshotWindow",
            shape.snapshotWindow(),
            "SnapshotRetentionLimit",
            shape.retentionDays()));
  }
}
