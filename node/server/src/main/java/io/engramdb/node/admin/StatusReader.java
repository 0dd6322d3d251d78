package io.engramdb.node.admin;

import static io.engramdb.node.command.CommandFlag.ADMIN;
import static io.engramdb.node.command.CommandFlag.LOADING;
import static io.engramdb.node.command.CommandFlag.NOSCRIPT;
import static io.engramdb.node.command.CommandFlag.STALE;
import static io.engramdb.node.command.CommandFlag.WHILE_REPLAYING;

import io.engramdb.node.admin.v1.CatalogInfo;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.ShardInfo;
import io.engramdb.node.base.BuildInfo;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.command.ArchiveStatus;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.CatalogState;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.LoadStatus;
import io.engramdb.node.command.Restriction;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.command.SnapshotStatus;
import io.engramdb.node.command.Traits;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.metrics.MetricSource;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.ratis.RatisTxLog;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Builds the status of a data node or snapshotter, for the admin API and {@code ENGRAM STATUS}.
 * Shard thread only.
 *
 * @param views the cluster view, also with cluster mode off
 * @param silent the members that do not answer the primary
 */
public record StatusReader(
    Shard shard,
    ShardStatus status,
    RatisTxLog log,
    Supplier<ClusterView> views,
    Supplier<List<MemberSetting>> members,
    Supplier<List<MemberSetting>> joining,
    Supplier<Set<String>> silent,
    List<MetricSource> sources)
    implements CommandFamily {

  @Override
  public void register(CommandTable.Builder table) {
    table.group(CommandGroup.SERVER, FeatureVersion.INITIAL).within("engram");
    table
        .other("status", "7.2.0", 2, (_, _, reply) -> reply.bulk(read().build().toByteArray()))
        .flags(ADMIN, NOSCRIPT, LOADING, STALE, WHILE_REPLAYING)
        .add(Traits.ON_ANCHOR, Restriction.NONE);
    table.topLevel();
  }

  MemberStatus.Builder read() {
    ClusterView view = views.get();
    ShardDescriptor own = view.ownShard();
    boolean recovering = log.isRecovering();
    boolean indexing = shard.state() == ShardState.FOLLOWING && shard.indexRebuilds().isRunning();
    String primary = primaryName();
    LoadStatus load = status.loadStatus();
    ArchiveStatus archive = status.archive();
    SnapshotStatus snapshots = status.snapshots();
    TransactionRecords transactions = TransactionRecords.of(shard.keyspaces());
    MemberStatus.Builder result =
        ofProcess()
            .setShardId(own.id())
            .setName(status.self().name())
            .setServing(shard.state().showsData() && !recovering && !indexing)
            .setState(recovering ? "recovering" : indexing ? "indexing" : status.stateName())
            .setPrimary(primary)
            .setTerm(status.term())
            .setCommitIndex(status.commitIndex())
            .setAppliedIndex(status.appliedIndex())
            .setLoadedBytes(
                load != null
                    ? load.loadedBytes()
                    : indexing ? shard.indexRebuilds().readBytes() : 0)
            .setSlots(own.slots().toString())
            .setMovingSlots(movingSlots().toString())
            .setUsedMemoryBytes(shard.keyspaces().usedBytes())
            .setMaxMemoryBytes(shard.dataLimitBytes())
            .setHeapBytes(shard.memory().budget().heapBytes())
            .setArchiveState(archive.word())
            .setArchiveLagMs(archive.lagMs())
            .setVerifiedBackupUnixMs(status.snapshotStore().newestMs())
            .setSnapshotRunning(snapshots.running())
            .setSnapshotUnixMs(Math.max(snapshots.startedMs(), snapshots.lastSavedMs()))
            .setOpenTransactions(transactions.openCount(own.slots().isEmpty()))
            .setHasCommittedTransactions(transactions.hasCommitted())
            .setCatalog(catalog());
    Set<String> unheard = silent.get();
    for (MemberSetting member : members.get()) {
      result.addMembers(
          describe(member, List.of())
              .setOnline(!primary.isEmpty() && !unheard.contains(member.name())));
    }
    joining.get().forEach(member -> result.addJoining(describe(member, List.of())));
    for (ShardDescriptor other : view.shards()) {
      if (!other.id().equals(own.id())) {
        result.addOtherShards(describe(other));
      }
    }
    for (MetricSource source : sources) {
      if (source instanceof StatusSource part) {
        part.describe(result);
      }
    }
    return result;
  }

  /** Starts a status with the fields that members of all roles have in common. */
  static MemberStatus.Builder ofProcess() {
    return MemberStatus.newBuilder()
        .setPid(ProcessHandle.current().pid())
        .setBuildId(BuildInfo.id())
        .setVersion(BuildInfo.version())
        .setSupportedFeatureVersion(BuildInfo.FEATURE_VERSION);
  }

  private String primaryName() {
    ShardMember primary = status.primary();
    // A deposed primary remains its own last known leader until the election ends.
    boolean deposed = status.self().equals(primary) && !shard.state().elected();
    return primary == null || deposed ? "" : primary.name();
  }

  private SlotSet movingSlots() {
    Move leaving = shard.keyspaces().slots().leaving();
    Move arriving = shard.keyspaces().slots().arriving();
    SlotSet moving = leaving == null ? SlotSet.NONE : leaving.slots();
    return arriving == null ? moving : moving.plus(arriving.slots());
  }

  private CatalogInfo.Builder catalog() {
    CatalogPort port = shard.services().catalog();
    if (port == null) {
      return CatalogInfo.newBuilder()
          .setFeatureVersion(shard.keyspaces().features().current().number());
    }
    CatalogState catalog = port.state();
    return CatalogInfo.newBuilder()
        .setActive(catalog.version() > 0)
        .setVersion(catalog.version())
        .setFeatureVersion(catalog.featureVersion())
        .setHomeShard(catalog.homeShard())
        .addAllShards(catalog.shards())
        .addAllRemovedShards(catalog.removedShards())
        .addAllPendingShards(catalog.pendingShards())
        .addAllConflictShards(catalog.conflictShards())
        .addAllConflictUsers(catalog.conflictUsers())
        .setOperation(catalog.operation());
  }

  static MemberInfo.Builder describe(MemberSetting member, List<Member> logMembers) {
    HostPort client = member.client();
    MemberRole role =
        switch (member.role()) {
          case DATA -> MemberRole.DATA;
          case LOG_VOTER -> MemberRole.LOG_VOTER;
          case SNAPSHOTTER -> MemberRole.SNAPSHOTTER;
        };
    return MemberInfo.newBuilder()
        .setName(member.name())
        .setNodeId(member.nodeId())
        .setZone(member.zone())
        .setRole(role)
        .setHost(client == null ? member.log().host() : client.host())
        .setClientPort(client == null ? 0 : client.port())
        .setLogPort(member.log().port())
        .addAllReplaced(replacedBy(member.name(), logMembers));
  }

  static List<String> replacedBy(String name, List<Member> logMembers) {
    return logMembers.stream()
        .filter(each -> each.name().equals(name))
        .flatMap(each -> each.replaced().stream())
        .toList();
  }

  private static ShardInfo describe(ShardDescriptor shard) {
    ShardInfo.Builder info =
        ShardInfo.newBuilder().setId(shard.id()).setSlots(shard.slots().toString());
    for (ClusterNode node : shard.nodes()) {
      info.addDataNodes(
          MemberInfo.newBuilder()
              .setNodeId(node.id())
              .setZone(node.zone())
              .setRole(MemberRole.DATA)
              .setHost(node.ip())
              .setClientPort(node.port())
              .setLogPort(node.busPort())
              .setOnline(shard.live() && node.online()));
    }
    return info.build();
  }
}
