package io.engramdb.node.cli;

import io.engramdb.node.importer.ImportResult;
import io.engramdb.node.importer.Verification;
import java.util.Locale;

/** The results of {@code engram import} as text. */
final class ImportText {
  private static final double MS_PER_SECOND = 1000;

  private ImportText() {}

  static String of(ImportResult result) {
    boolean scanned = result.method().equals(ImportResult.SCAN);
    StringBuilder text = new StringBuilder(result.state());
    text.append(": ").append(result.keys()).append(" keys");
    if (result.shards() > 1) {
      text.append(" of ").append(result.shards()).append(" shards");
    }
    add(text, result.expired(), "that had expired left out");
    add(text, result.functions(), "function libraries");
    add(text, result.definitions(), "index definitions");
    add(text, result.warnings().size(), "warnings");
    add(text, result.modules(), "keys of modules left out");
    add(text, result.moduleCommands(), "commands of modules left out");
    add(text, result.pendingLeftOut(), "pending entries of deleted stream entries left out");
    add(text, result.commands(), scanned ? "later changes" : "later commands");
    add(text, result.missedTimes(), "changes of a time to live found no key or field");
    if (result.writersStoppedMs() > 0) {
      double seconds = (double) result.writersStoppedMs() / MS_PER_SECOND;
      text.append(String.format(Locale.ROOT, ", writers stopped for %.1f s", seconds));
    }
    if (result.verified()) {
      text.append("; all keys were compared, and are equal");
    } else if (scanned) {
      text.append("; keys that were written during the scan may be outdated or missing");
    } else if (result.mayLackData()) {
      text.append("; short-lived data may be missing");
    } else if (result.shards() == 1) {
      text.append("; the target has everything up to offset ").append(result.offset());
      text.append(" of ").append(result.replicationId());
    }
    return text.toString();
  }

  private static void add(StringBuilder text, long count, String what) {
    if (count > 0) {
      text.append(", ").append(count).append(' ').append(what);
    }
  }

  static String of(Verification result) {
    StringBuilder text = new StringBuilder();
    for (Verification.Finding finding : result.findings()) {
      String database = finding.database() == 0 ? "" : " of database " + finding.database();
      text.append(
          "%s: %s %s%s\n"
              .formatted(finding.difference(), finding.type(), finding.name(), database));
    }
    text.append(result.state()).append(": ").append(result.keys()).append(" keys compared");
    add(text, result.differences(), "differences");
    add(text, result.differences() - result.findings().size(), "of them not listed");
    return text.toString();
  }
}
