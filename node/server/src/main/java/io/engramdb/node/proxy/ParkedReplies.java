package io.engramdb.node.proxy;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.session.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Locates the replies without a receipt that are still in a session's output. A later write in
 * their slot logs them, because a repetition of their requests would see that write.
 */
@NullMarked
final class ParkedReplies {
  /** Twice the requests that an endpoint keeps in flight for one client. */
  private static final int MAX_ENTRIES = 16_384;

  private static final int ENTRY_BYTES = 48;

  private record Entry(int number, int slot, long position, int bytes) {}

  private final Session session;
  private final MemoryBudget budget;
  private ArrayDeque<Entry> entries = new ArrayDeque<>(0);

  ParkedReplies(Session session, MemoryBudget budget) {
    this.session = session;
    this.budget = budget;
  }

  void add(int number, int slot, long position, int bytes) {
    dropBefore(session.outputStart());
    if (entries.size() < MAX_ENTRIES && bytes <= Receipt.MAX_REPLY_BYTES) {
      entries.add(new Entry(number, slot, position, bytes));
      budget.charge(MemoryBudget.Use.CLIENTS, ENTRY_BYTES);
    }
  }

  /** Removes the replies that a write in this slot must log, as far as they fit. */
  List<Receipt> take(long tag, int writtenSlot, int maxBytes) {
    dropBefore(session.outputStart());
    if (entries.isEmpty()) {
      return List.of();
    }
    List<Receipt> receipts = new ArrayList<>();
    boolean allSlots = writtenSlot < 0;
    int freeBytes = maxBytes;
    for (Iterator<Entry> newest = entries.descendingIterator(); newest.hasNext(); ) {
      Entry entry = newest.next();
      if ((allSlots || entry.slot() < 0 || entry.slot() == writtenSlot)
          && entry.bytes() <= freeBytes) {
        // No request may be repeated ahead of a logged reply that has seen its slot.
        allSlots |= entry.slot() < 0;
        freeBytes -= entry.bytes();
        byte[] reply = session.copyOutput(entry.position(), entry.bytes());
        receipts.add(new Receipt(tag, entry.number(), Receipt.Kind.REPLY, 0, Receipt.NONE, reply));
        newest.remove();
        budget.charge(MemoryBudget.Use.CLIENTS, -ENTRY_BYTES);
      }
    }
    return receipts;
  }

  /** Frees the memory for the replies that have left. */
  void trim() {
    dropBefore(session.outputStart());
    if (entries.isEmpty()) {
      entries = new ArrayDeque<>(0);
    }
  }

  void clear() {
    dropBefore(Long.MAX_VALUE);
  }

  private void dropBefore(long position) {
    while (!entries.isEmpty() && entries.getFirst().position() < position) {
      entries.removeFirst();
      budget.charge(MemoryBudget.Use.CLIENTS, -ENTRY_BYTES);
    }
  }
}
