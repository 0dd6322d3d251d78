package io.engramdb.node.engine.records;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.value.HeapSize;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Objects by number, for what is kept as bytes and can't hold references. Never copies what it has:
 * it grows by a page at a time. Shard thread only.
 */
final class ObjectPool {

  private static final int PAGE_BITS = 9;
  private static final int PAGE_OBJECTS = 1 << PAGE_BITS;

  private static final long PAGE_BYTES = HeapSize.ofReferences(PAGE_OBJECTS);
  private static final long FREE_PAGE_BYTES = HeapSize.ofArray(Integer.BYTES * PAGE_OBJECTS);

  private @Nullable Object[][] pages = {};

  /** Numbers given out so far, free ones included. */
  private int used;

  /** The free numbers, in pages as well. */
  private int[][] free = {};

  private int freeCount;

  /** Keeps an object; answers its number. */
  int add(Object object) {
    int number = freeCount == 0 ? used++ : popFree();
    int page = number >>> PAGE_BITS;
    if (page == pages.length) {
      pages = Arrays.copyOf(pages, page + 1 + page / 2);
    }
    if (pages[page] == null) {
      pages[page] = new Object[PAGE_OBJECTS];
    }
    set(number, object);
    return number;
  }

  /** The object with that number. */
  Object get(int number) {
    Object object = pages[number >>> PAGE_BITS][number & PAGE_OBJECTS - 1];
    if (object == null) {
      throw new IllegalStateException("object " + number + " is gone");
    }
    return object;
  }

  void set(int number, Object object) {
    pages[number >>> PAGE_BITS][number & PAGE_OBJECTS - 1] = object;
  }

  void remove(int number) {
    pages[number >>> PAGE_BITS][number & PAGE_OBJECTS - 1] = null;
    int page = freeCount >>> PAGE_BITS;
    if (page == free.length) {
      free = Arrays.copyOf(free, page + 1 + page / 2);
    }
    if (free[page] == null) {
      free[page] = new int[PAGE_OBJECTS];
    }
    free[page][freeCount++ & PAGE_OBJECTS - 1] = number;
    if (freeCount == used) {
      pages = new Object[0][];
      free = new int[0][];
      used = 0;
      freeCount = 0;
    }
  }

  private int popFree() {
    return free[--freeCount >>> PAGE_BITS][freeCount & PAGE_OBJECTS - 1];
  }

  /** Objects that are here. */
  int size() {
    return used - freeCount;
  }

  /** Heap bytes of the pool itself, about. */
  long sizeBytes() {
    int pagesUsed = used + PAGE_OBJECTS - 1 >>> PAGE_BITS;
    int pagesFree = freeCount + PAGE_OBJECTS - 1 >>> PAGE_BITS;
    return pagesUsed * PAGE_BYTES
        + pagesFree * FREE_PAGE_BYTES
        + (long) ReferenceWidth.BYTES * (pages.length + free.length);
  }
}
