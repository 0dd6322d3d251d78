package io.engramdb.node.cli;

import io.engramdb.node.doctor.Diagnosis;
import io.engramdb.node.doctor.Finding;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Renders a diagnosis. Subjects with the same finding share a line. */
final class DoctorText {
  private static final String INDENT = " ".repeat(11);
  private static final Pattern SHARD_ID = Pattern.compile("shard (\\S+)$");

  private DoctorText() {}

  static String render(Diagnosis diagnosis) {
    StringJoiner lines = new StringJoiner("\n");
    for (Diagnosis.Result result : diagnosis.checks()) {
      lines.add("%-8s %s".formatted(result.status(), result.check().id()));
      for (List<Finding> sameRemedy : group(result.findings(), Finding::remedy)) {
        for (List<Finding> same : group(sameRemedy, Finding::message)) {
          String subjects =
              same.stream().map(each -> subject(each, diagnosis)).collect(Collectors.joining(", "));
          lines.add(INDENT + subjects + ": " + same.getFirst().message());
        }
        lines.add(INDENT + "Remedy: " + sameRemedy.getFirst().remedy());
      }
    }
    return lines
        .add("Result: " + diagnosis.status() + ". The manual checks are in docs/install.md.")
        .toString();
  }

  private static String subject(Finding finding, Diagnosis diagnosis) {
    return SHARD_ID
        .matcher(finding.subject())
        .replaceFirst(shard -> diagnosis.shardNames().getOrDefault(shard.group(1), "$0"));
  }

  private static Collection<List<Finding>> group(
      List<Finding> findings, Function<Finding, String> key) {
    return findings.stream()
        .collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
        .values();
  }
}
