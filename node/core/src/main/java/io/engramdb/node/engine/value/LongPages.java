package io.engramdb.node.engine.value;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** A resizable array of longs in pages of 16 KiB. Resizing copies at most one page. */
@NullMarked
public final class LongPages {
  private static final int PAGE_BITS = 11;
  public static final int PAGE_LENGTH = 1 << PAGE_BITS;

  private static final long[] NO_PAGE = {};

  private long[][] pages = {};
  private int length;

  public int length() {
    return length;
  }

  public long get(int index) {
    return pages[index >>> PAGE_BITS][index & (PAGE_LENGTH - 1)];
  }

  public void set(int index, long value) {
    pages[index >>> PAGE_BITS][index & (PAGE_LENGTH - 1)] = value;
  }

  /** Keeps the elements below the new length; further ones are 0. */
  public void resize(int newLength) {
    int before = Math.ceilDiv(length, PAGE_LENGTH);
    int after = Math.ceilDiv(newLength, PAGE_LENGTH);
    if (after > pages.length || after < pages.length / 4) {
      pages = Arrays.copyOf(pages, after + after / 2);
    }
    for (int i = after; i < Math.min(before, pages.length); i++) {
      pages[i] = NO_PAGE;
    }
    for (int i = Math.max(0, Math.min(before, after) - 1); i < after; i++) {
      long[] page = i < before ? pages[i] : NO_PAGE;
      int wanted = Math.min(PAGE_LENGTH, newLength - i * PAGE_LENGTH);
      pages[i] = page.length == wanted ? page : Arrays.copyOf(page, wanted);
    }
    length = newLength;
  }

  /** The heap that the pages of that length take, apart from a few dozen bytes. */
  public static long sizeBytes(int length) {
    int fullPages = (length - 1) / PAGE_LENGTH;
    return fullPages * (HeapSize.ofLongs(PAGE_LENGTH) + Integer.BYTES)
        + HeapSize.ofLongs(length - fullPages * PAGE_LENGTH);
  }
}
