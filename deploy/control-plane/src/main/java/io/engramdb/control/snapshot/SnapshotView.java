package io.engramdb.control.snapshot;

import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.MultiRegionCluster;
import io.engramdb.control.model.Snapshot;
import io.engramdb.control.model.SubnetGroup;
import io.engramdb.control.platform.Topology;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The API's {@code Snapshot} shape. */
record SnapshotView(
    String name,
    String status,
    @Nullable String statusReason,
    String source,
    Instant createTime,
    @Nullable String kmsKeyId,
    String arn,
    Configuration clusterConfiguration,
    String dataTiering) {

  record Layout(@Nullable String slots, int replicaCount) {}

  record Shard(
      String name,
      Layout configuration,
      @Nullable String size,
      @Nullable Instant snapshotCreationTime) {}

  record Configuration(
      String name,
      String description,
      String nodeType,
      String engine,
      String engineVersion,
      String maintenanceWindow,
      @Nullable String topicArn,
      int port,
      @Nullable String parameterGroupName,
      @Nullable String subnetGroupName,
      String vpcId,
      int snapshotRetentionLimit,
      String snapshotWindow,
      @Nullable String aclName,
      @Nullable String kmsKeyId,
      List<Map<String, String>> securityGroups,
      @Nullable String multiRegionClusterName,
      @Nullable String multiRegionParameterGroupName,
      int numShards,
      @Nullable List<Shard> shards) {}

  static SnapshotView of(Snapshot snapshot, String arn, boolean restoring, boolean withShards) {
    Cluster cluster = snapshot.cluster();
    Cluster.Shape shape = cluster.shape();
    Cluster.Options options = cluster.options();
    List<Shard> shards = new ArrayList<>();
    for (Snapshot.Part part : snapshot.parts()) {
      shards.add(
          new Shard(
              Topology.shardName(shards.size()),
              new Layout(part.slots(), shape.replicas()),
              Math.ceilDiv(part.sizeBytes(), 1 << 20) + " MB",
              part.time()));
    }
    // Until it has its parts, a snapshot shows the shards that it will have.
    while (snapshot.parts().isEmpty() && shards.size() < shape.shards()) {
      shards.add(
          new Shard(
              Topology.shardName(shards.size()), new Layout(null, shape.replicas()), null, null));
    }
    MultiRegionCluster multiRegion = snapshot.multiRegion();
    Configuration configuration =
        new Configuration(
            cluster.name(),
            options.description(),
            shape.nodeType(),
            options.engine(),
            options.engineVersion(),
            options.maintenanceWindow(),
            options.topic(),
            cluster.site().address().port(),
            options.parameterGroup(),
            cluster.site().subnetGroup(),
            SubnetGroup.VPC_ID,
            shape.retentionDays(),
            shape.snapshotWindow(),
            options.acl(),
            cluster.site().kmsKeyId(),
            cluster.securityGroups().stream().map(id -> Map.of("SecurityGroupId", id)).toList(),
            multiRegion == null ? null : multiRegion.name(),
            multiRegion == null ? null : multiRegion.parameterGroup(),
            shards.size(),
            withShards ? shards : null);
    return new SnapshotView(
        snapshot.name(),
        restoring && snapshot.task() == null ? "restoring" : snapshot.status(),
        snapshot.failure(),
        snapshot.automated() ? "automated" : "manual",
        snapshot.createTime(),
        snapshot.kmsKeyId(),
        arn,
        configuration,
        Boolean.toString(shape.isTiered()));
  }
}
