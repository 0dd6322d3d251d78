package io.engramdb.node.search.vector;

import io.engramdb.node.base.HeapCost;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An unbounded array of references that allocates only the pages with a value. */
final class ObjectPages<T> {
  private static final int SHIFT = 8;
  private static final int SIZE = 1 << SHIFT;

  private @Nullable Object[] @Nullable [] pages = new Object[0][];
  private int[] counts = new int[0];
  private int pageCount;

  @SuppressWarnings("unchecked") // Only set() stores values.
  @Nullable T get(int index) {
    int number = index >>> SHIFT;
    @Nullable Object[] page = number < pages.length ? pages[number] : null;
    return page == null ? null : (T) page[index & (SIZE - 1)];
  }

  void set(int index, @Nullable T value) {
    boolean wasAbsent = get(index) == null;
    if (wasAbsent && value == null) {
      return;
    }
    int number = index >>> SHIFT;
    if (number >= pages.length) {
      pages = Arrays.copyOf(pages, number + number / 2 + 1);
      counts = Arrays.copyOf(counts, pages.length);
    }
    @Nullable Object[] page = pages[number];
    if (page == null) {
      page = new Object[SIZE];
      pages[number] = page;
      pageCount++;
    }
    page[index & (SIZE - 1)] = value;
    if (wasAbsent) {
      counts[number]++;
    } else if (value == null && --counts[number] == 0) {
      pages[number] = null;
      pageCount--;
    }
  }

  long heapBytes() {
    return pageCount * HeapCost.ofArray(4L * SIZE) + 8L * pages.length;
  }
}
