package io.engramdb.node.json;

import org.jspecify.annotations.Nullable;

/** A cursor over the items of a container of any form. It counts its work. */
final class Children {
  private static final byte[] NONE = {};
  private static final int STEPS_PER_LEAF = 12;

  private final Budget budget;
  private final boolean named;
  private final @Nullable Rope rope;
  private @Nullable NameIndex names;

  // The current leaf. A small container is one run, whose last item ends with the bracket.
  private byte[] run = NONE;
  private int runStart;
  private int runEnd;
  private int runEndSlot;
  private @Nullable Json single;

  // The current item: start <= valueStart < next.
  private int slot = -1;
  private int start;
  private int valueStart;
  private int next;

  Children(Json container, Budget budget) {
    this(
        container instanceof LargeContainer large ? large.rope : null,
        container.isObject(),
        budget);
    if (container instanceof JsonText text) {
      run = text.bytes;
      runStart = text.from + 1;
      runEnd = text.length() == 2 ? runStart : text.to;
      runEndSlot = Integer.MAX_VALUE;
      next = runStart;
    } else {
      names = ((LargeContainer) container).names;
    }
  }

  Children(@Nullable Rope rope, boolean named, Budget budget) {
    this.rope = rope;
    this.named = named;
    this.budget = budget;
  }

  /** Moves to the next item; false if there is none. */
  boolean next() {
    do {
      if (!advance()) {
        return false;
      }
    } while (single == null && run[start] == ',');
    budget.scanned(next - start);
    return true;
  }

  /** Moves to a slot, which in an array is the element's index; false if there is none. */
  boolean seek(long target) {
    if (target < 0 || (rope != null && target >= rope.slots)) {
      return false;
    }
    if (target < slot || target >= runEndSlot) {
      enter((int) Math.min(target, Integer.MAX_VALUE));
    }
    int from = next;
    int fromSlot = slot;
    boolean found = true;
    while (found && slot < target) {
      found = advance();
    }
    budget.scanned(next - from + (long) Long.BYTES * (slot - fromSlot));
    return found;
  }

  /** Moves to the member with that name; false if there is none. */
  boolean find(JsonText name) {
    if (names == null) {
      return findInText(name);
    }
    budget.scanned(name.length());
    int hash = name.hash();
    for (int entry : names.entries(hash)) {
      int candidate = names.slotOf(entry, hash);
      if (candidate >= 0 && seek(candidate) && name.hasText(run, start, valueStart - 1)) {
        return true;
      }
    }
    return false;
  }

  private boolean findInText(JsonText name) {
    enter(0);
    boolean found = false;
    while (!found && advance()) {
      found = name.hasText(run, start, valueStart - 1);
    }
    budget.scanned(next - runStart + (long) Long.BYTES * (slot + 1));
    return found;
  }

  int slot() {
    return slot;
  }

  /** The name of the current member. */
  JsonText name() {
    return new JsonText(run, start, valueStart - 1);
  }

  Json value() {
    return single != null ? single : new JsonText(run, valueStart, next - 1);
  }

  boolean isContainer() {
    return single != null ? single.isContainer() : Scan.opens(run[valueStart]);
  }

  /** The current item with its location; the parent may be omitted for a {@link Splice}. */
  Node node(@Nullable Node parent) {
    return new Node(parent, value(), slot, start - runStart, run, start, valueStart - start);
  }

  private boolean advance() {
    if (next >= runEnd) {
      if (rope == null || slot + 1 >= rope.slots) {
        return false;
      }
      enter(slot + 1);
    }
    slot++;
    start = next;
    if (single != null) {
      valueStart = run.length;
      next = runEnd;
    } else if (run[start] == ',') {
      valueStart = start;
      next = start + 1;
    } else {
      valueStart = named ? Scan.stringEnd(run, start, budget) + 1 : start;
      next = slot + 1 == runEndSlot ? runEnd : Scan.valueEnd(run, valueStart, budget) + 1;
    }
    return true;
  }

  /** Moves before the first item of the leaf that holds a slot. */
  private void enter(int target) {
    slot = -1;
    next = runStart;
    if (rope == null) {
      return;
    }
    budget.step(STEPS_PER_LEAF);
    Rope.Position position = rope.leafAt(target);
    slot += position.firstSlot();
    runEndSlot = position.firstSlot() + position.leaf().slots;
    if (position.leaf() instanceof Rope.Single leaf) {
      run = leaf.prefix;
      runEnd = 1;
      single = leaf.value;
    } else {
      run = ((Rope.Run) position.leaf()).bytes;
      runEnd = run.length;
      single = null;
    }
  }
}
