package io.engramdb.node.region.journal;

import io.engramdb.node.command.Numbers;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.SequenceDifference;
import io.engramdb.node.engine.value.SequenceDifference.Hunk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the commands that turn one list into another. Differences near an end are trimmed away and
 * pushed again. The others are edited in place: {@code LINSERT} and {@code LREM} take a value, so
 * {@code LSET} first puts a marker where they are to act.
 */
final class ListDifference {
  /** Scanning this many elements for a marker costs about as much as logging a byte. */
  private static final int SCANS_PER_BYTE = 16;

  /** A difference within this fraction of the list from its tail probably stems from pushes. */
  private static final int TAIL_FRACTION = 64;

  private final ListValue live;
  private final ListValue wanted;
  private final Patch patch;

  /** The first and the last hunk are at the ends, and may be empty. */
  private final List<Hunk> hunks;

  private ListDifference(ListValue live, ListValue wanted, Patch patch, List<Hunk> found) {
    this.live = live;
    this.wanted = wanted;
    this.patch = patch;
    hunks = new ArrayList<>(found);
    if (found.getFirst().oldFrom() > 0) {
      hunks.addFirst(new Hunk(0, 0, 0, 0));
    }
    if (found.getLast().oldEnd() < live.size()) {
      hunks.addLast(new Hunk(live.size(), 0, wanted.size(), 0));
    }
  }

  /** Returns false, without commands, if it would keep no element. */
  static boolean patch(ListValue live, ListValue wanted, Patch patch) {
    List<Hunk> found =
        SequenceDifference.of(
            (from, count) -> elements(live, from, count),
            live.size(),
            (from, count) -> elements(wanted, from, count),
            wanted.size());
    return found.isEmpty() || new ListDifference(live, wanted, patch, found).write();
  }

  private boolean write() {
    int longest = 0;
    for (int i = 0; i + 1 < hunks.size(); i++) {
      longest = keptAfter(i) > keptAfter(longest) ? i : longest;
    }
    if (hunks.size() == 1 || keptAfter(longest) == 0) {
      return false;
    }
    int first = cheapestCut(0, longest, 1);
    int last = cheapestCut(hunks.size() - 1, longest + 1, -1);
    Hunk head = hunks.get(first);
    Hunk tail = hunks.get(last);
    if (tail.oldFrom() - head.oldEnd() < live.size()) {
      patch.add("ltrim", Numbers.bytes(head.oldEnd()), Numbers.bytes(tail.oldFrom() - 1L));
    }
    if (first + 1 < last) {
      editInPlace(hunks.subList(first + 1, last), head.oldEnd());
    }
    patch.addUnlessEmpty("lpush", elements(wanted, 0, head.end()).reversed());
    patch.addUnlessEmpty("rpush", elements(wanted, tail.from(), wanted.size() - tail.from()));
    return true;
  }

  private int keptAfter(int hunk) {
    return hunks.get(hunk + 1).oldFrom() - hunks.get(hunk).oldEnd();
  }

  /** The innermost hunk that is better rewritten together with one end of the list. */
  private int cheapestCut(int end, int innermost, int step) {
    long elementBytes = Patch.WORD_BYTES + wanted.formatBytes() / wanted.size();
    int best = end;
    long saving = 0;
    for (int i = end; i != innermost; i += step) {
      saving += costInPlace(hunks.get(i + step), elementBytes);
      saving -= elementBytes * keptAfter(Math.min(i, i + step));
      if (saving > 0) {
        best = i + step;
        saving = 0;
      }
    }
    return best;
  }

  /** What a hunk costs besides its new elements. */
  private long costInPlace(Hunk hunk, long elementBytes) {
    long cost = (long) patch.commandBytes() * Math.max(hunk.oldCount(), hunk.count());
    long insertions = (long) hunk.count() - hunk.oldCount();
    if (insertions <= 0) {
      return cost;
    }
    // A client's LINSERT has scanned the list too, but a push has not.
    boolean nearTail = live.size() - hunk.oldEnd() < live.size() / TAIL_FRACTION;
    long scans = hunk.oldEnd() * (nearTail ? insertions : insertions - 1);
    return cost + 2L * patch.commandBytes() + elementBytes + scans / SCANS_PER_BYTE;
  }

  /** Works from the tail, so that the indexes of the earlier hunks stay valid. */
  private void editInPlace(List<Hunk> inner, int trimmed) {
    byte[] removal = marker("removed");
    byte[] pivot = marker("pivot");
    long removed = 0;
    for (Hunk hunk : inner.reversed()) {
      List<byte[]> old = elements(live, hunk.oldFrom(), hunk.oldCount());
      // The element after the hunk is equal in both lists.
      List<byte[]> next = elements(wanted, hunk.from(), hunk.count() + 1);
      long index = (long) hunk.oldFrom() - trimmed;
      for (int i = 0; i < old.size(); i++) {
        byte[] element = i < hunk.count() ? next.get(i) : removal;
        if (!Arrays.equals(old.get(i), element)) {
          patch.add("lset", Numbers.bytes(index + i), element);
        }
      }
      removed += Math.max(0, old.size() - hunk.count());
      if (hunk.count() > old.size()) {
        patch.add("lset", Numbers.bytes(index + old.size()), pivot);
        for (byte[] element : next.subList(old.size(), hunk.count())) {
          patch.add("linsert", Patch.word("BEFORE"), pivot, element);
        }
        patch.add("lset", Numbers.bytes(index + hunk.count()), next.getLast());
      }
    }
    if (removed > 0) {
      boolean fromTail = inner.getFirst().oldFrom() > live.size() - inner.getLast().oldEnd();
      patch.add("lrem", Numbers.bytes(fromTail ? -removed : removed), removal);
    }
  }

  /** An element that neither list has. */
  private byte[] marker(String purpose) {
    for (long number = 0; ; number++) {
      byte[] marker = Patch.word("engram-" + purpose + "-" + number);
      if (!live.contains(ByteRange.of(marker)) && !wanted.contains(ByteRange.of(marker))) {
        return marker;
      }
    }
  }

  private static List<byte[]> elements(ListValue list, int from, int count) {
    List<byte[]> elements = new ArrayList<>(count);
    if (count > 0) {
      list.visitRange(from, count, Members.copying(elements::add));
    }
    return elements;
  }
}
