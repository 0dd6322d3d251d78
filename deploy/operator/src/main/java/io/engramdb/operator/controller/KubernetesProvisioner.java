package io.engramdb.operator.controller;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.node.orchestration.Phase;
import io.engramdb.node.orchestration.Placement.Position;
import io.engramdb.node.orchestration.Provisioner;
import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.inventory.Desired;
import io.engramdb.operator.inventory.MemberEntry;
import io.engramdb.operator.inventory.Roster;
import io.engramdb.operator.inventory.ShardEntry;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Provisions each member as a StatefulSet and a volume claim, and records it in the inventory. */
record KubernetesProvisioner(
    InventoryStore store, Workloads workloads, MemberConnections connections)
    implements Provisioner {
  private Roster roster() {
    return store.get().roster();
  }

  private Workload workload(String member) {
    return workloads.of(store.get(), roster().member(member));
  }

  @Override
  public List<Shard> inventory() {
    return describe(roster(), workloads.all(store.get()));
  }

  static List<Shard> describe(Roster roster, List<Workload> all) {
    boolean trialPending =
        all.stream()
            .anyMatch(each -> each.member().prepared() && each.isOnTrial() && !each.isOutdated());
    return roster.shards().stream()
        .map(
            shard ->
                new Shard(
                    shard.name(),
                    shard.id(),
                    shard.phase(),
                    shard.size().heapBytes(),
                    all.stream()
                        .filter(each -> each.member().shard() == shard.number())
                        .map(each -> describe(each.member(), each.conditions(trialPending)))
                        .toList()))
        .toList();
  }

  private static Member describe(MemberEntry member, Set<Condition> conditions) {
    return new Member(
        member.name(),
        member.position(),
        member.name(),
        member.phase(),
        member.replaces(),
        conditions);
  }

  /** Records new logs. Founding members count together, so that a restore is all or nothing. */
  void recordPrepared() {
    Predicate<MemberEntry> finished =
        member -> workloads.of(store.get(), member).hasFinishedPreparing();
    boolean founders =
        roster().unprepared().stream()
            .filter(member -> member.phase() != Phase.NEW)
            .allMatch(finished);
    store.put(
        roster()
            .mapMembers(
                member ->
                    !member.prepared()
                            && (member.phase() == Phase.NEW ? finished.test(member) : founders)
                        ? member.asPrepared()
                        : member));
  }

  void recordProvenRevisions() {
    store.put(
        roster()
            .mapMembers(
                member ->
                    connections.latest(member).filter(ObservedMember::up).isPresent()
                        ? member.provenWith(workloads.of(store.get(), member).revision())
                        : member));
  }

  @Override
  public List<String> createShard() {
    Desired desired = store.get().desired();
    store.put(roster().addShard(SlotSet.NONE, desired.size(), desired.positions()));
    return roster().membersOf(roster().shards().getLast()).stream().map(MemberEntry::name).toList();
  }

  private void changeShard(String name, UnaryOperator<ShardEntry> change) {
    store.put(roster().mapShards(shard -> shard.name().equals(name) ? change.apply(shard) : shard));
  }

  @Override
  public void setShardPhase(String name, Phase phase, long timeMs) {
    changeShard(name, shard -> phase == Phase.LEAVING ? shard.retired(timeMs) : shard.in(phase));
  }

  @Override
  public void resizeShard(String name) {
    changeShard(name, shard -> shard.withSize(store.get().desired().size()));
  }

  @Override
  public void archiveLogs() {
    ClusterSpec.Backup backup = store.get().spec().backup();
    if (backup != null
        && backup.retentionDays() > 0
        && store.get().desired().parameters().value("archive").equals("yes")) {
      for (ObservedShard shard : connections.latest().shards()) {
        // A shard that is about to leave was not restarted for a store that is new in the spec.
        if (!shard.primaryStatus().getArchiveState().equals("off")) {
          connections.onClientPort(shard.requirePrimary(), MemberClient::archiveLog);
        }
      }
    }
  }

  @Override
  public void deleteShard(String name) {
    changeShard(name, shard -> shard.in(Phase.DELETING));
    ShardEntry shard = roster().shard(name);
    roster().membersOf(shard).forEach(member -> workloads.delete(store.get(), member));
    store.put(roster().without(shard));
  }

  @Override
  public String createMember(String shard, Position position) {
    store.put(roster().addMember(roster().shard(shard), position));
    return roster().members().getLast().name();
  }

  @Override
  public String createSuccessor(String name) {
    return substitute(roster().member(name), name);
  }

  private String substitute(MemberEntry lost, @Nullable String replaces) {
    int index = roster().members().indexOf(lost);
    workloads.stop(store.get(), lost);
    store.put(roster().substitute(lost, store.get().desired(), replaces));
    return roster().members().get(index).name();
  }

  @Override
  public void setPhase(String name, Phase phase) {
    store.put(
        roster().mapMembers(member -> member.name().equals(name) ? member.in(phase) : member));
  }

  @Override
  public void deleteMember(String name) {
    MemberEntry member = roster().member(name);
    workloads.delete(store.get(), member);
    store.put(roster().without(member));
  }

  @Override
  public void start(List<String> members) {
    for (String name : members) {
      Workload workload = workload(name);
      MemberEntry member = workload.member();
      if (!workload.isLost()) {
        workloads.start(workload);
      } else if (member.phase() == Phase.NEW) {
        substitute(member, member.replaces());
      } else {
        // A founder may have voted, so it gets a successor as in any active shard.
        activateShard(ShardEntry.name(member.shard()));
      }
    }
  }

  @Override
  public void restart(String node) {
    workloads.restart(workload(node));
  }

  @Override
  public String failure(String member) {
    return workload(member).failure().orElse("see the events of its StatefulSet");
  }
}
