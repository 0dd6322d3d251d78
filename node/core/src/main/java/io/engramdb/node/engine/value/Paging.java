package io.engramdb.node.engine.value;

/**
 * The page sizes of {@link PagedInts} and {@link PagedArray}. Only the last page has spare room, at
 * most a quarter of the whole array.
 */
final class Paging {
  static final int BITS = 12;
  static final int PAGE_ITEMS = 1 << BITS;
  static final int MASK = PAGE_ITEMS - 1;

  private Paging() {}

  private static int step(int size) {
    return Math.clamp(Integer.highestOneBit(size) / 8, 4, PAGE_ITEMS);
  }

  /** The length of the last page of an array that has grown to this size. */
  static int lastPageLength(int size) {
    int step = step(size);
    return (((size - 1) & MASK) + step) & -step;
  }

  /** Whether the last page of an array that has shrunk to this size should be shortened. */
  static boolean isOversized(int lastPageLength, int size) {
    return lastPageLength > lastPageLength(size) + step(size);
  }
}
