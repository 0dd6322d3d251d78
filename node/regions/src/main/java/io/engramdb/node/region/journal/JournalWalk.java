package io.engramdb.node.region.journal;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.KeyedState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Saves the journals of a table as they were when it began: those in memory at the latest before
 * their first change, and those on disk from a view of that moment.
 */
final class JournalWalk implements KeyedState.Walk {
  private final JournalTable table;
  private final int number;
  private final SlotSet slots;
  private final KeyedState.RowSink sink;
  private final JournalTable.Scan scan;
  private final PagedJournals.@Nullable Rows pagedRows;
  private boolean ended;

  /** Journals whose {@link Journal#savedByWalk} is {@code number} are left out. */
  JournalWalk(JournalTable table, int number, SlotSet slots, KeyedState.RowSink sink) {
    this.table = table;
    this.number = number;
    this.slots = slots;
    this.sink = sink;
    scan = table.scan();
    PagedJournals paged = table.paged();
    pagedRows = paged == null ? null : paged.rows(slots);
  }

  boolean hasEnded() {
    return ended;
  }

  /** Returns true if the walk lacks this journal, whose rows the caller must then {@link #add}. */
  boolean claim(Journal journal) {
    if (ended || journal.savedByWalk == number || !slots.contains(journal.slot)) {
      return false;
    }
    journal.savedByWalk = number;
    return true;
  }

  void add(byte[] row) {
    sink.add(row);
  }

  void save(Journal journal) {
    if (!claim(journal)) {
      return;
    }
    int partBytes = table.partBytes;
    if (table.isTooLargeToSave(journal)) {
      sink.addLater(JournalWalk::refuse, 0);
    } else if (journal.chargedBytes > JournalTable.LARGE_BYTES) {
      Journal copy = journal.copy();
      sink.addLater(rows -> JournalParts.write(copy, partBytes, rows), journal.chargedBytes);
    } else {
      JournalParts.write(journal, partBytes, sink::add);
    }
  }

  /** Fails this snapshot instead of the process. A later one finds the journal closed. */
  private static void refuse(Consumer<byte[]> rows) {
    throw new UncheckedIOException(
        new IOException(
            "a journal holds a value that is too large to be saved until it is stable"));
  }

  @Override
  public boolean step(int rows) {
    if (!ended && !scan.isDone()) {
      scan.step(rows, this::save);
    }
    if (!ended && scan.isDone() && (pagedRows == null || pagedRows.step(rows, sink::add))) {
      abandon();
    }
    return ended;
  }

  @Override
  public void abandon() {
    ended = true;
    if (pagedRows != null) {
      pagedRows.close();
    }
  }
}
