package io.engramdb.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class StatusResultTest {

  private static final Instant NOW = Instant.ofEpochSecond(10_000);

  private static ClusterReport.Shard shard(String... roles) {
    return ClusterReport.shard(
        "s",
        "0",
        Stream.of(roles)
            .map(
                role ->
                    new MemberReport(
                        role, "zone-" + role, role, "up", "h", 1, 2, 3L, 1, 1, 1, null))
            .toList());
  }

  @Test
  void theWeakestShardCounts() {
    ClusterReport.Shard strong = shard("primary", "replica", "log-voter");
    ClusterReport.Shard weak = shard("primary", "replica", "snapshotter");
    StatusResult good =
        StatusResult.of(
            ClusterReport.of(List.of(strong, strong)), List.of(9_000_000L, 2_500_000L), NOW);
    assertEquals(
        List.of(
            "Zone failures tolerated now: 1",
            "Last verified backup: 2 h 5 min ago",
            "OK: primaries primary, primary, every member is up"),
        good.text().lines().skip(9).toList());

    StatusResult bad =
        StatusResult.of(ClusterReport.of(List.of(strong, weak)), List.of(9_000_000L, 0L), NOW);
    assertEquals(0, bad.zoneFailuresTolerated());
    assertNull(bad.lastVerifiedBackupAgeSeconds());
  }
}
