package io.engramdb.node.doctor;

import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.orchestration.ObservedShard;
import java.time.Duration;

/** Whether the data could be restored after the loss of all members. */
final class BackupRules {
  /** A day, the default snapshot window and a daylight saving change. */
  private static final Duration MAX_AGE = Duration.ofHours(26);

  /** Members take turns at archiving, up to a minute apart. */
  private static final Duration ARCHIVE_SLACK = Duration.ofMinutes(2);

  private BackupRules() {}

  static Finding schedule(MemberStatus member) {
    if (!member.getDiagnostics().getDailyBackupEnabled()) {
      return Finding.warn("takes no daily snapshots", Remedy.SCHEDULE_BACKUPS.text);
    }
    return member.getDiagnostics().getDailyBackupFailing()
        ? Finding.warn("reports an error for the daily snapshot", Remedy.REPAIR_STORE.text)
        : Finding.PASS;
  }

  static Finding age(ObservedShard shard) {
    String remedy = Remedy.TAKE_SNAPSHOT.text;
    if (shard.verifiedBackupMs() <= 0) {
      return Finding.fail("has no verified backup", remedy);
    }
    Duration age =
        Duration.ofMillis(
            shard.primaryStatus().getDiagnostics().getClockUnixMs() - shard.verifiedBackupMs());
    return age.compareTo(MAX_AGE) > 0
        ? Finding.fail("the newest verified backup is " + age.toHours() + " hours old", remedy)
        : Finding.PASS;
  }

  static Finding archive(MemberStatus member) {
    long allowedMs = 2 * member.getDiagnostics().getArchiveIntervalMs() + ARCHIVE_SLACK.toMillis();
    if (member.getArchiveLagMs() > allowedMs) {
      return Finding.fail(
          "the archive lags by " + member.getArchiveLagMs() / 1000 + " s",
          Remedy.REPAIR_STORE.text);
    }
    return switch (member.getArchiveState()) {
      case "ok" -> Finding.PASS;
      case "off" ->
          Finding.warn(
              "does not archive the log for point-in-time restores", Remedy.ARCHIVE_LOG.text);
      case "degraded" ->
          Finding.warn(
              "the archive has a gap",
              "Check the store, take a snapshot and consider a larger archive-log-limit.");
      default -> Finding.fail("archiving is " + member.getArchiveState(), Remedy.REPAIR_STORE.text);
    };
  }
}
