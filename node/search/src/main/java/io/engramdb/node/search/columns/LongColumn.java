package io.engramdb.node.search.columns;

import java.io.IOException;

/** A sparse array of longs, which are 0 at first. */
public final class LongColumn implements Saveable {
  private final Pages<long[]> pages = new Pages<>(Long.BYTES, () -> new long[Pages.CELLS]);

  public long get(int index) {
    long[] page = pages.get(index);
    return page == null ? 0 : page[Pages.cell(index)];
  }

  public void set(int index, long value) {
    long[] page = pages.get(index);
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
    pages.save(out, page -> out.writeLongs(page, Pages.CELLS));
  }

  @Override
  public void load(ImageReader in) throws IOException {
    pages.load(in, page -> in.readLongs(page, Pages.CELLS));
  }
}
