package io.engramdb.node.search.text;

import io.engramdb.node.engine.value.HeapSize;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Objects by a dense id, in pages that exist only while they hold something. */
final class SlotTable<T> {
  static final int PAGE_BITS = 9;
  static final int PAGE_SIZE = 1 << PAGE_BITS;
  private static final long PAGE_BYTES = HeapSize.ofReferences(PAGE_SIZE);

  private @Nullable Object[] @Nullable [] pages = new Object[0][];
  private int[] counts = new int[0];
  private int pageCount;

  /** No id below this one is free. */
  private int lowestFree;

  @SuppressWarnings("unchecked")
  @Nullable T get(int id) {
    int index = id >> PAGE_BITS;
    @Nullable Object[] page = index < pages.length ? pages[index] : null;
    return page == null ? null : (T) page[id & (PAGE_SIZE - 1)];
  }

  /** Fills a free slot. */
  void put(int id, T value) {
    int index = id >> PAGE_BITS;
    if (index >= pages.length) {
      pages = Arrays.copyOf(pages, index + (index >> 1) + 1);
      counts = Arrays.copyOf(counts, pages.length);
    }
    if (counts[index]++ == 0) {
      pages[index] = new Object[PAGE_SIZE];
      pageCount++;
    }
    Objects.requireNonNull(pages[index])[id & (PAGE_SIZE - 1)] = value;
  }

  /** Frees a filled slot, and returns whether that has emptied its page. */
  boolean remove(int id) {
    int index = id >> PAGE_BITS;
    Objects.requireNonNull(pages[index])[id & (PAGE_SIZE - 1)] = null;
    lowestFree = Math.min(lowestFree, id);
    if (--counts[index] > 0) {
      return false;
    }
    pages[index] = null;
    if (--pageCount == 0) {
      pages = new Object[0][];
      counts = new int[0];
    }
    return true;
  }

  int lowestFreeId() {
    int index = lowestFree >> PAGE_BITS;
    while (index < counts.length && counts[index] == PAGE_SIZE) {
      lowestFree = ++index << PAGE_BITS;
    }
    while (get(lowestFree) != null) {
      lowestFree++;
    }
    return lowestFree;
  }

  /** Without the objects. */
  long heapBytes() {
    return pageCount * PAGE_BYTES + 8L * pages.length;
  }

  /** All slots from this one on are free. */
  int limit() {
    return pages.length << PAGE_BITS;
  }
}
