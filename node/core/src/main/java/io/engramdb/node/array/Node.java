package io.engramdb.node.array;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.value.HeapSize;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node of {@link Elements}. Six bits of an index, its digit, choose one of 64 slots, and only the
 * used slots are stored. A leaf's slots hold values, and a branch's hold at least two nodes.
 */
final class Node {
  static final int DIGIT_BITS = 6;
  static final int SLOTS = 1 << DIGIT_BITS;

  private static final int OBJECT_BYTES = 32 + ReferenceWidth.widening(Node.class);

  /** The first index that the node covers. */
  final long base;

  /** The position of the digit; 0 for a leaf. */
  final byte shift;

  /** Whether another array may reach this node, and therefore all nodes below it. */
  boolean shared;

  /** A bit for each digit that is in use. */
  private long digits;

  private @Nullable Object[] slots;

  /** An empty node that covers the index. */
  Node(long index, int shift) {
    this(index & (-1L << DIGIT_BITS << shift), shift, 0, new Object[capacityFor(0)]);
  }

  private Node(long base, int shift, long digits, @Nullable Object[] slots) {
    this.base = base;
    this.shift = (byte) shift;
    this.digits = digits;
    this.slots = slots;
  }

  /** Follows from the count alone, so that equal arrays have equal sizes on all members. */
  private static int capacityFor(int count) {
    return count <= 1 ? 1 : Integer.highestOneBit(count - 1) << 1;
  }

  boolean isLeaf() {
    return shift == 0;
  }

  int count() {
    return Long.bitCount(digits);
  }

  long heapBytes() {
    return OBJECT_BYTES + HeapSize.ofReferences(slots.length);
  }

  /** The last index that the node covers. */
  long limit() {
    return base | ~(-1L << DIGIT_BITS << shift);
  }

  boolean covers(long index) {
    return (index ^ base) >>> shift >>> DIGIT_BITS == 0;
  }

  int digitOf(long index) {
    return (int) (index >>> shift) & (SLOTS - 1);
  }

  int lastDigit() {
    return SLOTS - 1 - Long.numberOfLeadingZeros(digits);
  }

  /** A bit for each used slot that overlaps the inclusive range. */
  long digitsIn(long low, long high) {
    if (Long.compareUnsigned(high, base) < 0 || Long.compareUnsigned(low, limit()) > 0) {
      return 0;
    }
    int first = covers(low) ? digitOf(low) : 0;
    int last = covers(high) ? digitOf(high) : SLOTS - 1;
    return digits & (-1L << first) & (-1L >>> (SLOTS - 1 - last));
  }

  private boolean has(int digit) {
    return ((digits >>> digit) & 1) != 0;
  }

  private int positionOf(int digit) {
    return Long.bitCount(digits & ~(-1L << digit));
  }

  @Nullable Object get(int digit) {
    return has(digit) ? slots[positionOf(digit)] : null;
  }

  void set(int digit, Object content) {
    int at = positionOf(digit);
    if (!has(digit)) {
      int count = count();
      resize(count + 1);
      System.arraycopy(slots, at, slots, at + 1, count - at);
      digits |= 1L << digit;
    }
    slots[at] = content;
  }

  /** Empties a slot that is in use. */
  void clear(int digit) {
    int at = positionOf(digit);
    digits &= ~(1L << digit);
    int count = count();
    System.arraycopy(slots, at + 1, slots, at, count - at);
    slots[count] = null;
    resize(count);
  }

  private void resize(int count) {
    if (slots.length != capacityFor(count)) {
      slots = Arrays.copyOf(slots, capacityFor(count));
    }
  }

  /** Returns this node, or a copy if it is shared. The parent must be editable already. */
  Node editable() {
    if (!shared) {
      return this;
    }
    for (int i = 0; !isLeaf() && i < slots.length; i++) {
      if (slots[i] instanceof Node child) {
        child.shared = true;
      }
    }
    return new Node(base, shift, digits, slots.clone());
  }
}
