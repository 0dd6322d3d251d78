package io.engramdb.node.doctor;

import io.engramdb.node.admin.v1.Diagnostics;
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

  static Finding age(ObservedShard shard, long createdMs) {
    long nowMs = shard.primaryStatus().getDiagnostics().getClockUnixMs();
    if (shard.verifiedBackupMs() <= 0) {
      return withoutBackup(shard, nowMs - createdMs <= MAX_AGE.toMillis());
    }
    Duration age = Duration.ofMillis(nowMs - shard.verifiedBackupMs());
    return age.compareTo(MAX_AGE) > 0
        ? Finding.fail(
            "the newest verified backup is " + age.toHours() + " hours old",
            Remedy.TAKE_SNAPSHOT.text)
        : Finding.PASS;
  }

  /** No backup is overdue before the first window. Members report a missed one as an error. */
  private static Finding withoutBackup(ObservedShard shard, boolean isNewCluster) {
    Diagnostics primary = shard.primaryStatus().getDiagnostics();
    boolean failing =
        shard.members().stream()
            .anyMatch(member -> member.answer().getDiagnostics().getDailyBackupFailing());
    if (!failing && primary.getDailyBackupEnabled()) {
      String window = primary.getDailyBackupWindow();
      // A window without a time zone is in UTC.
      String when = window.isEmpty() ? "" : ", " + window + (window.contains(" ") ? "" : " UTC");
      return Finding.warn(
          "is due for a first snapshot in the next daily window" + when,
          Remedy.AWAIT_SNAPSHOT.text);
    }
    return !failing && isNewCluster
        ? Finding.warn("has no backup yet", Remedy.TAKE_SNAPSHOT.text)
        : Finding.fail("has no verified backup", Remedy.TAKE_SNAPSHOT.text);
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
