package io.engramdb.node.search.text;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.search.columns.ImageReader;
import io.engramdb.node.search.columns.ImageWriter;
import java.io.IOException;
import java.util.Arrays;

/** A growing list of ints whose arrays stay well below the size of a G1 region. */
final class IntPages {
  private static final int PAGE_BITS = 14;
  private static final int PAGE_SIZE = 1 << PAGE_BITS;
  private static final int[][] NO_PAGES = {};

  private int[] first;

  /** Most lists have only the first page, and do without this array. */
  private int[][] others = NO_PAGES;

  private int size;

  IntPages(int expectedSize) {
    first = new int[Math.min(expectedSize, PAGE_SIZE)];
  }

  int size() {
    return size;
  }

  int get(int index) {
    return index < PAGE_SIZE
        ? first[index]
        : others[(index >> PAGE_BITS) - 1][index & (PAGE_SIZE - 1)];
  }

  void set(int index, int value) {
    if (index < PAGE_SIZE) {
      first[index] = value;
    } else {
      others[(index >> PAGE_BITS) - 1][index & (PAGE_SIZE - 1)] = value;
    }
  }

  void add(int value) {
    if (size < PAGE_SIZE) {
      if (size == first.length) {
        first = Arrays.copyOf(first, Math.min(2 * size + 4, PAGE_SIZE));
      }
    } else if (size % PAGE_SIZE == 0) {
      others = Arrays.copyOf(others, others.length + 1);
      others[others.length - 1] = new int[PAGE_SIZE];
    }
    set(size++, value);
  }

  long heapBytes() {
    return 24
        + HeapCost.ofTable(4L * first.length)
        + others.length * (4 + HeapCost.ofTable(4L * PAGE_SIZE));
  }

  void save(ImageWriter out) throws IOException {
    out.writeInt(size);
    for (int i = 0; i < size; i++) {
      out.writeInt(get(i));
    }
  }

  static IntPages load(ImageReader in) throws IOException {
    int count = in.readInt();
    IntPages list = new IntPages(count);
    list.size = list.first.length;
    in.readInts(list.first, list.size);
    while (list.size < count) {
      list.add(in.readInt());
    }
    return list;
  }
}
