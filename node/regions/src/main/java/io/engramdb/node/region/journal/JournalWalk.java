package io.engramdb.node.region.journal;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.Value;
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
    ModuleTypes types = table.types();
    if (journal.chargedBytes > JournalTable.LARGE_BYTES) {
      Journal copy = journal.copy();
      long heldBytes =
          journal.chargedBytes
              - sharedBytes(journal.base, types)
              - sharedBytes(journal.spill == null ? null : journal.spill.anchor, types);
      sink.addLater(rows -> JournalParts.write(copy, partBytes, types, rows), heldBytes);
    } else {
      JournalParts.write(journal, partBytes, types, sink::add);
    }
  }

  /** The copy of a divisible value takes no memory of its own. */
  private static long sharedBytes(@Nullable Base base, ModuleTypes types) {
    Value value = base == null ? null : base.value();
    return value != null && types.isDivisible(value) ? value.sizeBytes() : 0;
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
    table.walkEnded(this);
    if (pagedRows != null) {
      pagedRows.close();
    }
  }
}
