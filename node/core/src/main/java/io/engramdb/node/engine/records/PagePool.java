package io.engramdb.node.engine.records;

import io.engramdb.node.base.HeapCost;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Supplies the pages of one arena, and keeps a few emptied ones for reuse. A new page needs a free
 * G1 region and may start a marking cycle, so an arena of constant size allocates none.
 */
@NullMarked
final class PagePool {
  /** Tests overwrite released pages, so that a reader of stale bytes fails. */
  static final boolean POISONS = PagePool.class.desiredAssertionStatus();

  static final byte POISON = (byte) 0xA5;

  private static final int MAX_KEPT = 16;
  private static final int ARRAY_HEADER_BYTES = 16;

  private final int fullBytes;
  private final ArrayDeque<byte[]> kept = new ArrayDeque<>(0);

  /** A full page takes exactly that much of the heap; see {@link HeapCost#PAGE_BYTES}. */
  PagePool(int pageBytes) {
    fullBytes = pageBytes - ARRAY_HEADER_BYTES;
  }

  /** Returns a page of about that size, or a full one. Its content is undefined. */
  byte[] take(long wantedBytes) {
    if (!kept.isEmpty()) {
      return kept.removeLast();
    }
    // An array of more than half a region takes all of it.
    return new byte
        [wantedBytes > fullBytes / 2 - ARRAY_HEADER_BYTES ? fullBytes : (int) wantedBytes];
  }

  /** Takes back a page that nobody reads any more, from an arena with that many live bytes. */
  void release(byte[] page, long liveBytes) {
    if (POISONS) {
      Arrays.fill(page, POISON);
    }
    if (page.length == fullBytes) {
      kept.addLast(page);
    }
    while (kept.size() > keptLimit(liveBytes)) {
      kept.removeFirst();
    }
  }

  private long keptLimit(long liveBytes) {
    long pages = liveBytes / fullBytes;
    return Math.min(pages / 16, Math.min(2 + pages / 256, MAX_KEPT));
  }

  long keptBytes() {
    return (long) kept.size() * fullBytes;
  }

  /** The most that the kept pages and the rest of the newest one take. */
  long reserveBytes(long liveBytes) {
    return Math.min(liveBytes / 2, (keptLimit(liveBytes) + 1) * fullBytes);
  }
}
