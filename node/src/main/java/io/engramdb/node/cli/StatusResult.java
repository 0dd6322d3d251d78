package io.engramdb.node.cli;

import io.engramdb.node.orchestration.ZoneTolerance;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code engram status}. The weakest shard determines both numbers.
 *
 * @param lastVerifiedBackupAgeSeconds null if some shard has no known backup
 */
record StatusResult(
    String state,
    List<ClusterReport.Shard> shards,
    int zoneFailuresTolerated,
    @Nullable Long lastVerifiedBackupAgeSeconds) {

  /** Takes the time of each shard's newest verified backup, or 0 for none. */
  static StatusResult of(ClusterReport report, List<Long> backupsMs, Instant now) {
    long oldestMs = backupsMs.stream().mapToLong(Long::longValue).min().orElse(0);
    return new StatusResult(
        report.state(),
        report.shards(),
        report.shards().stream().mapToInt(StatusResult::tolerance).min().orElse(0),
        oldestMs <= 0 ? null : Math.max(0, now.toEpochMilli() - oldestMs) / 1000);
  }

  private static int tolerance(ClusterReport.Shard shard) {
    if (shard.primary().isEmpty()) {
      return 0;
    }
    return ZoneTolerance.of(
        shard.nodes().stream()
            .filter(member -> !member.role().equals(MemberReport.SNAPSHOTTER))
            .map(
                member ->
                    new ZoneTolerance.Voter(
                        member.zone(),
                        !member.role().equals(MemberReport.LOG_VOTER),
                        member.isUp()))
            .toList());
  }

  /** Keeps the verdict on the last line, where scripts look for it. */
  String text() {
    ClusterReport report = new ClusterReport(state, shards);
    Long age = lastVerifiedBackupAgeSeconds;
    return StatusText.table(report)
        + "Zone failures tolerated now: "
        + zoneFailuresTolerated
        + "\nLast verified backup: "
        + (age == null ? "none known" : format(Duration.ofSeconds(age)) + " ago")
        + "\n"
        + StatusText.verdict(report);
  }

  private static String format(Duration age) {
    if (age.toDays() > 0) {
      return age.toDays() + " d " + age.toHoursPart() + " h";
    }
    if (age.toHours() > 0) {
      return age.toHours() + " h " + age.toMinutesPart() + " min";
    }
    return age.toMinutes() > 0 ? age.toMinutes() + " min" : age.toSeconds() + " s";
  }
}
