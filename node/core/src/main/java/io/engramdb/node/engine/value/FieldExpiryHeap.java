package io.engramdb.node.engine.value;

import java.util.Arrays;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The ids of a hash's expiring fields, by time. Each field's record holds its time and its place
 * here. It also has what the keyspace notes about the hash, so that other hashes pay for none of
 * it. Shard thread only.
 */
final class FieldExpiryHeap extends DueHeap {
  /** The time as of which all fields are shown. */
  static final long NEVER = Long.MIN_VALUE;

  private static final long OWN_BYTES = ObjectSize.of(5, Long.BYTES + 2 * Integer.BYTES);

  /** So few places need no pages, which would be a fifth of a small hash. */
  private static final int FIRST_PLACES = 63;

  private final ElementStore store;

  /** The id at each place, and one more place for the item that the heap is moving. */
  private int[] firstIds = {};

  private @Nullable PagedInts laterIds;

  /** Fields that are due at this time are hidden. */
  long shownAsOfMs = NEVER;

  /** The place of the hash among those of its database; -1 if it is not there. */
  int indexPlace = -1;

  FieldExpiryHeap(ElementStore store) {
    this.store = store;
  }

  private int idAt(int place) {
    return laterIds == null || place < FIRST_PLACES
        ? firstIds[place]
        : laterIds.get(place - FIRST_PLACES);
  }

  private void setId(int place, int id) {
    if (laterIds == null || place < FIRST_PLACES) {
      firstIds[place] = id;
    } else {
      laterIds.set(place - FIRST_PLACES, id);
    }
  }

  /** Adds a field whose record has an expiry. */
  void add(int id, long timeMs) {
    int place = newPlace();
    fitIds();
    put(place, id);
    settle(place, timeMs);
  }

  void update(int id, long timeMs) {
    settle(store.heapPlace(id), timeMs);
  }

  /** Removes a field whose record still has its expiry. */
  void remove(int id) {
    removeAt(store.heapPlace(id));
    fitIds();
  }

  /** Follows a change of the size by one. */
  private void fitIds() {
    int places = size() + 1;
    if (places <= FIRST_PLACES) {
      int length = 2 * Integer.highestOneBit(places) - 1;
      firstIds = length == firstIds.length ? firstIds : Arrays.copyOf(firstIds, length);
      laterIds = null;
      return;
    }
    if (laterIds == null) {
      laterIds = new PagedInts();
    }
    if (FIRST_PLACES + laterIds.size() < places) {
      laterIds.add(ElementTable.NONE);
    } else {
      laterIds.removeLast();
    }
  }

  /** Call after the store has given this id to an expiring field. */
  void renumbered(int id) {
    setId(store.heapPlace(id), id);
  }

  /** Visits the ids that are due at that time, in no order, until the visitor returns false. */
  void forEachDue(long atMs, IntPredicate visitor) {
    forEachPlaceDue(atMs, place -> visitor.test(idAt(place)));
  }

  /** The time by which the heap orders a field. */
  long timeMs(int id) {
    return timeMsAt(store.heapPlace(id));
  }

  boolean hidesAny() {
    return firstMs() <= shownAsOfMs;
  }

  private void put(int place, int id) {
    setId(place, id);
    store.setHeapPlace(id, place);
  }

  @Override
  protected void resizeItems(int places) {
    // The ids grow and shrink one by one.
  }

  @Override
  protected void moveItem(int from, int to) {
    put(to, idAt(from));
  }

  @Override
  protected void clearItem(int place) {
    setId(place, ElementTable.NONE);
  }

  @Override
  protected int believedPlace(int place) {
    return store.heapPlace(idAt(place));
  }

  long sizeBytes() {
    return OWN_BYTES
        + HeapSize.ofArray(Integer.BYTES * firstIds.length)
        + (laterIds == null ? 0 : laterIds.sizeBytes())
        + LongPages.sizeBytes(places());
  }
}
