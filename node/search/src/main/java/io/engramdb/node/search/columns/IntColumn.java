package io.engramdb.node.search.columns;

import java.io.IOException;

/** A sparse array of ints, which are 0 at first. */
public final class IntColumn implements Saveable {
  private final Pages<int[]> pages = new Pages<>(Integer.BYTES, () -> new int[Pages.CELLS]);

  public int get(int index) {
    int[] page = pages.get(index);
    return page == null ? 0 : page[Pages.cell(index)];
  }

  public void set(int index, int value) {
    int[] page = pages.get(index);
    if (page != null && page[Pages.cell(index)] != 0) {
      page[Pages.cell(index)] = value;
      if (value == 0) {
        pages.release(index);
      }
    } else if (value != 0) {
      pages.acquire(index)[Pages.cell(index)] = value;
    }
  }

  public long heapBytes() {
    return pages.heapBytes();
  }

  @Override
  public void save(ImageWriter out) throws IOException {
    pages.save(out, page -> out.writeInts(page, Pages.CELLS));
  }

  @Override
  public void load(ImageReader in) throws IOException {
    pages.load(in, page -> in.readInts(page, Pages.CELLS));
  }
}
