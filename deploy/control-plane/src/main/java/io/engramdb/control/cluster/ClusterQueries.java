package io.engramdb.control.cluster;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.Paged;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.model.Snapshot;
import io.engramdb.control.platform.BackupStatus;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.platform.NodeNaming;
import io.engramdb.control.platform.Outage;
import io.engramdb.control.platform.Topology;
import io.engramdb.node.orchestration.ZoneTolerance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The actions that describe clusters and node types. */
public record ClusterQueries(
    Resources resources, ClusterHandles handles, ClusterViews views, NodeTypes nodeTypes) {

  record Describe(
      @Nullable String clusterName,
      boolean showShardDetails,
      @Nullable Integer maxResults,
      @Nullable String nextToken)
      implements Paged {}

  record OneCluster(String clusterName) {}

  record AllowedTypes(List<String> scaleUpNodeTypes, List<String> scaleDownNodeTypes) {}

  record ShardHealth(
      String name,
      String slots,
      boolean serving,
      int voters,
      long votersOnline,
      boolean survivesZoneLoss,
      @Nullable Instant lastBackupTime,
      @Nullable Instant lastVerifiedTime,
      @Nullable Instant archiveCoveredTime,
      @Nullable Long archiveLagSeconds,
      @Nullable String backupError,
      List<MemberHealth> members) {}

  /** The member name is that of its directory or pod, and the one that the command line takes. */
  record MemberHealth(
      String name,
      String memberName,
      String zone,
      Topology.MemberRole role,
      boolean online,
      String address,
      int port,
      @Nullable Long processId,
      @Nullable String offlineReason,
      Topology.@Nullable Restart restart) {}

  record Health(
      @Nullable Instant observedTime,
      @Nullable String caFile,
      @Nullable String caCertificate,
      List<ShardHealth> shards) {}

  public void register(ActionDispatcher api) {
    api.read("DescribeClusters", Describe.class, this::describe);
    api.read("DescribeClusterHealth", OneCluster.class, this::health);
    api.read("ListAllowedNodeTypeUpdates", OneCluster.class, this::allowedTypes);
    api.read(
        "DescribeNodeTypes",
        Paged.All.class,
        _ -> NodeTypeCatalog.of(nodeTypes, handles.platform()));
  }

  private Object describe(Describe request) {
    return request.page(
        "Clusters",
        resources.clusters().select(request.clusterName()),
        Cluster::name,
        cluster -> views.view(cluster, request.showShardDetails()));
  }

  private AllowedTypes allowedTypes(OneCluster request) {
    Cluster.Shape shape = resources.clusters().get(request.clusterName()).shape();
    return allowedTypes(shape.nodeType(), shape.heapBytes());
  }

  AllowedTypes allowedTypes(String nodeType, long heapBytes) {
    AllowedTypes allowed = new AllowedTypes(new ArrayList<>(), new ArrayList<>());
    for (NodeTypes.NodeType type : nodeTypes.all()) {
      if (!type.name().equals(nodeType)) {
        (type.heapBytes() < heapBytes ? allowed.scaleDownNodeTypes() : allowed.scaleUpNodeTypes())
            .add(type.name());
      }
    }
    return allowed;
  }

  private Health health(OneCluster request) {
    Cluster cluster = resources.clusters().get(request.clusterName());
    Topology topology = handles.topology(cluster);
    if (topology.shards().isEmpty()) {
      return new Health(null, null, null, List.of());
    }
    // Every snapshot is read back before it becomes available.
    Instant snapshot =
        resources.snapshots().all().stream()
            .filter(each -> each.cluster().id().equals(cluster.id()) && each.isReadable())
            .map(Snapshot::createTime)
            .max(Instant::compareTo)
            .orElse(null);
    List<ShardHealth> shards =
        topology.shards().stream().map(shard -> health(cluster, shard, snapshot)).toList();
    // Without a time, the console reports the state as unknown rather than as an outage.
    Instant time = topology.has(Outage.Kind.LOGIN_REFUSED) ? null : topology.time();
    Path authority = cluster.site().tls() ? handles.of(cluster).driver().login().authority() : null;
    try {
      return authority == null
          ? new Health(time, null, null, shards)
          : new Health(
              time,
              handles.platform().sharesFiles() ? authority.toString() : null,
              Files.readString(authority),
              shards);
    } catch (IOException e) {
      throw cluster.invalidState("has no readable CA certificate");
    }
  }

  private ShardHealth health(Cluster cluster, Topology.Shard shard, @Nullable Instant snapshot) {
    List<ZoneTolerance.Voter> voters =
        shard.members().stream()
            .filter(member -> member.role() != Topology.MemberRole.SNAPSHOTTER)
            .map(
                member ->
                    new ZoneTolerance.Voter(member.zone(), member.isDataNode(), member.online()))
            .toList();
    BackupStatus backup =
        cluster.shape().retentionDays() == 0
            ? BackupStatus.NONE
            : BackupStatus.read(handles.of(cluster), shard);
    String error = backup.snapshotError() != null ? backup.snapshotError() : backup.archiveError();
    NodeNaming names = handles.of(cluster).names();
    return new ShardHealth(
        shard.name(),
        shard.slots(),
        shard.primary().isPresent(),
        voters.size(),
        voters.stream().filter(ZoneTolerance.Voter::up).count(),
        ZoneTolerance.of(voters) > 0,
        later(snapshot, backup.lastSnapshot()),
        later(snapshot, backup.lastVerified()),
        backup.archivedUntil(),
        backup.archiveLagSeconds(),
        error == null ? null : handles.explain(cluster, error),
        shard.members().stream()
            .map(
                each ->
                    new MemberHealth(
                        names.of(each.name()),
                        each.name(),
                        each.zone(),
                        each.role(),
                        each.online(),
                        each.address(),
                        each.port(),
                        each.processId(),
                        each.online() ? null : handles.explain(cluster, each.detail()),
                        each.restart()))
            .toList());
  }

  private static @Nullable Instant later(@Nullable Instant a, @Nullable Instant b) {
    return a == null || (b != null && b.isAfter(a)) ? b : a;
  }
}
