package io.engramdb.operator.controller;

import io.engramdb.node.orchestration.MemberSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the users and cluster-wide parameters that have changed since the operator wrote them. A
 * subject is {@code ACL name} or {@code CONFIG name}.
 */
final class CatalogDrift {
  private @Nullable MemberSettings baseline;

  /**
   * Runs the writes, which must repeat every command that is missing from {@code confirmed}.
   *
   * @param confirmed the last confirmed command of each subject
   * @param known the subjects that were managed before this pass, also by an earlier operator
   * @return the subjects that the repetition of an unchanged command has changed
   */
  Set<String> repair(
      Supplier<MemberSettings> read,
      Map<String, List<String>> confirmed,
      Set<String> known,
      Runnable writes) {
    MemberSettings before = read.get();
    Map<String, List<String>> earlier = Map.copyOf(confirmed);
    if (baseline != null) {
      confirmed.keySet().removeAll(subjects(baseline, before));
    }
    writes.run();
    if (before.equals(baseline) && confirmed.equals(earlier)) {
      return Set.of();
    }
    MemberSettings after = read.get();
    Set<String> repaired = subjects(before, after);
    repaired.removeIf(
        subject ->
            baseline == null
                ? !known.contains(subject)
                : !earlier.getOrDefault(subject, List.of()).equals(confirmed.get(subject)));
    // Otherwise a change that follows the repair at once would become the baseline.
    if (baseline == null || repaired.isEmpty()) {
      baseline = after;
    }
    return repaired;
  }

  private static Set<String> subjects(MemberSettings first, MemberSettings second) {
    Set<String> subjects = new TreeSet<>();
    first.usersThatDiffer(second).forEach(name -> subjects.add("ACL " + name));
    first.directivesThatDiffer(second).forEach(name -> subjects.add("CONFIG " + name));
    return subjects;
  }
}
