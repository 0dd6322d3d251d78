package io.engramdb.node.engine.value;

import io.engramdb.node.base.Invariant;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * When things become due, the soonest first; what they are, who extends this knows.
 *
 * <p>A four-way heap whose items know their own place, so that changing or removing one needs no
 * search: O(log n), and usually O(1) for times further away than most. The times stand beside the
 * items and not in them: what has no time pays nothing, and a comparison reads no item. Shard
 * thread only.
 */
public abstract class DueHeap {

  /** The time of what is not in the heap. */
  public static final long NO_TIME = -1;

  private static final int ARITY = 4;

  /** Places at first. One more than there are items is always free: who is moved waits there. */
  protected static final int INITIAL_PLACES = 4;

  /** When the item at each place is due, Unix milliseconds: the first page, and any others. */
  private long[] timesMs = new long[INITIAL_PLACES];

  private @Nullable LongPages laterTimesMs;

  private int size;

  /** Makes room for that many items; those that are there stay. */
  protected abstract void resizeItems(int places);

  /** The item at one place is at the other one from now on, and must know it. */
  protected abstract void moveItem(int from, int to);

  /** There is nothing at that place any more. */
  protected abstract void clearItem(int place);

  /** The place that the item at a place believes to have. */
  protected abstract int believedPlace(int place);

  public final int size() {
    return size;
  }

  /** Places that there is room for. */
  protected final int places() {
    return timesMs.length + (laterTimesMs == null ? 0 : laterTimesMs.length());
  }

  /** A page at a time, so that growth needs no headroom and evicts no keys in bursts. */
  private static int grownPlaces(int places) {
    return places + Math.min(places, LongPages.PAGE_LENGTH);
  }

  /** The places that remain after a removal; the same number keeps them. */
  private int shrunkPlaces(int places) {
    if (places <= LongPages.PAGE_LENGTH) {
      return places > INITIAL_PLACES && size < places / 4 ? places / 2 : places;
    }
    int fewer = places - LongPages.PAGE_LENGTH;
    return size < fewer - LongPages.PAGE_LENGTH / 2 ? fewer : places;
  }

  private long time(int place) {
    return place < timesMs.length ? timesMs[place] : later().get(place - timesMs.length);
  }

  private void setTime(int place, long timeMs) {
    if (place < timesMs.length) {
      timesMs[place] = timeMs;
    } else {
      later().set(place - timesMs.length, timeMs);
    }
  }

  private LongPages later() {
    if (laterTimesMs == null) {
      laterTimesMs = new LongPages();
    }
    return laterTimesMs;
  }

  /** When the first item is due, or {@link Long#MAX_VALUE} if there is none. */
  public final long firstMs() {
    return size == 0 ? Long.MAX_VALUE : time(0);
  }

  /** When the item at that place is due, or {@link #NO_TIME} for a place below 0. */
  protected final long timeMsAt(int place) {
    return place < 0 ? NO_TIME : time(place);
  }

  /** The place at the end for an item that the caller puts there, and then {@link #settle}s. */
  protected final int newPlace() {
    if (size + 1 == places()) {
      resize(grownPlaces(places()));
    }
    return size++;
  }

  /** Moves the item at that place to where its time belongs. */
  protected final void settle(int place, long timeMs) {
    setTime(place, timeMs);
    siftDown(siftUp(place));
  }

  /** Takes out the item at that place. */
  protected final void removeAt(int place) {
    size--;
    if (place == size) {
      clearItem(size);
    } else {
      moveItem(size, place);
      clearItem(size);
      settle(place, time(size));
    }
    int places = shrunkPlaces(places());
    if (places < places()) {
      resize(places);
    }
  }

  private void resize(int places) {
    resizeItems(places);
    int first = Math.min(places, LongPages.PAGE_LENGTH);
    if (first != timesMs.length) {
      timesMs = Arrays.copyOf(timesMs, first);
    }
    if (places > first) {
      later().resize(places - first);
    } else {
      laterTimesMs = null;
    }
  }

  /** Items that are due at that moment. O(their number). */
  public final int countDue(long atMs) {
    int[] count = {0};
    visitDue(
        0,
        atMs,
        place -> {
          count[0]++;
          return true;
        });
    return count[0];
  }

  /** Whether all items are due at that moment. O(their number), but less the fewer are due. */
  public final boolean allDue(long atMs) {
    // What is due last has nothing below it.
    int firstLeaf = (size + ARITY - 2) / ARITY;
    for (int place = size - 1; place >= firstLeaf; place--) {
      if (time(place) > atMs) {
        return false;
      }
    }
    return true;
  }

  /** Visits places of items that are due at that moment, in no order, until it is enough. */
  protected final void forEachPlaceDue(long atMs, IntPredicate visitor) {
    visitDue(0, atMs, visitor);
  }

  /** The depth is that of the heap. */
  private boolean visitDue(int place, long atMs, IntPredicate visitor) {
    if (place >= size || time(place) > atMs) {
      return true;
    }
    if (!visitor.test(place)) {
      return false;
    }
    for (int child = place * ARITY + 1; child <= place * ARITY + ARITY; child++) {
      if (!visitDue(child, atMs, visitor)) {
        return false;
      }
    }
    return true;
  }

  /** Checks order and places; walks everything. */
  public void validate() {
    for (int place = 0; place < size; place++) {
      int believed = believedPlace(place);
      Invariant.check(believed == place, "an item at %d believes to be at %d", place, believed);
      Invariant.check(
          time(Math.max(0, place - 1) / ARITY) <= time(place),
          "the item at %d is due before its parent",
          place);
    }
  }

  /** Moves what is at that place towards the front; returns where it is then. */
  private int siftUp(int from) {
    long timeMs = time(from);
    int place = from;
    while (place > 0) {
      int parent = (place - 1) / ARITY;
      if (time(parent) <= timeMs) {
        break;
      }
      place = give(from, place, parent);
    }
    return take(from, place, timeMs);
  }

  private void siftDown(int from) {
    long timeMs = time(from);
    int place = from;
    while (true) {
      int firstChild = place * ARITY + 1;
      if (firstChild >= size) {
        break;
      }
      int least = firstChild;
      int end = Math.min(firstChild + ARITY, size);
      for (int child = firstChild + 1; child < end; child++) {
        if (time(child) < time(least)) {
          least = child;
        }
      }
      if (time(least) >= timeMs) {
        break;
      }
      place = give(from, place, least);
    }
    take(from, place, timeMs);
  }

  /** Puts what is at one place into the gap; the item that is on its way waits behind all. */
  private int give(int start, int gap, int place) {
    if (gap == start) {
      moveItem(start, size);
    }
    moveItem(place, gap);
    setTime(gap, time(place));
    return place;
  }

  private int take(int start, int gap, long timeMs) {
    if (gap != start) {
      moveItem(size, gap);
      clearItem(size);
      setTime(gap, timeMs);
    }
    return gap;
  }
}
