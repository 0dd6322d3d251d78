package io.engramdb.node.region.journal;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Counts the journals of a table that have a {@link Spill}, and knows how much log they need. */
final class SpillIndex {
  /** The times of journals on disk are rounded down, because their number has no bound. */
  private static final long COARSE_MS = 60_000;

  private record Entry(long neededFromMs, boolean hasGap) {}

  private final Map<Journal, Entry> entries = new HashMap<>();

  /** The number of journals that need the log from each time. */
  private final NavigableMap<Long, Integer> needs = new TreeMap<>();

  private long size;
  private long gaps;

  long size() {
    return size;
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
      count(entry, 1);
    }
  }

  void remove(Journal journal) {
    Entry entry = entries.isEmpty() ? null : entries.remove(journal);
    if (entry != null) {
      count(entry, -1);
    }
  }

  /** Adds a journal on disk, or with a negative sign removes it. */
  void count(JournalSummary journal, int sign) {
    if (journal.hasSpill()) {
      long fromMs = journal.neededFromMs();
      count(new Entry(fromMs - Math.max(0, fromMs) % COARSE_MS, journal.hasGap()), sign);
    }
  }

  private void count(Entry entry, int sign) {
    needs.merge(entry.neededFromMs(), sign, (old, added) -> old + added == 0 ? null : old + added);
    size += sign;
    gaps += entry.hasGap() ? sign : 0;
  }
}
