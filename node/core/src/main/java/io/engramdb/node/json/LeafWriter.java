package io.engramdb.node.json;

import java.util.List;

/** Packs a sequence of items into leaves of a {@link Rope}. */
final class LeafWriter {
  private static final byte[] NONE = {};
  private static final byte[] HOLE = {','};

  private final boolean named;
  private final Budget budget;
  private final List<Rope> leaves;
  private byte[] pending = NONE;
  private int pendingBytes;
  private int pendingSlots;

  /** Adds the leaves to the given list. */
  LeafWriter(boolean named, List<Rope> leaves, Budget budget) {
    this.named = named;
    this.leaves = leaves;
    this.budget = budget;
  }

  /** Prepares for about this much text, to spare copies. */
  void expect(long bytes) {
    pending = budget.allocate(Math.min(bytes, budget.layout.smallBytes()));
  }

  /** Adds items in the form of a {@link Rope.Run}. The last may end with a bracket instead. */
  void addText(byte[] run, int from, int to, int slots) {
    if (slots == 0) {
      return;
    }
    if (slots > 1 && to - from > 2 * budget.layout.runBytes()) {
      flush();
      cut(run, from, to);
      return;
    }
    makeRoom(to - from);
    System.arraycopy(run, from, pending, pendingBytes, to - from);
    added(to - from, slots);
  }

  void addHole() {
    addText(HOLE, 0, 1, 1);
  }

  void add(Item item) {
    budget.step(1);
    if (item.value() instanceof JsonText) {
      int length = (int) item.textBytes();
      makeRoom(length);
      item.writeTo(pending, pendingBytes);
      added(length, 1);
    } else {
      byte[] prefix = budget.allocate(item.prefixBytes());
      item.writePrefix(prefix, 0);
      budget.reserve(Rope.OBJECT_BYTES);
      addLeaf(new Rope.Single(prefix, item.value()));
    }
  }

  void addLeaf(Rope leaf) {
    flush();
    leaves.add(leaf);
  }

  /** Ends the current run. */
  void flush() {
    if (pendingSlots > 0) {
      boolean full = pendingBytes == pending.length;
      addRun(full ? pending : budget.copy(pending, 0, pendingBytes), pendingSlots);
      pending = full ? NONE : pending;
      pendingBytes = 0;
      pendingSlots = 0;
    }
  }

  private void makeRoom(int length) {
    int maxBytes = 2 * budget.layout.runBytes();
    if (pendingBytes + length > maxBytes) {
      flush();
    }
    if (pendingBytes + length > pending.length) {
      byte[] larger = budget.allocate(Math.max(length, maxBytes));
      System.arraycopy(pending, 0, larger, 0, pendingBytes);
      pending = larger;
    }
  }

  private void added(int length, int slots) {
    pendingBytes += length;
    pendingSlots += slots;
    pending[pendingBytes - 1] = ',';
  }

  private void cut(byte[] run, int from, int to) {
    int runBytes = budget.layout.runBytes();
    int start = from;
    int slots = 0;
    for (int at = from; at < to; slots++) {
      int end = Scan.itemEnd(run, at, named);
      if (slots > 0 && (at - start >= runBytes || end - start > 2 * runBytes)) {
        addRun(budget.copy(run, start, at), slots);
        start = at;
        slots = 0;
      }
      at = end;
    }
    addRun(budget.copy(run, start, to), slots);
  }

  private void addRun(byte[] bytes, int slots) {
    bytes[bytes.length - 1] = ',';
    budget.reserve(Rope.OBJECT_BYTES);
    leaves.add(new Rope.Run(bytes, slots));
  }
}
