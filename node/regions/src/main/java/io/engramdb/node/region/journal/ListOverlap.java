package io.engramdb.node.region.journal;

import io.engramdb.node.engine.value.ListValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A run of elements that two lists have in common. Conflicts happen at the ends of a list, so the
 * run through the middle of the second list is usually almost all of it.
 *
 * @param inFirst the index of its first element in the first list
 */
record ListOverlap(int inFirst, int inSecond, int length) {

  /** Bounds the time that lists with many equal elements take. */
  private static final int MAX_CANDIDATES = 8;

  /** Takes time in proportion to the lists' sizes, and copies only a page of each at a time. */
  static ListOverlap of(ListValue first, ListValue second) {
    Reader left = new Reader(first);
    Reader right = new Reader(second);
    int middle = second.size() / 2;
    byte[] anchor = right.get(middle);
    ListOverlap best = around(left, Math.min(middle, first.size() - 1), right, middle);
    int candidates = 0;
    for (int i = 0; i < first.size() && candidates < MAX_CANDIDATES; i++) {
      if (best.length > middle) {
        break;
      }
      if (Arrays.equals(left.get(i), anchor)) {
        ListOverlap found = around(left, i, right, middle);
        best = found.length > best.length ? found : best;
        candidates++;
      }
    }
    return best;
  }

  private static ListOverlap around(Reader left, int inLeft, Reader right, int inRight) {
    int after = 0;
    while (agree(left, inLeft + after, right, inRight + after)) {
      after++;
    }
    int before = 0;
    while (agree(left, inLeft - before - 1, right, inRight - before - 1)) {
      before++;
    }
    return new ListOverlap(inLeft - before, inRight - before, before + after);
  }

  private static boolean agree(Reader left, int inLeft, Reader right, int inRight) {
    return left.has(inLeft)
        && right.has(inRight)
        && Arrays.equals(left.get(inLeft), right.get(inRight));
  }

  /** Copies a range of elements. */
  static List<byte[]> elements(ListValue list, int from, int count) {
    List<byte[]> elements = new ArrayList<>(count);
    if (count > 0) {
      list.visitRange(from, count, Members.copying(elements::add));
    }
    return elements;
  }

  private static final class Reader {
    private static final int PAGE_ELEMENTS = 256;

    private final ListValue list;
    private List<byte[]> page = List.of();
    private int pageStart;

    Reader(ListValue list) {
      this.list = list;
    }

    boolean has(int index) {
      return index >= 0 && index < list.size();
    }

    byte[] get(int index) {
      if (index < pageStart || index >= pageStart + page.size()) {
        pageStart = index - index % PAGE_ELEMENTS;
        page = elements(list, pageStart, Math.min(PAGE_ELEMENTS, list.size() - pageStart));
      }
      return page.get(index - pageStart);
    }
  }
}
