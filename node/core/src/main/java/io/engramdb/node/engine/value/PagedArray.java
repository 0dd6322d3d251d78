package io.engramdb.node.engine.value;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An array of references that grows and shrinks at its end, and never copies more than a page. */
final class PagedArray<T> {
  private static final long OWN_BYTES = ObjectSize.of(2, Integer.BYTES);
  private static final Object[] NO_PAGE = {};

  private Object[] lastPage = NO_PAGE;

  /** All pages. Null while there is at most one. */
  private Object @Nullable [][] pages;

  private int size;

  int size() {
    return size;
  }

  private Object[] page(int index) {
    Object[][] all = pages;
    return all == null ? lastPage : all[index >>> Paging.BITS];
  }

  @SuppressWarnings("unchecked")
  T get(int index) {
    return (T) page(index)[index & Paging.MASK];
  }

  void set(int index, T item) {
    page(index)[index & Paging.MASK] = item;
  }

  void add(T item) {
    if (size > 0 && (size & Paging.MASK) == 0) {
      pages =
          pages == null
              ? new Object[][] {lastPage, NO_PAGE}
              : Arrays.copyOf(pages, pages.length + 1);
      lastPage = NO_PAGE;
    }
    if ((size & Paging.MASK) == lastPage.length) {
      resizeLastPage(Paging.lastPageLength(size + 1));
    }
    set(size++, item);
  }

  @SuppressWarnings("NullAway") // Items beyond the size are never read.
  void removeLast() {
    size--;
    lastPage[size & Paging.MASK] = null;
    if (pages != null && (size & Paging.MASK) == 0) {
      lastPage = pages[pages.length - 2];
      pages = pages.length == 2 ? null : Arrays.copyOf(pages, pages.length - 1);
    } else if (size > 0 && Paging.isOversized(lastPage.length, size)) {
      resizeLastPage(Paging.lastPageLength(size));
    }
  }

  private void resizeLastPage(int length) {
    lastPage = Arrays.copyOf(lastPage, length);
    if (pages != null) {
      pages[pages.length - 1] = lastPage;
    }
  }

  /** Without the items. */
  long sizeBytes() {
    long bytes = OWN_BYTES + HeapSize.ofReferences(lastPage.length);
    if (pages == null) {
      return bytes;
    }
    return bytes
        + HeapSize.ofReferences(pages.length)
        + (pages.length - 1) * HeapSize.ofReferences(Paging.PAGE_ITEMS);
  }
}
