package io.engramdb.node.proxy;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.session.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Locates the replies without a receipt that are still in a session's output. A later write in
 * their slot logs them, because a repetition of their requests would see that write.
 */
@NullMarked
final class ParkedReplies {
  /** Twice the requests that an endpoint keeps in flight for one client. */
  private static final int MAX_ENTRIES = 16_384;

  /** Includes a node of the index. */
  private static final int ENTRY_BYTES = 96;

  private static final class Entry {
    final int number;
    final int slot;
    final long position;
    final int bytes;
    @Nullable Entry olderInSlot;

    /** It has left, or a write has taken it. The same then holds for the older ones of its slot. */
    boolean gone;

    Entry(int number, int slot, long position, int bytes) {
      this.number = number;
      this.slot = slot;
      this.position = position;
      this.bytes = bytes;
    }
  }

  private final Session session;
  private final MemoryBudget budget;

  /** The entries since the last write. A link that only reads never indexes them. */
  private ArrayDeque<Entry> recent = new ArrayDeque<>(0);

  private ArrayDeque<Entry> indexed = new ArrayDeque<>(0);
  private Map<Integer, Entry> newestBySlot = new HashMap<>();

  ParkedReplies(Session session, MemoryBudget budget) {
    this.session = session;
    this.budget = budget;
  }

  void add(int number, int slot, long position, int bytes) {
    dropBefore(session.outputStart());
    if (recent.size() + indexed.size() < MAX_ENTRIES && bytes <= Receipt.MAX_REPLY_BYTES) {
      recent.add(new Entry(number, slot, position, bytes));
      budget.charge(MemoryBudget.Use.CLIENTS, ENTRY_BYTES);
    }
  }

  /** Removes the replies that a write in this slot must log, and returns the newest that fit. */
  List<Receipt> take(long tag, int writtenSlot, int maxBytes) {
    dropBefore(session.outputStart());
    while (!recent.isEmpty()) {
      Entry entry = recent.removeFirst();
      entry.olderInSlot = newestBySlot.put(entry.slot, entry);
      indexed.add(entry);
    }
    if (indexed.isEmpty()) {
      return new ArrayList<>();
    }
    boolean crossesSlots = writtenSlot < 0 || newestBySlot.containsKey(Request.SEVERAL_SLOTS);
    List<Receipt> receipts = new ArrayList<>();
    int freeBytes = maxBytes;
    for (Entry entry : crossesSlots ? takeAcrossSlots(writtenSlot) : takeSlot(writtenSlot)) {
      if (entry.bytes <= freeBytes) {
        freeBytes -= entry.bytes;
        byte[] reply = session.copyOutput(entry.position, entry.bytes);
        receipts.add(new Receipt(tag, entry.number, Receipt.Kind.REPLY, 0, Receipt.NONE, reply));
      }
    }
    return receipts;
  }

  private List<Entry> takeSlot(int slot) {
    List<Entry> taken = new ArrayList<>();
    for (Entry entry = newestBySlot.remove(slot);
        entry != null && !entry.gone;
        entry = entry.olderInSlot) {
      entry.gone = true;
      taken.add(entry);
    }
    return taken;
  }

  private List<Entry> takeAcrossSlots(int writtenSlot) {
    List<Entry> taken = new ArrayList<>();
    List<Entry> kept = new ArrayList<>();
    boolean allSlots = writtenSlot < 0;
    while (!indexed.isEmpty()) {
      Entry entry = indexed.removeLast();
      // No request may be repeated ahead of a logged reply that has seen its slot.
      allSlots |= entry.slot < 0;
      if (entry.gone) {
        release(entry);
      } else if (allSlots || entry.slot == writtenSlot) {
        taken.add(entry);
        release(entry);
      } else {
        kept.add(entry);
      }
    }
    indexed.addAll(kept.reversed());
    return taken;
  }

  /** Frees the memory for the replies that have left. */
  void trim() {
    dropBefore(session.outputStart());
    if (recent.isEmpty() && indexed.isEmpty()) {
      recent = new ArrayDeque<>(0);
      indexed = new ArrayDeque<>(0);
      newestBySlot = new HashMap<>();
    }
  }

  void clear() {
    dropBefore(Long.MAX_VALUE);
  }

  private void dropBefore(long position) {
    while (!indexed.isEmpty() && indexed.getFirst().position < position) {
      release(indexed.removeFirst());
    }
    while (!recent.isEmpty() && recent.getFirst().position < position) {
      recent.removeFirst();
      budget.charge(MemoryBudget.Use.CLIENTS, -ENTRY_BYTES);
    }
  }

  private void release(Entry entry) {
    entry.gone = true;
    entry.olderInSlot = null;
    newestBySlot.remove(entry.slot, entry);
    budget.charge(MemoryBudget.Use.CLIENTS, -ENTRY_BYTES);
  }
}
