package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.v1.CatalogInfo;
import io.engramdb.node.admin.v1.MemberInfo;
import io.engramdb.node.admin.v1.MemberRole;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.doctor.Doctor;
import io.engramdb.node.doctor.Observation;
import io.engramdb.node.orchestration.ClusterStatus;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class StatusTextTest {

  private static ObservedMember member(String name, MemberRole role) {
    return new ObservedMember(
        MemberInfo.newBuilder().setName(name).setZone(name).setRole(role).build(),
        MemberStatus.newBuilder()
            .setSupportedFeatureVersion(name.equals("b") ? 1 : 2)
            .setCatalog(
                CatalogInfo.newBuilder()
                    .setFeatureVersion(1)
                    .addConflictShards("s100")
                    .addConflictUsers("app"))
            .build(),
        true,
        name.equals("a"),
        "");
  }

  private static ObservedShard shard(MemberRole third, long backupMs) {
    return shard(third, backupMs, SlotSet.of(100, 16383), SlotSet.NONE);
  }

  private static ObservedShard shard(
      MemberRole third, long backupMs, SlotSet slots, SlotSet moving) {
    return new ObservedShard(
        "s" + slots.ranges().getFirst().first(),
        slots,
        moving,
        List.of(member("a", MemberRole.DATA), member("b", MemberRole.DATA), member("c", third)),
        List.of(),
        backupMs);
  }

  private static ClusterStatus status(ObservedShard second) {
    return ClusterStatus.of(
        new ObservedCluster(
            List.of(
                shard(MemberRole.LOG_VOTER, 9_000_000, SlotSet.of(0, 99), SlotSet.NONE), second),
            SlotSet.NONE),
        Instant.ofEpochSecond(10_000));
  }

  @Test
  void theWeakestShardCounts() {
    ClusterStatus good =
        status(shard(MemberRole.LOG_VOTER, 2_500_000)).with("upgrade", List.of("h:1"), List.of());
    assertEquals(
        List.of(
            "Zone failures tolerated now: 1",
            "Last verified backup: 2 h 5 min ago",
            "Feature version: 1",
            "Feature version held back by: b, b",
            "Encryption at rest: off",
            "Endpoints: h:1",
            "Catalog conflicts: shard-2, user app",
            "Unfinished operation: upgrade",
            "OK: primaries a, a, every member is up"),
        StatusText.render(good).lines().skip(9).toList());

    assertEquals(List.of("shard s100", "user app"), good.catalogConflicts());

    ClusterStatus bad = status(shard(MemberRole.SNAPSHOTTER, 0));
    assertEquals(0, bad.zoneFailuresTolerated());
    assertNull(bad.lastVerifiedBackupAgeSeconds());
  }

  @Test
  void doctorNamesShardsAsStatusDoes() {
    ObservedCluster cluster = new ObservedCluster(List.of(shard(MemberRole.DATA, 0)), SlotSet.NONE);
    String text =
        DoctorText.render(Doctor.diagnose(new Observation(cluster, Duration.ZERO), Set.of()));
    assertTrue(text.contains(" shard-1: ") && !text.contains("s100"), text);
  }

  @Test
  void slotsWithTwoOwnersAreNotOkUnlessTheyMove() {
    SlotSet slots = SlotSet.of(90, 16383);
    ClusterStatus status = status(shard(MemberRole.DATA, 0, slots, SlotSet.NONE));
    assertEquals(ExitCode.DEGRADED, ExitCode.ofState(status.state()));
    assertEquals(
        "DEGRADED: several shards own slots 90-99 (docs/operations.md)",
        StatusText.render(status).lines().toList().getLast());
    assertEquals("ok", status(shard(MemberRole.DATA, 0, slots, SlotSet.of(90, 99))).state());
  }
}
