package io.engramdb.control.diagnosis;

import io.engramdb.node.doctor.Finding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Turns the doctor's findings into sentences. Subjects with the same finding share one. */
final class Causes {
  private static final int MAX_SHOWN = 3;
  private static final String CLUSTER = "cluster";
  private static final String SHARD = "shard ";

  /** A message that starts with one of these continues its subject. Others follow a colon. */
  private static final Map<String, String> PLURAL_VERBS =
      Map.of(
          "is", "are",
          "has", "have",
          "does", "do",
          "takes", "take",
          "reports", "report",
          "accepts", "accept",
          "would", "would",
          "could", "could");

  private record Statement(boolean aboutNodes, String message) {}

  private Causes() {}

  static boolean isAboutNode(Finding finding) {
    return !finding.subject().equals(CLUSTER) && !finding.subject().startsWith(SHARD);
  }

  static String describe(List<Finding> findings) {
    Map<Statement, List<String>> subjects = new LinkedHashMap<>();
    for (Finding finding : findings) {
      subjects
          .computeIfAbsent(
              new Statement(isAboutNode(finding), finding.message()), _ -> new ArrayList<>())
          .add(finding.subject().replaceFirst("^" + SHARD, ""));
    }
    String shown =
        subjects.entrySet().stream()
            .limit(MAX_SHOWN)
            .map(each -> sentence(each.getKey(), each.getValue()))
            .collect(Collectors.joining(" "));
    int omitted = subjects.size() - MAX_SHOWN;
    return omitted > 0 ? shown + " Further findings: " + omitted + "." : shown;
  }

  private static String sentence(Statement statement, List<String> subjects) {
    boolean several = subjects.size() > 1;
    String subject =
        subjects.equals(List.of(CLUSTER))
            ? "The cluster"
            : (statement.aboutNodes() ? "Node" : "Shard") + (several ? "s " : " ") + list(subjects);
    String message = statement.message().replaceFirst("\\.$", "");
    String verb = message.split(" ", 2)[0];
    if (!PLURAL_VERBS.containsKey(verb)) {
      return subject + ": " + message + ".";
    }
    return "%s %s%s."
        .formatted(
            subject, several ? PLURAL_VERBS.get(verb) : verb, message.substring(verb.length()));
  }

  private static String list(List<String> names) {
    if (names.size() == 1) {
      return names.getFirst();
    }
    int shown = Math.min(MAX_SHOWN, names.size() - 1);
    return String.join(", ", names.subList(0, shown))
        + " and "
        + (names.size() - shown == 1 ? names.getLast() : (names.size() - shown) + " more");
  }
}
