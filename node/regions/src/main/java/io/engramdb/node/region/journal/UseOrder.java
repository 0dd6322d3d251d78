package io.engramdb.node.region.journal;

import org.jspecify.annotations.Nullable;

/** Journals from the least to the most recently used, linked through their own fields. */
final class UseOrder {
  private @Nullable Journal oldest;
  private @Nullable Journal newest;

  @Nullable Journal oldest() {
    return oldest;
  }

  /** Moves a journal here, from whichever order it is in. */
  void addNewest(Journal journal) {
    remove(journal);
    link(journal, newest, null);
  }

  void addOldest(Journal journal) {
    remove(journal);
    link(journal, null, oldest);
  }

  private void link(Journal journal, @Nullable Journal older, @Nullable Journal newer) {
    journal.useOrder = this;
    join(older, journal);
    join(journal, newer);
  }

  /** Does nothing for a journal that is in no order. */
  static void remove(Journal journal) {
    UseOrder order = journal.useOrder;
    if (order != null) {
      order.join(journal.usedBefore, journal.usedAfter);
      journal.useOrder = null;
      journal.usedBefore = null;
      journal.usedAfter = null;
    }
  }

  private void join(@Nullable Journal older, @Nullable Journal newer) {
    if (older == null) {
      oldest = newer;
    } else {
      older.usedAfter = newer;
    }
    if (newer == null) {
      newest = older;
    } else {
      newer.usedBefore = older;
    }
  }
}
