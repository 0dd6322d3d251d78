package io.engramdb.node.cli;

import io.engramdb.node.restore.OfflineLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/**
 * What {@code engram log} prints, as JSON or text.
 *
 * @param lostWriteCount readable writes that a repair drops
 * @param lostWrites the first of them
 */
@NullMarked
record LogFindings(
    OfflineLog.Report log, long lostWriteCount, List<OfflineLog.LostWrite> lostWrites) {
  static LogFindings of(OfflineLog log, int limit) throws IOException {
    List<OfflineLog.LostWrite> writes = new ArrayList<>();
    AtomicLong count = new AtomicLong();
    OfflineLog.Report report =
        log.check(
            write -> {
              if (count.incrementAndGet() <= limit) {
                writes.add(write);
              }
            });
    return new LogFindings(report, count.get(), writes);
  }

  String text() {
    String intact = "the log is intact up to entry " + log.lastKeptIndex();
    return switch (log.verdict()) {
      case "damaged" -> "DAMAGED: " + log.problem() + "\n" + loss();
      case "recovering" ->
          "RECOVERING: " + intact + "; later entries were damaged and are not back yet.";
      case "torn" ->
          "OK: "
              + intact
              + ". The next start sets aside what is not needed ("
              + log.problem()
              + ").";
      default -> "OK: " + intact + ".";
    };
  }

  String advice() {
    if (!log.lacksEntries()) {
      return "";
    }
    return log.otherVoters().isEmpty()
        ? "\n"
            + "No other voter has a copy. Restore a backup, or accept the loss with: engram log"
            + " repair DIR"
        : "\nNo repair is needed: once started, this member recovers from "
            + String.join(", ", log.otherVoters())
            + ".";
  }

  private String loss() {
    long kept = log.lastKeptIndex();
    if (log.lostEntries() == 0) {
      return "A repair keeps everything up to entry "
          + kept
          + ". No later entry is known, but the unreadable bytes may hold one.";
    }
    StringBuilder text =
        new StringBuilder(
            String.format(
                Locale.ROOT,
                "A repair loses entries %d to %d. Unreadable entries: %d. Writes in the others:"
                    + " %d.",
                kept + 1,
                kept + log.lostEntries(),
                log.unreadableEntries(),
                lostWriteCount));
    for (OfflineLog.LostWrite write : lostWrites) {
      text.append(
          String.format(
              Locale.ROOT,
              "\n  entry %d  %s  db %d  %s",
              write.index(),
              write.time(),
              write.database(),
              write.command()));
    }
    if (lostWriteCount > lostWrites.size()) {
      text.append("\n  and ")
          .append(lostWriteCount - lostWrites.size())
          .append(" more (see --limit)");
    }
    return text.toString();
  }
}
