package io.engramdb.node.array;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.engine.value.HeapSize;
import org.jspecify.annotations.Nullable;

/**
 * Byte strings by unsigned index, in a path-compressed radix tree. Copies share their nodes until
 * they change them, and always share the strings, which are immutable.
 */
@SuppressWarnings("ReferenceEquality") // Nodes are compared by identity.
final class Elements {

  @FunctionalInterface
  interface Visitor {
    /** Returns whether to continue. */
    boolean visit(long index, byte[] value);
  }

  private @Nullable Node root;
  private long count;
  private long leaves;
  private long heapBytes;

  /** Takes constant time. */
  Elements copy() {
    if (root != null) {
      root.shared = true;
    }
    Elements copy = new Elements();
    copy.root = root;
    copy.count = count;
    copy.leaves = leaves;
    copy.heapBytes = heapBytes;
    return copy;
  }

  long count() {
    return count;
  }

  long leaves() {
    return leaves;
  }

  long heapBytes() {
    return heapBytes;
  }

  /** The highest index plus one. */
  long length() {
    Node node = root;
    while (node != null && !node.isLeaf()) {
      node = (Node) node.get(node.lastDigit());
    }
    return node == null ? 0 : node.base + node.lastDigit() + 1;
  }

  byte @Nullable [] get(long index) {
    Object slot = root;
    while (slot instanceof Node node) {
      slot = node.covers(index) ? node.get(node.digitOf(index)) : null;
    }
    return (byte[]) slot;
  }

  /** Keeps the array. */
  void put(long index, byte[] value) {
    root = put(root, index, value);
  }

  private Node put(@Nullable Node old, long index, byte[] value) {
    Node node = editableCovering(old, index);
    int digit = node.digitOf(index);
    Object present = node.get(digit);
    if (node.isLeaf()) {
      account(present, -1);
      account(value, 1);
      set(node, digit, value);
    } else {
      Node child = put((Node) present, index, value);
      if (child != present) {
        set(node, digit, child);
      }
    }
    return node;
  }

  /** Returns the node that takes the place of the old one, and covers the index too. */
  private Node editableCovering(@Nullable Node old, long index) {
    if (old != null && old.covers(index)) {
      return old.editable();
    }
    int differingBit =
        old == null ? 0 : Long.SIZE - 1 - Long.numberOfLeadingZeros(index ^ old.base);
    Node node = new Node(index, differingBit / Node.DIGIT_BITS * Node.DIGIT_BITS);
    if (old != null) {
      node.set(node.digitOf(old.base), old);
    }
    account(node, 1);
    return node;
  }

  private void set(Node node, int digit, @Nullable Object content) {
    heapBytes -= node.heapBytes();
    if (content == null) {
      node.clear(digit);
    } else {
      node.set(digit, content);
    }
    heapBytes += node.heapBytes();
  }

  /** Counts a value, or a node without its content. */
  private void account(@Nullable Object slot, int sign) {
    if (slot instanceof Node node) {
      leaves += node.isLeaf() ? sign : 0;
      heapBytes += sign * node.heapBytes();
    } else if (slot instanceof byte[] value) {
      count += sign;
      heapBytes += sign * HeapSize.ofArray(value.length);
    }
  }

  boolean hasAny(long start, long end) {
    return !visit(start, end, (_, _) -> false);
  }

  /** Removes an inclusive range, whose ends may be in either order. */
  void remove(long start, long end) {
    if (root != null) {
      boolean descends = Long.compareUnsigned(start, end) > 0;
      root = remove(root, descends ? end : start, descends ? start : end);
    }
  }

  private @Nullable Node remove(Node old, long low, long high) {
    long digits = old.digitsIn(low, high);
    if (digits == 0) {
      return old;
    } else if (Long.compareUnsigned(low, old.base) <= 0
        && Long.compareUnsigned(high, old.limit()) >= 0) {
      release(old);
      return null;
    }
    Node node = old.editable();
    for (; digits != 0; digits &= digits - 1) {
      int digit = Long.numberOfTrailingZeros(digits);
      if (node.get(digit) instanceof Node child) {
        set(node, digit, remove(child, low, high));
      } else {
        account(node.get(digit), -1);
        set(node, digit, null);
      }
    }
    if (node.count() > (node.isLeaf() ? 0 : 1)) {
      return node;
    }
    account(node, -1);
    return node.count() == 0 ? null : (Node) node.get(node.lastDigit());
  }

  private void release(@Nullable Object slot) {
    account(slot, -1);
    if (slot instanceof Node node) {
      for (long digits = node.digitsIn(0, -1); digits != 0; digits &= digits - 1) {
        release(node.get(Long.numberOfTrailingZeros(digits)));
      }
    }
  }

  void forEach(Visitor visitor) {
    visit(0, -1, visitor);
  }

  /**
   * Visits an inclusive range, downwards if its end precedes its start.
   *
   * @return false if the visitor has stopped
   */
  boolean visit(long start, long end, Visitor visitor) {
    boolean descends = Long.compareUnsigned(start, end) > 0;
    return root == null
        || visit(root, descends ? end : start, descends ? start : end, descends, visitor);
  }

  private static boolean visit(Node node, long low, long high, boolean descends, Visitor visitor) {
    for (long digits = node.digitsIn(low, high); digits != 0; ) {
      long bit = descends ? Long.highestOneBit(digits) : Long.lowestOneBit(digits);
      digits ^= bit;
      int digit = Long.numberOfTrailingZeros(bit);
      Object slot = requireNonNull(node.get(digit));
      boolean continues =
          slot instanceof Node child
              ? visit(child, low, high, descends, visitor)
              : visitor.visit(node.base + digit, (byte[]) slot);
      if (!continues) {
        return false;
      }
    }
    return true;
  }

  /** Visits all elements, except those in nodes that the other tree shares. Does not stop. */
  void forEachUnshared(Elements other, Visitor visitor) {
    if (root != null) {
      forEachUnshared(root, other, visitor);
    }
  }

  private static void forEachUnshared(Node node, Elements other, Visitor visitor) {
    if (other.contains(node)) {
      return;
    }
    for (long digits = node.digitsIn(0, -1); digits != 0; digits &= digits - 1) {
      int digit = Long.numberOfTrailingZeros(digits);
      Object slot = requireNonNull(node.get(digit));
      if (slot instanceof Node child) {
        forEachUnshared(child, other, visitor);
      } else {
        visitor.visit(node.base + digit, (byte[]) slot);
      }
    }
  }

  private boolean contains(Node wanted) {
    Node node = root;
    while (node != null && node.shift > wanted.shift) {
      node = (Node) node.get(node.digitOf(wanted.base));
    }
    return node == wanted;
  }
}
