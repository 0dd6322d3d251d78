package io.engramdb.it.history;

import io.engramdb.it.history.Operation.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Counts anomalies for a report. The checkers find these and more, but stop at the first one. */
public final class HistoryMetrics {
  private HistoryMetrics() {}

  /** Counts reads of a value that was overwritten before they began. Values must be unique. */
  public static long staleReads(List<Operation> history) {
    List<Operation> writes = history.stream().filter(op -> op.kind() == Kind.WRITE).toList();
    Map<String, Long> acknowledgedNs =
        writes.stream().collect(Collectors.toMap(Operation::value, Operation::returnedNs));
    return history.stream()
        .filter(op -> op.kind() == Kind.READ)
        .filter(
            read -> {
              long writtenNs = acknowledgedNs.getOrDefault(read.value(), Long.MIN_VALUE);
              return writes.stream()
                  .anyMatch(
                      write ->
                          write.invokedNs() > writtenNs
                              && write.returnedNs() < read.invokedNs()
                              && write.key().equals(read.key()));
            })
        .count();
  }

  /** Counts acknowledged additions that the final collection lacks. */
  public static long lostWrites(List<Operation> additions, Set<String> finalMembers) {
    return additions.stream()
        .filter(op -> op.isKnown() && !finalMembers.contains(op.value()))
        .count();
  }

  /** Returns the longest time between two acknowledged writes. */
  public static Duration longestOutage(List<Operation> history) {
    long[] timesNs =
        history.stream()
            .filter(op -> op.kind() != Kind.READ && op.isKnown())
            .mapToLong(Operation::returnedNs)
            .sorted()
            .toArray();
    long longestNs = 0;
    for (int i = 1; i < timesNs.length; i++) {
      longestNs = Math.max(longestNs, timesNs[i] - timesNs[i - 1]);
    }
    return Duration.ofNanos(longestNs);
  }
}
