package io.engramdb.txlog.patch;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Empties the caches of the segments that were closed before the start, as they are applied.
 *
 * <p>Ratis evicts no segment after the snapshot until it has closed another one. A follower that
 * restarts within a term closes none, so it would keep its whole replay in memory. The applying
 * thread only.
 */
@NullMarked
final class StartupSegments {
  private record Segment(long lastIndex, EntryBytes entries) {}

  private final List<Segment> segments = new ArrayList<>();
  private int appliedCount;

  /** Call it for each closed segment, oldest first. */
  void add(long lastIndex, EntryBytes entries) {
    segments.add(new Segment(lastIndex, entries));
  }

  void applied(long index) {
    int before = appliedCount;
    while (appliedCount < segments.size() && segments.get(appliedCount).lastIndex <= index) {
      appliedCount++;
    }
    if (appliedCount > before) {
      // Earlier ones too, because a reader that lags may have loaded them again.
      segments.subList(0, appliedCount).forEach(segment -> segment.entries.clear());
      if (appliedCount == segments.size()) {
        segments.clear();
      }
    }
  }
}
