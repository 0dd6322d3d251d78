package io.engramdb.node.engine.value;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An array of ints that grows and shrinks at its end, and never copies more than a page. */
final class PagedInts {
  private static final long OWN_BYTES = ObjectSize.of(2, Integer.BYTES);
  private static final int[] NO_PAGE = {};

  private int[] lastPage = NO_PAGE;

  /** All pages. Null while there is at most one. */
  private int @Nullable [][] pages;

  private int size;

  int size() {
    return size;
  }

  private int[] page(int index) {
    int[][] all = pages;
    return all == null ? lastPage : all[index >>> Paging.BITS];
  }

  int get(int index) {
    return page(index)[index & Paging.MASK];
  }

  void set(int index, int item) {
    page(index)[index & Paging.MASK] = item;
  }

  void add(int item) {
    if (size > 0 && (size & Paging.MASK) == 0) {
      pages =
          pages == null ? new int[][] {lastPage, NO_PAGE} : Arrays.copyOf(pages, pages.length + 1);
      lastPage = NO_PAGE;
    }
    if ((size & Paging.MASK) == lastPage.length) {
      resizeLastPage(Paging.lastPageLength(size + 1));
    }
    set(size++, item);
  }

  void removeLast() {
    size--;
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

  PagedInts copy() {
    PagedInts copy = new PagedInts();
    copy.lastPage = lastPage.clone();
    if (pages != null) {
      copy.pages = Arrays.stream(pages).map(int[]::clone).toArray(int[][]::new);
      copy.lastPage = copy.pages[pages.length - 1];
    }
    copy.size = size;
    return copy;
  }

  long sizeBytes() {
    long bytes = OWN_BYTES + HeapSize.ofArray(Integer.BYTES * lastPage.length);
    if (pages == null) {
      return bytes;
    }
    return bytes
        + HeapSize.ofReferences(pages.length)
        + (pages.length - 1) * HeapSize.ofArray(Integer.BYTES * Paging.PAGE_ITEMS);
  }
}
