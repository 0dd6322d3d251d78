package io.engramdb.node.json;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.value.HeapSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable B-tree of the items of a {@link LargeContainer}, counted by <em>slots</em>. An item
 * is an element, or a member with its name. A deleted member leaves an empty slot, a <em>hole</em>,
 * so that the {@link NameIndex} stays valid for the others.
 */
abstract sealed class Rope {
  static final int OBJECT_BYTES = 40 + ReferenceWidth.widening(Single.class);

  final int slots;

  /** The text of the items with one comma for each slot. */
  final long textBytes;

  final long heapBytes;

  private Rope(int slots, long textBytes, long contentHeapBytes) {
    this.slots = slots;
    this.textBytes = textBytes;
    this.heapBytes = contentHeapBytes;
  }

  /** Writes each item and a comma, and returns the offset after them. */
  abstract int writeTo(byte[] target, int offset, boolean mayHaveHoles);

  /** A leaf with the text of small items, each followed by a comma. A hole is a comma alone. */
  static final class Run extends Rope {
    private static final int RUN_BYTES = 32 + ReferenceWidth.widening(Run.class);

    final byte[] bytes;

    Run(byte[] bytes, int slots) {
      super(slots, bytes.length, RUN_BYTES + HeapSize.ofArray(bytes.length));
      this.bytes = bytes;
    }

    @Override
    int writeTo(byte[] target, int offset, boolean mayHaveHoles) {
      int written = offset;
      int at = 0;
      while (at < bytes.length) {
        int end = mayHaveHoles ? Scan.itemEnd(bytes, at, true) : bytes.length;
        if (bytes[at] != ',') {
          System.arraycopy(bytes, at, target, written, end - at);
          written += end - at;
        }
        at = end;
      }
      return written;
    }
  }

  /** A leaf with one large item. */
  static final class Single extends Rope {
    /** A member's name and colon; empty for an element. */
    final byte[] prefix;

    final Json value;

    Single(byte[] prefix, Json value) {
      super(
          1,
          prefix.length + value.textBytes() + 1,
          OBJECT_BYTES + HeapSize.ofArray(prefix.length) + value.heapBytes());
      this.prefix = prefix;
      this.value = value;
    }

    @Override
    int writeTo(byte[] target, int offset, boolean mayHaveHoles) {
      System.arraycopy(prefix, 0, target, offset, prefix.length);
      int end = value.writeTo(target, offset + prefix.length);
      target[end] = ',';
      return end + 1;
    }
  }

  /** An inner node. All leaves have the same depth. */
  static final class Branch extends Rope {
    private static final int BRANCH_BYTES = 32 + ReferenceWidth.widening(Branch.class);

    final Rope[] children;

    private Branch(Rope[] children, int slots, long textBytes, long heapBytes) {
      super(slots, textBytes, heapBytes);
      this.children = children;
    }

    static Branch of(Rope[] children, Budget budget) {
      int slots = 0;
      long textBytes = 0;
      long heapBytes = BRANCH_BYTES + HeapSize.ofReferences(children.length);
      budget.reserve(heapBytes);
      for (Rope child : children) {
        slots += child.slots;
        textBytes += child.textBytes;
        heapBytes += child.heapBytes;
      }
      return new Branch(children, slots, textBytes, heapBytes);
    }

    /** Exchanges one child without reading the others. */
    Branch with(int place, Rope child, Budget budget) {
      budget.reserve(BRANCH_BYTES + HeapSize.ofReferences(children.length));
      Rope old = children[place];
      Rope[] copy = children.clone();
      copy[place] = child;
      return new Branch(
          copy,
          slots + child.slots - old.slots,
          textBytes + child.textBytes - old.textBytes,
          heapBytes + child.heapBytes - old.heapBytes);
    }

    @Override
    int writeTo(byte[] target, int offset, boolean mayHaveHoles) {
      // A loop in place of recursion keeps the stack small for deeply nested documents.
      int at = offset;
      for (int slot = 0; slot < slots; ) {
        Rope leaf = leafAt(slot).leaf();
        at = leaf.writeTo(target, at, mayHaveHoles);
        slot += leaf.slots;
      }
      return at;
    }
  }

  /** A leaf and the number of its first slot. */
  record Position(Rope leaf, int firstSlot) {}

  /** Finds the leaf that holds a slot. */
  final Position leafAt(int slot) {
    Rope node = this;
    int first = 0;
    while (node instanceof Branch branch) {
      int child = 0;
      while (slot >= first + branch.children[child].slots) {
        first += branch.children[child++].slots;
      }
      node = branch.children[child];
    }
    return new Position(node, first);
  }

  /** Builds a tree from at least one node. All must have the same height. */
  static Rope of(List<Rope> nodes, Budget budget) {
    List<Rope> level = nodes;
    while (level.size() > 1) {
      List<Rope> parents = new ArrayList<>();
      group(level, parents, budget);
      level = parents;
    }
    Rope root = level.getFirst();
    while (root instanceof Branch branch && branch.children.length == 1) {
      root = branch.children[0];
    }
    return root;
  }

  /** Merges small neighbours among the nodes, and adds the branches that hold them to a list. */
  static void group(List<Rope> nodes, List<Rope> parents, Budget budget) {
    Rope[] kept = new Rope[nodes.size()];
    int count = 0;
    for (int i = 0; i < kept.length; i++) {
      Rope merged = count == 0 ? null : merge(kept[count - 1], nodes.get(i), budget);
      if (merged == null) {
        kept[count++] = nodes.get(i);
      } else {
        kept[count - 1] = merged;
      }
    }
    int from = 0;
    for (int left = Math.ceilDiv(count, budget.layout.fanout()); left > 0; left--) {
      int to = from + (count - from) / left;
      Rope[] children = to - from == kept.length ? kept : Arrays.copyOfRange(kept, from, to);
      parents.add(Branch.of(children, budget));
      from = to;
    }
  }

  /** Whether this node may merge with a neighbour that the node it replaces could not. */
  final boolean isSmallerThan(Rope old) {
    return switch (this) {
      case Run run -> !(old instanceof Run) || run.textBytes < old.textBytes;
      case Branch branch -> branch.children.length < ((Branch) old).children.length;
      case Single _ -> false;
    };
  }

  /** Returns null unless the result is well below the size at which it would split again. */
  private static @Nullable Rope merge(Rope left, Rope right, Budget budget) {
    if (left instanceof Run first
        && right instanceof Run second
        && left.textBytes + right.textBytes <= budget.layout.runBytes() * 3L / 2) {
      byte[] bytes = budget.allocate(left.textBytes + right.textBytes);
      System.arraycopy(first.bytes, 0, bytes, 0, first.bytes.length);
      System.arraycopy(second.bytes, 0, bytes, first.bytes.length, second.bytes.length);
      return new Run(bytes, left.slots + right.slots);
    }
    if (left instanceof Branch first
        && right instanceof Branch second
        && first.children.length + second.children.length <= budget.layout.fanout() * 3 / 4) {
      // Grouping again merges the children that have become neighbours.
      List<Rope> both = new ArrayList<>(Arrays.asList(first.children));
      both.addAll(Arrays.asList(second.children));
      List<Rope> merged = new ArrayList<>(1);
      group(both, merged, budget);
      return merged.getFirst();
    }
    return null;
  }
}
