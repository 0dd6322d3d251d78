package io.engramdb.node.region.journal;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Counts the journals of a table that have a {@link Spill}, and knows how much log they need. */
final class SpillIndex {
  private record Entry(long neededFromMs, boolean hasGap) {}

  private final Map<Journal, Entry> entries = new HashMap<>();

  /** The number of journals that need the log from each time. */
  private final NavigableMap<Long, Integer> needs = new TreeMap<>();

  private long gaps;

  long size() {
    return entries.size();
  }

  long gaps() {
    return gaps;
  }

  /** {@link Long#MAX_VALUE} if no journal needs the log. */
  long neededFromMs() {
    Long oldest = needs.higherKey(Spill.NOT_IN_LOG);
    return oldest == null ? Long.MAX_VALUE : oldest;
  }

  void update(Journal journal) {
    Spill spill = journal.spill;
    if (spill == null) {
      remove(journal);
      return;
    }
    Entry entry = new Entry(spill.neededFromMs(), spill.hasGap());
    if (!entry.equals(entries.get(journal))) {
      remove(journal);
      entries.put(journal, entry);
      needs.merge(entry.neededFromMs(), 1, Integer::sum);
      gaps += entry.hasGap() ? 1 : 0;
    }
  }

  void remove(Journal journal) {
    Entry entry = entries.isEmpty() ? null : entries.remove(journal);
    if (entry != null) {
      needs.computeIfPresent(entry.neededFromMs(), (_, count) -> count == 1 ? null : count - 1);
      gaps -= entry.hasGap() ? 1 : 0;
    }
  }
}
