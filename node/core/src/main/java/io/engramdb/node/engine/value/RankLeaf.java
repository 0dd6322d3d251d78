package io.engramdb.node.engine.value;

import io.engramdb.node.base.Invariant;
import java.util.Arrays;

/**
 * The layout of a {@link RankIndex}'s leaf, which is an array: count, epoch, ids. Its length
 * follows its count, so a half-full leaf wastes nothing. A method that changes a leaf returns it,
 * or its replacement.
 */
final class RankLeaf {
  static final int MAX_IDS = 128;

  private static final int COUNT = 0;
  private static final int EPOCH = 1;
  private static final int FIRST = 2;
  private static final int GROWTH_IDS = 16;

  private RankLeaf() {}

  static int[] empty(int epoch) {
    int[] leaf = new int[lengthFor(1)];
    leaf[EPOCH] = epoch;
    return leaf;
  }

  private static int lengthFor(int count) {
    return FIRST + ((count + GROWTH_IDS - 1) & -GROWTH_IDS);
  }

  static int count(int[] leaf) {
    return leaf[COUNT];
  }

  /** The {@link RankIndex}'s epoch when this array was made. */
  static int epoch(int[] leaf) {
    return leaf[EPOCH];
  }

  static int id(int[] leaf, int index) {
    return leaf[FIRST + index];
  }

  static void setId(int[] leaf, int index, int id) {
    leaf[FIRST + index] = id;
  }

  /** The index of an id that is in the leaf. Reads no element. */
  static int indexOf(int[] leaf, int id) {
    int end = FIRST + count(leaf);
    int at = FIRST;
    while (at < end && leaf[at] != id) {
      at++;
    }
    Invariant.check(at < end, "member %d is not in its leaf", id);
    return at - FIRST;
  }

  static int[] insert(int[] leaf, int index, int id) {
    int count = count(leaf);
    int[] grown = FIRST + count < leaf.length ? leaf : Arrays.copyOf(leaf, lengthFor(count + 1));
    System.arraycopy(grown, FIRST + index, grown, FIRST + index + 1, count - index);
    grown[FIRST + index] = id;
    grown[COUNT]++;
    return grown;
  }

  static int[] remove(int[] leaf, int index) {
    int count = --leaf[COUNT];
    System.arraycopy(leaf, FIRST + index + 1, leaf, FIRST + index, count - index);
    boolean isOversized = leaf.length > lengthFor(count) + GROWTH_IDS;
    return isOversized ? Arrays.copyOf(leaf, lengthFor(count)) : leaf;
  }

  /** Gives an id another index, and shifts those in between. */
  static void move(int[] leaf, int from, int to) {
    int id = id(leaf, from);
    int step = Integer.signum(to - from);
    for (int index = from; index != to; index += step) {
      setId(leaf, index, id(leaf, index + step));
    }
    setId(leaf, to, id);
  }

  /** A new leaf with some of the ids. */
  static int[] slice(int[] leaf, int from, int to, int epoch) {
    int[] slice = new int[lengthFor(to - from)];
    slice[COUNT] = to - from;
    slice[EPOCH] = epoch;
    System.arraycopy(leaf, FIRST + from, slice, FIRST, to - from);
    return slice;
  }

  /** A new leaf with the ids of both. */
  static int[] join(int[] left, int[] right, int epoch) {
    int[] joined = Arrays.copyOf(left, lengthFor(count(left) + count(right)));
    System.arraycopy(right, FIRST, joined, FIRST + count(left), count(right));
    joined[COUNT] += count(right);
    joined[EPOCH] = epoch;
    return joined;
  }

  static long sizeBytes(int[] leaf) {
    return HeapSize.ofArray(Integer.BYTES * leaf.length);
  }
}
