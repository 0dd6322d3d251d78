package io.engramdb.node.cli;

import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.orchestration.ClusterReport;
import io.engramdb.node.orchestration.ClusterStatus;
import io.engramdb.node.orchestration.MemberReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A report as a person reads it: a table and a verdict. */
final class StatusText {
  private static final List<String> TITLES =
      List.of("NAME", "ZONE", "ROLE", "STATE", "ADDRESS", "PID", "TERM", "COMMITTED", "APPLIED");

  static final String LOCAL_HINT = "; engram up starts what is missing";

  private StatusText() {}

  static String render(ClusterReport report) {
    return table(report) + verdict(report);
  }

  static String table(ClusterReport report) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(TITLES);
    for (MemberReport member : report.members()) {
      rows.add(row(member));
    }
    int[] widths = widths(rows);
    StringBuilder text = new StringBuilder(line(TITLES, widths));
    int next = 1;
    for (ClusterReport.Shard shard : report.shards()) {
      if (report.shards().size() > 1) {
        text.append("slots ").append(slotsAndName(shard)).append('\n');
      }
      for (int i = 0; i < shard.nodes().size(); i++) {
        text.append(line(rows.get(next++), widths));
      }
    }
    return text.toString();
  }

  private static String slotsAndName(ClusterReport.Shard shard) {
    return (shard.slots().isEmpty() ? "none" : shard.slots())
        + (shard.name().isEmpty() ? "" : " (" + shard.name() + ")");
  }

  /** Aligns rows of equal length in columns. */
  static String columns(List<List<String>> rows) {
    int[] widths = widths(rows);
    return rows.stream().map(row -> line(row, widths)).collect(Collectors.joining());
  }

  private static int[] widths(List<List<String>> rows) {
    int[] widths = new int[rows.getFirst().size()];
    for (List<String> row : rows) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
      }
    }
    return widths;
  }

  private static String line(List<String> row, int[] widths) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      line.append(row.get(i)).repeat(' ', widths[i] - row.get(i).length() + 2);
    }
    return line.toString().stripTrailing() + '\n';
  }

  private static List<String> row(MemberReport member) {
    int port = member.port() == 0 ? member.logPort() : member.port();
    return List.of(
        member.name(),
        member.zone(),
        member.role(),
        member.state(),
        new HostPort(member.host(), port).toString(),
        member.pid() == null ? "-" : Long.toString(member.pid()),
        number(member.term()),
        number(member.commitIndex()),
        number(member.appliedIndex()));
  }

  private static String number(long value) {
    return value < 0 ? "-" : Long.toString(value);
  }

  /** One line that says whether all is well, and what is not. */
  static String verdict(ClusterReport report) {
    List<String> missing = new ArrayList<>();
    for (MemberReport member : report.members()) {
      if (!member.isUp()) {
        missing.add(member.name() + (member.detail() == null ? "" : " (" + member.detail() + ")"));
      }
    }
    String names = String.join(", ", missing);
    String primaries =
        report.shards().stream()
            .map(shard -> shard.primary().map(MemberReport::name).orElse("?"))
            .collect(Collectors.joining(", "));
    boolean several = report.shards().size() > 1;
    return switch (report.state()) {
      case ClusterReport.OK ->
          (several ? "OK: primaries " : "OK: primary ") + primaries + ", every member is up";
      case ClusterReport.DEGRADED ->
          "DEGRADED: %s, not up: %s%s"
              .formatted(
                  several ? "every shard has a primary" : "a primary serves", names, LOCAL_HINT);
      default -> down(report) + (missing.isEmpty() ? "" : "; not up: " + names);
    };
  }

  private static String verdict(ClusterReport report, String overlappingSlots) {
    if (overlappingSlots.isEmpty()) {
      return verdict(report);
    }
    String overlap = "several shards own slots " + overlappingSlots + " (docs/operations.md)";
    return (report.state().equals(ClusterReport.DOWN) ? verdict(report) + "; " : "DEGRADED: ")
        + overlap;
  }

  private static String down(ClusterReport report) {
    boolean waits = report.members().stream().allMatch(MemberReport::isUp);
    if (report.shards().size() == 1) {
      return waits ? "DOWN: no primary yet" : "DOWN: no primary";
    }
    return report.shards().stream()
        .filter(shard -> shard.primary().isEmpty())
        .map(StatusText::slotsAndName)
        .collect(Collectors.joining("; ", "DOWN: no primary for slots ", ""));
  }

  /** Keeps the verdict on the last line, where scripts look for it. */
  static String render(ClusterStatus status) {
    return render(status, "");
  }

  /** Adds lines, each of which begins with its line break. */
  static String render(ClusterStatus status, String lines) {
    ClusterReport report = new ClusterReport(status.state(), status.shards());
    Long age = status.lastVerifiedBackupAgeSeconds();
    return table(report)
        + "Zone failures tolerated now: "
        + status.zoneFailuresTolerated()
        + "\nLast verified backup: "
        + (age == null ? "none known" : format(Duration.ofSeconds(age)) + " ago")
        + featureVersion(status)
        + "\nEncryption at rest: "
        + status.encryption().text()
        + optionalLine("Endpoints: ", status.endpoints())
        + optionalLine("Sentinels: ", status.sentinels())
        + optionalLine("Catalog conflicts: ", catalogConflicts(status))
        + optionalLine("Unfinished operation: ", Stream.ofNullable(status.operation()).toList())
        + lines
        + "\n"
        + verdict(report, status.overlappingSlots());
  }

  /** The JSON output keeps the shards' ids. */
  private static List<String> catalogConflicts(ClusterStatus status) {
    Map<String, String> names = new HashMap<>();
    status.shards().forEach(shard -> names.put("shard " + shard.id(), shard.name()));
    return status.catalogConflicts().stream().map(each -> names.getOrDefault(each, each)).toList();
  }

  private static String featureVersion(ClusterStatus status) {
    return status.featureVersion() == null
        ? ""
        : "\nFeature version: "
            + status.featureVersion()
            + optionalLine("Feature version held back by: ", status.featureVersionHeldBy());
  }

  static String optionalLine(String label, List<String> values) {
    return values.isEmpty() ? "" : "\n" + label + String.join(", ", values);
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
