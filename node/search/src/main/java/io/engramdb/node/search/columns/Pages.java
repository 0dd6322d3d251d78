package io.engramdb.node.search.columns;

import io.engramdb.node.base.HeapCost;
import io.engramdb.node.engine.value.HeapSize;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The pages of a column. A page exists only while one of its cells is in use. */
final class Pages<P> {
  static final int CELLS = 512;
  private static final int SHIFT = Integer.numberOfTrailingZeros(CELLS);

  /** This object and the column that owns it. */
  private static final int OBJECT_BYTES = 56;

  private final Supplier<P> factory;
  private final long pageBytes;
  private @Nullable Object[] pages = {};
  private short[] usedCells = {};
  private int pageCount;

  /** All pages from this one on are absent. */
  private int end;

  Pages(int cellBytes, Supplier<P> factory) {
    this.factory = factory;
    pageBytes = HeapCost.ofTable((long) cellBytes * CELLS);
  }

  static int cell(int index) {
    return index & (CELLS - 1);
  }

  /** The page that holds a cell. */
  @SuppressWarnings("unchecked")
  @Nullable P get(int index) {
    int page = index >>> SHIFT;
    return page < pages.length ? (P) pages[page] : null;
  }

  /** Counts a cell that comes into use, and returns its page. */
  P acquire(int index) {
    int number = index >>> SHIFT;
    if (number >= pages.length) {
      resize(number + 1 + number / 2);
    }
    P page = get(index);
    if (page == null) {
      page = factory.get();
      pages[number] = page;
      pageCount++;
      end = Math.max(end, number + 1);
    }
    usedCells[number]++;
    return page;
  }

  /** Counts a cell that has been cleared. */
  void release(int index) {
    int number = index >>> SHIFT;
    if (--usedCells[number] > 0) {
      return;
    }
    pages[number] = null;
    pageCount--;
    while (end > 0 && pages[end - 1] == null) {
      end--;
    }
    if (end <= pages.length / 4) {
      resize(2 * end);
    }
  }

  long heapBytes() {
    return OBJECT_BYTES
        + pageCount * pageBytes
        + HeapSize.ofReferences(pages.length)
        + HeapCost.ofTable((long) Short.BYTES * pages.length);
  }

  private void resize(int length) {
    pages = Arrays.copyOf(pages, length);
    usedCells = Arrays.copyOf(usedCells, length);
  }

  /** Passes a page to or from an image. */
  interface Transfer<P> {
    void apply(P page) throws IOException;
  }

  void save(ImageWriter out, Transfer<P> write) throws IOException {
    for (int number = 0; number < end; number++) {
      P page = get(number << SHIFT);
      if (page != null) {
        out.writeInt(number);
        out.writeInt(usedCells[number]);
        write.apply(page);
      }
    }
    out.writeInt(Saveable.END);
  }

  void load(ImageReader in, Transfer<P> read) throws IOException {
    for (int number = in.readInt(); number != Saveable.END; number = in.readInt()) {
      P page = acquire(number << SHIFT);
      usedCells[number] = (short) in.readInt();
      read.apply(page);
    }
  }

  /** All cells from this one on are unused. */
  int cellLimit() {
    return end << SHIFT;
  }
}
