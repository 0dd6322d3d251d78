package io.engramdb.node.search.columns;

import org.jspecify.annotations.Nullable;

/** A sparse array of references, which are null at first. */
public final class ObjectColumn<T> {
  private final Pages<@Nullable Object[]> pages =
      new Pages<>(Integer.BYTES, () -> new @Nullable Object[Pages.CELLS]);

  @SuppressWarnings("unchecked")
  public @Nullable T get(int index) {
    @Nullable Object[] page = pages.get(index);
    return page == null ? null : (T) page[Pages.cell(index)];
  }

  public void set(int index, @Nullable T value) {
    @Nullable Object[] page = pages.get(index);
    if (page != null && page[Pages.cell(index)] != null) {
      page[Pages.cell(index)] = value;
      if (value == null) {
        pages.release(index);
      }
    } else if (value != null) {
      @Nullable Object[] acquired = pages.acquire(index);
      acquired[Pages.cell(index)] = value;
    }
  }

  /** Without the objects themselves. */
  public long heapBytes() {
    return pages.heapBytes();
  }

  /** All cells from this one on are null. */
  public int limit() {
    return pages.cellLimit();
  }
}
