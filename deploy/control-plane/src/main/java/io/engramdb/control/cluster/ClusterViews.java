package io.engramdb.control.cluster;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.maintenance.ServiceUpdates;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Operation;
import io.engramdb.control.model.Resources;
import io.engramdb.control.parameter.EngineVersion;
import io.engramdb.control.platform.ClusterHandle;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.platform.Topology;
import io.engramdb.control.tag.Tags;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Renders a cluster as the API's {@code Cluster} shape. */
public record ClusterViews(
    Resources resources, ClusterHandles handles, ServiceUpdates updates, Tags tags) {

  record Endpoint(String address, int port) {
    static @Nullable Endpoint ifOpen(String address, int port) {
      return port == 0 ? null : new Endpoint(address, port);
    }
  }

  record Node(
      String name, String status, String availabilityZone, Instant createTime, Endpoint endpoint) {}

  record Shard(String name, String status, String slots, List<Node> nodes, int numberOfNodes) {}

  record Membership(String securityGroupId, String status) {}

  record OperationView(String description, String step, int percent, Instant startTime) {}

  record View(
      String name,
      String description,
      String status,
      @Nullable String statusReason,
      @Nullable OperationView operation,
      @Nullable Map<String, Object> pendingUpdates,
      int numberOfShards,
      int numReplicasPerShard,
      boolean singleNode,
      @Nullable List<Shard> shards,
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

  public Object summary(Cluster cluster) {
    return view(cluster, false);
  }

  View view(Cluster cluster, boolean withShards) {
    Topology topology = handles.topology(cluster);
    Cluster.Site site = cluster.site();
    Cluster.Address address = site.address();
    Cluster.Shape shape = cluster.shape();
    Cluster.Options options = cluster.options();
    boolean pending = resources.isPolicyPending(cluster.name());
    String topicStatus = options.topicActive() ? "ACTIVE" : "INACTIVE";
    return new View(
        cluster.name(),
        options.description(),
        status(cluster, pending || !topology.isServing()),
        cluster.isIdle() && !topology.isServing() ? "A shard has no primary." : cluster.failure(),
        operation(cluster),
        pendingUpdates(cluster),
        shape.shards(),
        shape.replicas(),
        shape.singleNode(),
        withShards ? topology.shards().stream().map(shard -> shard(cluster, shard)).toList() : null,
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
        cluster.securityGroups().stream()
            .map(id -> new Membership(id, pending ? "modifying" : "active"))
            .toList(),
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
        options.acl(),
        options.autoUpgrade(),
        Boolean.toString(shape.isTiered()),
        address.family(),
        address.family());
  }

  private String status(Cluster cluster, boolean converging) {
    if (!cluster.isRunning()) {
      return cluster.phase().label();
    }
    if (converging || !cluster.isIdle()) {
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
          case Operation.Failover failover -> "Failing over from " + failover.primary();
          case Operation.Upgrade upgrade -> "Upgrading to " + upgrade.serviceUpdate();
          case Operation.Delete _ -> "Deleting";
        };
    ClusterHandle.CurrentStep step = handles.of(cluster).currentStep();
    return new OperationView(
        description, step.description(), step.percent(), operation.startTime());
  }

  private @Nullable Map<String, Object> pendingUpdates(Cluster cluster) {
    Map<String, Object> pending = new TreeMap<>();
    if (cluster.operation() instanceof Operation.Reshape reshape
        && reshape.previous().shards() != cluster.shape().shards()) {
      pending.put(
          "Resharding",
          Map.of(
              "SlotMigration",
              Map.of("ProgressPercentage", handles.of(cluster).currentStep().percent())));
    }
    updates.pending(cluster).ifPresent(update -> pending.put("ServiceUpdates", List.of(update)));
    return pending.isEmpty() ? null : pending;
  }

  /** Omits log voters: clients derive the number of replicas from the number of nodes. */
  private static Shard shard(Cluster cluster, Topology.Shard shard) {
    List<Node> nodes =
        shard.dataNodes().stream()
            .map(
                node ->
                    new Node(
                        node.name(),
                        availability(node.online()),
                        node.zone(),
                        cluster.createTime(),
                        new Endpoint(node.address(), node.port())))
            .toList();
    return new Shard(
        shard.name(),
        availability(shard.primary().isPresent()),
        shard.slots(),
        nodes,
        nodes.size());
  }

  private static String availability(boolean available) {
    return available ? "available" : "unavailable";
  }
}
