package io.engramdb.node.orchestration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.admin.v1.CatalogInfo;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.Provisioner.Condition;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class FeatureProgressTest {
  private static final Goal UPGRADE = new Goal(true, true, null);
  private static final int STOPPED = -1;
  private static final int STARTING = 0;

  /** A primary that supports version 2, a log voter of an older build, and a snapshotter. */
  private static ShardView shard(String name, int version, int snapshotter) {
    List<ObservedMember> members =
        List.of(
            member(name + "-data", MemberRole.DATA, version, 2),
            member(name + "-voter", MemberRole.LOG_VOTER, 0, 1),
            member(name + "-snapshotter", MemberRole.SNAPSHOTTER, version, snapshotter));
    List<Provisioner.Member> provisioned =
        members.stream()
            .map(
                member ->
                    new Provisioner.Member(
                        member.name(),
                        new Placement.Position(member.info().getRole(), "zone"),
                        member.name(),
                        Phase.ACTIVE,
                        null,
                        member.status() == null ? Set.of(Condition.STOPPED) : Set.of()))
            .toList();
    return new ShardView(
        new Provisioner.Shard(name, name, Phase.ACTIVE, 0, provisioned),
        new ObservedShard(name, SlotSet.NONE, SlotSet.NONE, members, List.of(), 0),
        Set.of());
  }

  private static ObservedMember member(String name, MemberRole role, int version, int supported) {
    MemberStatus status =
        MemberStatus.newBuilder()
            .setSupportedFeatureVersion(supported)
            .setCatalog(CatalogInfo.newBuilder().setActive(true).setFeatureVersion(version))
            .build();
    return new ObservedMember(
        MemberInfo.newBuilder().setName(name).setRole(role).build(),
        supported == STOPPED ? null : status,
        supported > 0,
        role == MemberRole.DATA,
        "");
  }

  private static FeatureProgress progress(ShardView... shards) {
    return FeatureProgress.of(
        new ObservedCluster(Stream.of(shards).map(ShardView::observed).toList(), SlotSet.NONE));
  }

  private static long waitingShards(Goal goal, ShardView... shards) {
    return FeatureProgress.obstacles(goal, List.of(shards)).count();
  }

  @Test
  void namesTheMembersThatAreOldOrDown() {
    assertEquals(
        new FeatureProgress(1L, 2, List.of("a-snapshotter", "c-snapshotter")),
        progress(shard("a", 1, 1), shard("b", 1, 2), shard("c", 1, STOPPED)));
    assertEquals(new FeatureProgress(2L, 2, List.of()), progress(shard("a", 2, STOPPED)));
    assertEquals(
        new FeatureProgress(1L, 2, List.of()), progress(shard("a", 2, 2), shard("b", 1, 2)));
  }

  @Test
  void aPlanWaitsOnlyForARiseThatCanHappen() {
    assertEquals(1, waitingShards(UPGRADE, shard("a", 1, 2)));
    assertEquals(1, waitingShards(UPGRADE, shard("a", 1, STARTING)));
    assertEquals(0, waitingShards(UPGRADE, shard("a", 2, 2)));
    assertEquals(0, waitingShards(UPGRADE, shard("a", 1, 2), shard("b", 1, 1)));
    assertEquals(0, waitingShards(UPGRADE, shard("a", 1, 2), shard("b", 1, STOPPED)));
    assertEquals(0, waitingShards(Goal.HEAL, shard("a", 1, STARTING)));
    assertEquals(1, waitingShards(Goal.HEAL, shard("a", 2, 2), shard("new", 1, 2)));
  }
}
