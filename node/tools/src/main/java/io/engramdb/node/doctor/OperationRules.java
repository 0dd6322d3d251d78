package io.engramdb.node.doctor;

import io.engramdb.node.admin.v1.CatalogInfo;
import io.engramdb.node.admin.v1.Diagnostics;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.ObservedShard;
import io.engramdb.snapshot.time.LogTime;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;

/** Whether the members agree on time, build and users, and are being monitored. */
final class OperationRules {
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMillis(LogTime.TOLERANCE_MS);
  private static final Duration MAX_SCRAPE_AGE = Duration.ofMinutes(5);
  private static final String CLOCK_REMEDY =
      "Run NTP on all machines: expiry and restore times follow a quorum of their clocks.";

  private OperationRules() {}

  static Finding clocks(Observation observation) {
    long offsetMs =
        observation
            .answers()
            .mapToLong(member -> Math.abs(member.getDiagnostics().getShardTimeOffsetMs()))
            .max()
            .orElse(0);
    return offsetMs > MAX_CLOCK_SKEW.toMillis()
        ? Finding.warn(
            "clocks differ from the shard's time by " + offsetMs / 1000 + " s", CLOCK_REMEDY)
        : machineClocks(observation);
  }

  /** The duration of the observation is the error of this measurement. */
  private static Finding machineClocks(Observation observation) {
    LongSummaryStatistics clocks =
        observation
            .answers()
            .mapToLong(member -> member.getDiagnostics().getClockUnixMs())
            .summaryStatistics();
    if (clocks.getCount() < 2) {
      return Finding.PASS;
    }
    Duration spread = Duration.ofMillis(clocks.getMax() - clocks.getMin());
    Duration least = spread.minus(observation.duration());
    if (least.compareTo(MAX_CLOCK_SKEW) > 0) {
      return Finding.warn("clocks differ by at least " + least.toSeconds() + " s", CLOCK_REMEDY);
    }
    return spread.plus(observation.duration()).compareTo(MAX_CLOCK_SKEW) > 0
        ? Finding.unknown(
            "the answers took too long to compare clocks", Remedy.CHECK_CLOCKS_AGAIN.text)
        : Finding.PASS;
  }

  static Finding versions(Observation observation) {
    List<String> builds =
        observation
            .members()
            .map(ObservedMember::answer)
            .filter(member -> !member.getBuildId().isEmpty())
            .map(member -> member.getVersion() + " (" + member.getBuildId() + ")")
            .distinct()
            .sorted()
            .toList();
    return builds.size() > 1
        ? Finding.warn(
            "members run different builds: " + String.join(", ", builds),
            Remedy.FINISH_UPGRADE.text)
        : Finding.PASS;
  }

  static Finding catalog(ObservedShard shard) {
    CatalogInfo catalog = shard.primaryStatus().getCatalog();
    if (catalog.getConflictShardsCount() + catalog.getConflictUsersCount() > 0) {
      return Finding.warn(
          "reports users that differ between shards",
          "Resolve the conflicts in INFO catalog (docs/security.md).");
    }
    if (!catalog.getOperation().isEmpty()) {
      return Finding.warn(
          "unfinished operation: " + catalog.getOperation(), Remedy.FINISH_OPERATION.text);
    }
    return !catalog.getActive() && shard.primaryStatus().getOtherShardsCount() > 0
        ? Finding.warn(
            "does not share users and parameters with the other shards",
            "See what delays the activation in INFO catalog (docs/security.md).")
        : Finding.PASS;
  }

  static Finding monitoring(MemberStatus member) {
    Diagnostics facts = member.getDiagnostics();
    if (!facts.getMetricsEnabled()) {
      return Finding.warn(
          "has no metrics port",
          "Set metrics-port, or create the cluster with --metrics-port (docs/monitoring.md).");
    }
    return facts.getClockUnixMs() - facts.getScrapedUnixMs() > MAX_SCRAPE_AGE.toMillis()
        ? Finding.warn(
            "was not scraped in the last " + MAX_SCRAPE_AGE.toMinutes() + " minutes",
            "Add it to the targets of Prometheus, and check metrics-bind (docs/monitoring.md).")
        : Finding.PASS;
  }
}
