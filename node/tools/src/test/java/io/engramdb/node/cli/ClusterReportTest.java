package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.orchestration.ClusterReport;
import io.engramdb.node.orchestration.MemberReport;
import io.engramdb.node.replication.RespClient;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterReportTest {
  private static MemberReport up(String name, String role, long term) {
    return new MemberReport(
        name, "a", role, MemberReport.UP, "127.0.0.1", 7000, 17000, 42L, term, 10, 9, null);
  }

  private static MemberReport down(String name) {
    return new MemberReport(
        name, "b", "replica", "down", "127.0.0.1", 7001, 17001, null, -1, -1, -1, "no process");
  }

  @Test
  void allUpWithAPrimaryIsOk() {
    ClusterReport report =
        ClusterReport.of("s", List.of(up("x", "primary", 3), up("y", "replica", 3)));
    assertEquals(ClusterReport.OK, report.state());
    assertEquals(ExitCode.OK, ExitCode.ofState(report.state()));
    assertEquals(3, report.shards().getFirst().term());
    assertEquals("OK: primary x, every member is up", StatusText.verdict(report));
  }

  @Test
  void aMissingMemberIsDegraded() {
    ClusterReport report = ClusterReport.of("s", List.of(up("x", "primary", 3), down("y")));
    assertEquals(ClusterReport.DEGRADED, report.state());
    assertEquals(ExitCode.DEGRADED, ExitCode.ofState(report.state()));
    assertTrue(StatusText.verdict(report).contains("y (no process)"), StatusText.verdict(report));
  }

  @Test
  void withoutAPrimaryItIsDown() {
    ClusterReport report = ClusterReport.of("s", List.of(up("x", "replica", 3), down("y")));
    assertEquals(ClusterReport.DOWN, report.state());
    assertEquals(ExitCode.DOWN, ExitCode.ofState(report.state()));
  }

  @Test
  void onlyThePrimaryOfTheLatestTermCounts() {
    ClusterReport report =
        ClusterReport.of(
            "s", List.of(up("old", "primary", 3), up("new", "primary", 4), up("z", "replica", 4)));
    assertEquals("new", report.primary().orElseThrow().name());
    assertEquals(
        List.of("replica", "primary", "replica"),
        report.members().stream().map(MemberReport::role).toList());
  }

  @Test
  void theTableHasOneRowPerMember() {
    ClusterReport report = ClusterReport.of("s", List.of(up("x", "primary", 3), down("node-b")));
    List<String> lines = StatusText.render(report).lines().toList();
    assertEquals(4, lines.size());
    assertEquals(
        "NAME    ZONE  ROLE     STATE  ADDRESS         PID  TERM  COMMITTED  APPLIED",
        lines.get(0));
    assertEquals(
        "x       a     primary  up     127.0.0.1:7000  42   3     10         9", lines.get(1));
    assertEquals(
        "node-b  b     replica  down   127.0.0.1:7001  -    -     -          -", lines.get(2));
  }

  @Test
  void infoFieldsAreReadAndSectionTitlesAreNot() {
    assertEquals(
        Map.of("role", "master", "x", "a:b"),
        RespClient.infoFields("# Replication\r\nrole:master\r\n\r\nx:a:b\r\n"));
  }

  @Test
  void aClusterIsServedWithoutItsSnapshotterButNotWithoutAVoter() {
    MemberReport away =
        new MemberReport(
            "s",
            "b",
            "snapshotter",
            "down",
            "127.0.0.1",
            7003,
            17003,
            null,
            -1,
            -1,
            -1,
            "no process");
    ClusterReport served = ClusterReport.of("s", List.of(up("x", "primary", 3), away));
    assertEquals(ClusterReport.DEGRADED, served.state());
    assertTrue(served.isServed());
    assertFalse(ClusterReport.of("s", List.of(up("x", "primary", 3), down("y"))).isServed());
    assertFalse(ClusterReport.of("s", List.of(up("x", "replica", 3), away)).isServed());
  }

  @Test
  void severalShardsAreAsGoodAsTheWorstOfThem() {
    ClusterReport.Shard well =
        ClusterReport.shard(
            "s", "shard-1", "0-5", List.of(up("x", "primary", 3), up("y", "replica", 3)));
    ClusterReport.Shard lessWell =
        ClusterReport.shard("t", "shard-2", "6-9", List.of(up("z", "primary", 1), down("node-b")));
    ClusterReport.Shard headless =
        ClusterReport.shard("u", "shard-3", "10", List.of(up("w", "replica", 1)));
    assertEquals(
        "OK: primaries x, x, every member is up",
        StatusText.verdict(ClusterReport.of(List.of(well, well))));
    ClusterReport degraded = ClusterReport.of(List.of(well, lessWell));
    assertEquals("degraded", degraded.state());
    assertTrue(StatusText.verdict(degraded).contains("not up: node-b"));
    assertEquals("ok", degraded.only(0).state());
    ClusterReport down = ClusterReport.of(List.of(well, lessWell, headless));
    assertEquals("down", down.state());
    assertTrue(
        StatusText.verdict(down)
            .startsWith("DOWN: no primary for slots 10 (shard-3); not up: node-b"));
    assertTrue(
        StatusText.render(down).contains("\nslots 6-9 (shard-2)\nz "), StatusText.render(down));
  }
}
