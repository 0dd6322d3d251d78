package io.engramdb.node.admin;

import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.ShardInfo;
import io.engramdb.node.base.BuildInfo;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterNode;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.ShardDescriptor;
import io.engramdb.node.command.LoadStatus;
import io.engramdb.node.command.ShardMember;
import io.engramdb.node.command.ShardStatus;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.engine.ShardSlots.Move;
import io.engramdb.node.shard.Shard;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.ratis.RatisTxLog;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Builds the status of a data node or snapshotter.
 *
 * @param views the cluster view, also with cluster mode off; called on the shard thread
 * @param silent the members that do not answer the primary; called on the shard thread
 */
public record StatusReader(
    ShardInvoker invoker,
    Shard shard,
    ShardStatus status,
    RatisTxLog log,
    Supplier<ClusterView> views,
    Supplier<List<MemberSetting>> members,
    Supplier<List<MemberSetting>> joining,
    Supplier<Set<String>> silent) {

  /** Immutable values taken on the shard thread. */
  private record Sample(
      boolean serving,
      String state,
      String primary,
      long term,
      long commitIndex,
      long appliedIndex,
      ClusterView view,
      SlotSet moving,
      Set<String> silent,
      int awaitedReaders,
      long loadedBytes) {}

  MemberStatus.Builder read() {
    Sample sample = invoker.call(this::sample);
    ShardDescriptor own = sample.view().ownShard();
    boolean recovering = log.isRecovering();
    MemberStatus.Builder result =
        ofProcess()
            .addAllRetired(log.membership().retired())
            .setShardId(own.id())
            .setName(status.self().name())
            .setServing(sample.serving() && !recovering)
            .setState(recovering ? "recovering" : sample.state())
            .setPrimary(sample.primary())
            .setTerm(sample.term())
            .setCommitIndex(sample.commitIndex())
            .setAppliedIndex(sample.appliedIndex())
            .setAwaitedReaders(sample.awaitedReaders())
            .setLoadedBytes(sample.loadedBytes())
            .setSlots(own.slots().toString())
            .setMovingSlots(sample.moving().toString());
    for (MemberSetting member : members.get()) {
      MemberInfo.Builder info =
          describe(member, log.members())
              .setOnline(!sample.primary().isEmpty() && !sample.silent().contains(member.name()));

      result.addMembers(info);
    }
    joining.get().forEach(member -> result.addJoining(describe(member, List.of())));
    for (ShardDescriptor other : sample.view().shards()) {
      if (!other.id().equals(own.id())) {
        result.addOtherShards(describe(other));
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

  /** Includes a node that was elected before it had replayed its log. */
  boolean isLoading() {
    return invoker.call(() -> status.loading() || status.stateName().equals("catching-up"));
  }

  boolean isSilent(String member) {
    return invoker.call(() -> silent.get().contains(member));
  }

  private Sample sample() {
    ShardMember primary = status.primary();
    if (status.self().equals(primary) && !shard.state().elected()) {
      // A deposed primary remains its own last known leader until the election ends.
      primary = null;
    }
    Move leaving = shard.keyspaces().slots().leaving();
    Move arriving = shard.keyspaces().slots().arriving();
    SlotSet moving = leaving == null ? SlotSet.NONE : leaving.slots();
    LoadStatus load = status.loadStatus();
    return new Sample(
        shard.state().showsData(),
        status.stateName(),
        primary == null ? "" : primary.name(),
        status.term(),
        status.commitIndex(),
        status.appliedIndex(),
        views.get(),
        arriving == null ? moving : moving.plus(arriving.slots()),
        silent.get(),
        shard.limits().awaitedReaders.getAsInt(),
        load == null ? 0 : load.loadedBytes());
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
        .addAllReplaced(
            logMembers.stream()
                .filter(each -> each.name().equals(member.name()))
                .flatMap(each -> each.replaced().stream())
                .toList());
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
