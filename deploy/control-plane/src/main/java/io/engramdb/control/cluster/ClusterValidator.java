package io.engramdb.control.cluster;

import static io.engramdb.control.api.ApiException.require;
import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Names;
import io.engramdb.control.event.Topics;
import io.engramdb.control.maintenance.MaintenanceWindow;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.network.SecurityGroupActions;
import io.engramdb.control.parameter.EngineVersion;
import io.engramdb.snapshot.retention.SnapshotWindow;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Merges a request into a cluster's settings and refuses invalid results. */
public record ClusterValidator(Resources resources, NodeTypes nodeTypes) {
  private static final int MAX_SHARDS = 32;
  private static final int MAX_REPLICAS = 5;
  private static final int MAX_NODES = 90;
  private static final int MAX_RETENTION_DAYS = 35;

  Cluster.Shape shape(Cluster.Shape old, ClusterRequest request) {
    int shards = requireNonNullElse(request.numShards(), old.shards());
    int replicas = requireNonNullElse(request.numReplicasPerShard(), old.replicas());
    int retention = requireNonNullElse(request.snapshotRetentionLimit(), old.retentionDays());
    boolean singleNode =
        requireNonNullElse(request.singleNode(), old.singleNode() && replicas == 0);
    requireValidShards(shards);
    require(
        replicas >= 0 && replicas <= Math.max(MAX_REPLICAS, old.replicas()),
        "A shard has 0 to " + MAX_REPLICAS + " replicas.");
    require(
        retention >= 0 && retention <= MAX_RETENTION_DAYS,
        "SnapshotRetentionLimit is 0 to " + MAX_RETENTION_DAYS + " days.");
    if (singleNode && replicas > 0) {
      throw ApiException.invalidCombination("SingleNode needs 0 replicas.");
    }
    if (shards * (replicas + 1) > Math.max(MAX_NODES, old.dataNodes())) {
      throw new ApiException(
          "NodeQuotaForClusterExceededFault", "A cluster has at most " + MAX_NODES + " nodes.");
    }
    String type = requireNonNullElse(request.nodeType(), old.nodeType());
    boolean keepsHeap =
        request.nodeType() == null
            || (type.equals(old.nodeType()) && type.startsWith(Cluster.Shape.CUSTOM_TYPE));
    long heap = keepsHeap ? old.heapBytes() : nodeTypes.get(type).heapBytes();
    long flash = 0;
    if (requireNonNullElse(request.dataTiering(), old.isTiered())) {
      flash = keepsHeap && old.isTiered() ? old.flashBytes() : nodeTypes.flashBytes(type, heap);
    }
    return new Cluster.Shape(
        type,
        heap,
        flash,
        shards,
        replicas,
        singleNode,
        request.snapshotWindow() == null
            ? old.snapshotWindow()
            : snapshotWindow(request.snapshotWindow()),
        retention);
  }

  void requireValidSize(String nodeType, int shards) {
    nodeTypes.get(nodeType);
    requireValidShards(shards);
  }

  private static void requireValidShards(int shards) {
    require(shards >= 1, "A cluster has at least one shard.");
    if (shards > MAX_SHARDS) {
      throw new ApiException(
          "ShardsPerClusterQuotaExceededFault", "A cluster has at most " + MAX_SHARDS + " shards.");
    }
  }

  Cluster.Options options(Cluster.Options old, ClusterRequest request) {
    String window = requireNonNullElse(request.maintenanceWindow(), old.maintenanceWindow());
    MaintenanceWindow.parse(window);
    String topic = old.topic();
    if (request.snsTopicArn() != null) {
      topic = request.snsTopicArn().isEmpty() ? null : Topics.validate(request.snsTopicArn());
    }
    EngineVersion version = version(old, request);
    boolean sameVersion = version.equals(EngineVersion.resolve(old.engine(), old.engineVersion()));
    return new Cluster.Options(
        Names.description(request.description(), old.description()),
        request.aclName() == null
            ? old.acl()
            : resources.acls().referenced(request.aclName()).name(),
        request.parameterGroupName() == null
            ? old.parameterGroup()
            : resources.parameterGroups().referenced(request.parameterGroupName()).name(),
        request.securityGroupIds() == null
            ? old.securityGroups()
            : securityGroups(request.securityGroupIds()),
        window.toLowerCase(Locale.ROOT),
        old.autoUpgrade(),
        topic,
        topicActive(old, request) && topic != null,
        version.engine(),
        version.engineVersion(),
        sameVersion ? old.identity() : version.identity());
  }

  static void requireAddressFamily(String field, @Nullable String value, Cluster.Address address) {
    require(
        value == null || value.equals(address.family()),
        "%s must be %s, because the nodes listen on %s."
            .formatted(field, address.family(), address.host()));
  }

  private static boolean topicActive(Cluster.Options old, ClusterRequest request) {
    String status = request.snsTopicStatus();
    if (status == null) {
      return request.snsTopicArn() != null || old.topicActive();
    }
    require(status.matches("(?i)(in)?active"), "SnsTopicStatus is active or inactive.");
    return status.equalsIgnoreCase("active");
  }

  private static EngineVersion version(Cluster.Options old, ClusterRequest request) {
    EngineVersion current = EngineVersion.resolve(old.engine(), old.engineVersion());
    String engine = requireNonNullElse(request.engine(), old.engine());
    if (request.engineVersion() == null && engine.equalsIgnoreCase(old.engine())) {
      return current;
    }
    EngineVersion wanted = EngineVersion.resolve(engine, request.engineVersion());
    if (wanted.isOlderThan(current)) {
      throw ApiException.invalidCombination("The engine version cannot be lowered.");
    }
    return wanted;
  }

  private List<String> securityGroups(List<String> ids) {
    require(
        ids.size() <= SecurityGroupActions.MAX_PER_CLUSTER,
        "A cluster has at most " + SecurityGroupActions.MAX_PER_CLUSTER + " security groups.");
    return ids.stream().map(this::securityGroup).distinct().toList();
  }

  private String securityGroup(String id) {
    return resources
        .securityGroups()
        .find(id)
        .orElseThrow(
            () ->
                ApiException.invalid(
                    "Security group "
                        + id
                        + " does not exist. Create it with: engram api CreateSecurityGroup"))
        .name();
  }

  private static String snapshotWindow(String window) {
    try {
      SnapshotWindow.parse(window);
      return window;
    } catch (IllegalArgumentException e) {
      throw ApiException.invalid("SnapshotWindow: " + e.getMessage());
    }
  }
}
