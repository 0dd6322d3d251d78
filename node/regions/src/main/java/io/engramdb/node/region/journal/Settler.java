package io.engramdb.node.region.journal;

import io.engramdb.node.region.Stamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Chooses the journals that a primary closes or folds, and logs them together. */
final class Settler {
  /** Less than this is not folded, because closing the journal a little later costs nothing. */
  private static final int MIN_FOLDED_OPERATIONS = 16;

  private static final int MIN_FOLDED_BYTES = 16 << 10;

  /** Bounds the pause that one journal causes, on replicas too. */
  private static final int MAX_FOLDED_OPERATIONS = 4096;

  private final Backlog backlog;
  private final JournalWriter writer;
  private final PeerProgress peers;

  Settler(Backlog backlog, JournalWriter writer, PeerProgress peers) {
    this.peers = peers;
    this.backlog = backlog;
    this.writer = writer;
  }

  /** The log time before which every journal may be closed. */
  long finalTime(Stamp stable) {
    return Math.min(stable.logTime(), peers.acknowledgedTime());
  }

  boolean hasDue(Stamp stable) {
    return nextDue(stable) != null;
  }

  private @Nullable SettleQueue nextDue(Stamp stable) {
    if (backlog.due().hasDue(stable.logTime())) {
      return backlog.due();
    }
    return backlog.unacknowledged().hasDue(finalTime(stable)) ? backlog.unacknowledged() : null;
  }

  /**
   * Settles journals that are due, within a batch.
   *
   * @param budget how many journals and operations to handle, about
   */
  void settleDue(Stamp stable, long budget) {
    List<Journal> chosen = new ArrayList<>();
    long left = budget;
    for (SettleQueue queue = nextDue(stable); left > 0 && queue != null; queue = nextDue(stable)) {
      left -= 1 + choose(queue.removeFirst(), stable, chosen);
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
      if (journal.stale) {
        return 0;
      } else if (journal.endsWithExpiry() && journal.newest.logTime() >= finalTime(stable)) {
        SettleQueue.remove(journal);
        backlog.unacknowledged().add(journal, journal.newest.logTime());
      } else {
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
