package io.engramdb.node.search.vector;

import io.engramdb.node.base.HeapCost;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An unbounded array of ints that allocates only the pages with a value other than 0. */
final class IntPages {
  private static final int SHIFT = 9;
  private static final int SIZE = 1 << SHIFT;

  /** A page ends with its number of values. */
  private int[] @Nullable [] pages = new int[0][];

  private int pageCount;

  int get(int index) {
    int number = index >>> SHIFT;
    int[] page = number < pages.length ? pages[number] : null;
    return page == null ? 0 : page[index & (SIZE - 1)];
  }

  void set(int index, int value) {
    int old = get(index);
    if (old == value) {
      return;
    }
    int number = index >>> SHIFT;
    if (number >= pages.length) {
      pages = Arrays.copyOf(pages, number + number / 2 + 1);
    }
    int[] page = pages[number];
    if (page == null) {
      page = new int[SIZE + 1];
      pages[number] = page;
      pageCount++;
    }
    page[index & (SIZE - 1)] = value;
    if (old == 0) {
      page[SIZE]++;
    } else if (value == 0 && --page[SIZE] == 0) {
      pages[number] = null;
      pageCount--;
    }
  }

  long heapBytes() {
    return pageCount * HeapCost.ofArray(4L * (SIZE + 1)) + 4L * pages.length;
  }
}
