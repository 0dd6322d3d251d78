package io.engramdb.node.orchestration.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.orchestration.Phase;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterPlanTest {
  @ParameterizedTest
  @CsvSource({"0, 1, 2", "1, 2, 1", "2, 3, 0", "3, 4, 1", "4, 5, 0", "5, 6, 1", "8, 9, 0"})
  void votersAreAtLeastThreeAndOdd(int replicas, int dataNodes, int logVoters) {
    List<ClusterMember> members = ClusterPlan.create(Samples.settings(replicas)).members();
    assertEquals(dataNodes, members.stream().filter(ClusterMember::holdsData).count());
    assertEquals(logVoters, members.stream().filter(member -> !member.holdsData()).count());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8})
  void theLossOfAnyZoneLeavesAMajority(int replicas) {
    List<ClusterMember> members = ClusterPlan.create(Samples.settings(replicas)).members();
    Map<String, Integer> perZone = new HashMap<>();
    members.forEach(member -> perZone.merge(member.zone(), 1, Integer::sum));
    assertEquals(Set.of("a", "b", "c"), perZone.keySet());
    perZone.forEach(
        (zone, count) -> assertTrue(2 * (members.size() - count) > members.size(), zone));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 3})
  void aSnapshotterComesOnTopOfTheVoters(int replicas) {
    List<ClusterMember> voters = ClusterPlan.create(Samples.settings(replicas)).members();
    List<ClusterMember> members = ClusterPlan.create(Samples.withSnapshotter(replicas)).members();
    ClusterMember last = members.getLast();
    assertEquals(voters.size() + 1, members.size());

    assertEquals(ClusterMember.SNAPSHOTTER, last.role());
    assertEquals(7000 + replicas + 1, last.port());
    assertEquals(17000 + voters.size(), last.logPort());
    assertTrue(last.keepsSnapshots() && !last.holdsData());
  }

  @Test
  void aSuccessorHasThePartOfTheLostMemberAndAnotherName() {
    ClusterMember lost = ClusterPlan.create(Samples.settings(5)).members().get(3);
    assertEquals("node-a2", lost.name());
    ClusterMember second = ClusterPlan.successor(lost);
    ClusterMember third = ClusterPlan.successor(second);
    assertEquals("node-a2-2", second.name());
    assertEquals("node-a2-3", third.name());
    assertNotEquals(lost.nodeId(), second.nodeId());
    assertEquals(lost.position(), third.position());
    assertEquals(
        List.of(lost.host(), lost.port(), lost.logPort()),
        List.of(third.host(), third.port(), third.logPort()));
    assertTrue(ClusterPlan.isSuccessor(third, lost.name()));
    assertTrue(ClusterPlan.isSuccessor(third, second.name()));
    assertFalse(ClusterPlan.isSuccessor(second, third.name()));
    assertFalse(ClusterPlan.isSuccessor(second, "node-a"));
    assertFalse(ClusterPlan.isSuccessor(lost, "node-a"));
  }

  @Test
  void eachShardHasItsOwnMembersAndAllTheirPartOfTheSlots() {
    ClusterFile cluster = ClusterPlan.create(Samples.settings(3, 1, true));
    assertEquals(3, cluster.shards().size());
    Set<String> ids = new HashSet<>();
    SlotSet slots = SlotSet.NONE;
    for (int shard = 0; shard < 3; shard++) {
      ShardEntry only = cluster.shards().get(shard);
      assertTrue(ids.add(only.id()));
      assertEquals(4, cluster.membersOf(only).size());
      assertEquals("shard-" + (shard + 1) + "-node-a", cluster.membersOf(only).getFirst().name());
      assertEquals(7000 + 3 * shard, cluster.membersOf(only).getFirst().port());
      slots = slots.plus(SlotSet.parse(only.initialSlots()));
    }
    assertEquals(SlotSet.ALL, slots);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void namesPortsAndIdentitiesAreUnique(int shards) {
    List<ClusterMember> members = ClusterPlan.create(Samples.settings(shards, 5, false)).members();
    Set<Object> seen = new HashSet<>();
    for (ClusterMember member : members) {
      assertTrue(seen.add(member.name()));
      assertTrue(seen.add(member.logPort()));
      assertTrue(!member.holdsData() || seen.add(member.port()));
      assertTrue(seen.add(member.nodeId()));
      assertTrue(member.nodeId().matches("[0-9a-f]{40}"));
    }
    assertEquals(shards == 1 ? "node-a" : "shard-1-node-a", members.getFirst().name());
    assertEquals(7000, members.getFirst().port());
  }

  @Test
  void portsAreReusedButNamesAreNot() {
    ClusterFile cluster = ClusterPlan.create(Samples.settings(2, 2, false));
    cluster =
        ClusterPlan.addShard(
            cluster.withShards(cluster.shards().subList(0, 1)), port -> port != 7003);
    assertEquals(7004, cluster.requireMember("shard-3-node-a").port());
    ShardEntry first = cluster.shards().getFirst().in(Phase.ACTIVE, 0);
    ClusterMember member = cluster.requireMember("shard-1-node-b");
    for (String name : List.of("shard-1-node-b-2", "shard-1-node-b-3")) {
      cluster = ClusterPlan.addMember(cluster.without(member), first, member.position(), _ -> true);
      member = cluster.requireMember(name);
      assertEquals(7001, member.port());
      assertEquals(Phase.NEW, member.phase());
    }
  }

  @Test
  void shardsShareProcessesAndTheirEndpoints() {
    ClusterFile cluster =
        ClusterPlan.create(
            ClusterSettings.builder().shards(6).shardsPerNode(6).endpointPort(6000).build());
    assertEquals(3, cluster.members().stream().map(ClusterMember::process).distinct().count());
    assertEquals(
        List.of("127.0.0.1:6000", "127.0.0.1:6001", "127.0.0.1:6002"),
        cluster.addresses(cluster::endpointPort));
    assertEquals("host-6", ClusterPlan.addShard(cluster, _ -> true).members().getLast().process());
  }
}
