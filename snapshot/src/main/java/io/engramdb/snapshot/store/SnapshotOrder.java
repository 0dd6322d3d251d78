package io.engramdb.snapshot.store;

import io.engramdb.snapshot.archive.LogArchive;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Orders snapshots by age. Within a history the log index decides, because a clock can be wrong.
 */
@NullMarked
final class SnapshotOrder {
  private SnapshotOrder() {}

  static void sortNewestFirst(List<StoredSnapshot> snapshots) {
    snapshots.sort(
        Comparator.comparingLong((StoredSnapshot each) -> each.manifest().index())
            .thenComparingLong(each -> each.manifest().createdMs())
            .thenComparing(StoredSnapshot::path)
            .reversed());
    Map<LogArchive.History, Long> laterMs = new HashMap<>();
    Map<String, Long> latestPossibleMs = new HashMap<>();
    for (StoredSnapshot each : snapshots) {
      latestPossibleMs.put(
          each.path(), laterMs.merge(each.history(), each.manifest().createdMs(), Math::min));
    }
    snapshots.sort(
        Comparator.comparingLong(each -> -latestPossibleMs.getOrDefault(each.path(), 0L)));
  }
}
