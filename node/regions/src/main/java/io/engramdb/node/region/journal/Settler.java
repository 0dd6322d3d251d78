package io.engramdb.node.region.journal;

import io.engramdb.node.region.Stamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Chooses the journals that a primary closes or folds, and logs them together. */
final class Settler {
  /** Less than this is not folded, because closing the journal a little later costs nothing. */
  private static final int MIN_FOLDED_OPERATIONS = 16;

  private static final int MIN_FOLDED_BYTES = 16 << 10;

  /** Bounds the pause that one journal causes, on replicas too. */
  private static final int MAX_FOLDED_OPERATIONS = 4096;

  private final Backlog backlog;
  private final JournalWriter writer;

  Settler(Backlog backlog, JournalWriter writer) {
    this.backlog = backlog;
    this.writer = writer;
  }

  /**
   * Settles journals that are due, within a batch.
   *
   * @param budget how many journals and operations to handle, about
   */
  void settleDue(Stamp stable, long budget) {
    List<Journal> chosen = new ArrayList<>();
    long left = budget;
    while (left > 0 && backlog.due().hasDue(stable.logTime())) {
      left -= 1 + choose(backlog.due().removeFirst(), stable, chosen);
    }
    chosen.sort(Comparator.comparingInt(journal -> journal.database));
    writer.settle(chosen, stable);
  }

  /** Settles one journal as far as it can. Between two refreshes, that bounds its length. */
  void settle(Journal journal, Stamp stable) {
    List<Journal> chosen = new ArrayList<>();
    backlog.schedule(journal, journal.newest.logTime());
    choose(journal, stable, chosen);
    writer.settle(chosen, stable);
  }

  /** Returns the number of operations that it folds. */
  private int choose(Journal journal, Stamp stable, List<Journal> chosen) {
    // The end of a refresh settles its journal.
    if (journal.closed || journal.refresh != null || journal.hasGap()) {
      return 0;
    }
    if (!journal.newest.isAfter(stable)) {
      if (!journal.stale) {
        chosen.add(journal);
      }
      return 0;
    }
    int count = journal.countUpTo(stable);
    if (count > MAX_FOLDED_OPERATIONS) {
      Stamp last = journal.operations().get(MAX_FOLDED_OPERATIONS - 1).stamp();
      writer.settle(List.of(journal), last);
      backlog.schedule(journal, last.logTime());
      return MAX_FOLDED_OPERATIONS;
    }
    backlog.schedule(journal, journal.newest.logTime());
    if (count >= MIN_FOLDED_OPERATIONS
        || (count > 0 && journal.operationBytes() >= MIN_FOLDED_BYTES)) {
      chosen.add(journal);
      return count;
    }
    return 0;
  }
}
