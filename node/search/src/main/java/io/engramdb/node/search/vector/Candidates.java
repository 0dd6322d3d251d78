package io.engramdb.node.search.vector;

import java.util.Arrays;

/**
 * A min-heap of candidates. A candidate is a long that sorts by distance: the upper half of the
 * distance's double, which keeps its range and six digits, then the node. Complements of candidates
 * make it a max-heap.
 */
final class Candidates {
  private static final int INITIAL_CAPACITY = 1024;
  private static final int RETAINED_CAPACITY = 16 * 1024;
  private static final long DISTANCE_MASK = -1L << 32;

  private long[] heap = new long[INITIAL_CAPACITY];
  private int size;

  static long of(double distance, int node) {
    return (sortable(Double.doubleToRawLongBits(distance)) & DISTANCE_MASK) | node;
  }

  static int node(long candidate) {
    return (int) candidate;
  }

  /** At most the distance that the candidate was made of. */
  static double distance(long candidate) {
    return Double.longBitsToDouble(sortable(candidate & DISTANCE_MASK));
  }

  /** Its own inverse. */
  private static long sortable(long bits) {
    return bits ^ ((bits >> 63) >>> 1);
  }

  int size() {
    return size;
  }

  /** Any order, except that position 0 has the least. */
  long get(int position) {
    return heap[position];
  }

  void clear() {
    size = 0;
    if (heap.length > RETAINED_CAPACITY) {
      heap = new long[INITIAL_CAPACITY];
    }
  }

  void add(long value) {
    if (size == heap.length) {
      heap = Arrays.copyOf(heap, 2 * size);
    }
    long[] values = heap;
    int position = size++;
    while (position > 0 && values[(position - 1) >> 1] > value) {
      values[position] = values[(position - 1) >> 1];
      position = (position - 1) >> 1;
    }
    values[position] = value;
  }

  long removeLeast() {
    long least = heap[0];
    replaceLeast(heap[--size]);
    return least;
  }

  void replaceLeast(long value) {
    long[] values = heap;
    int position = 0;
    for (int child = 1; child < size; child = 2 * position + 1) {
      if (child + 1 < size) {
        child += values[child + 1] < values[child] ? 1 : 0;
      }
      if (values[child] >= value) {
        break;
      }
      values[position] = values[child];
      position = child;
    }
    values[position] = value;
  }
}
