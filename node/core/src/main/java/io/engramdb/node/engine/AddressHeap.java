package io.engramdb.node.engine;

import io.engramdb.node.engine.records.Records;
import io.engramdb.node.engine.value.DueHeap;
import io.engramdb.node.engine.value.LongPages;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;

/** Keys of one database by a time, as addresses of their {@link Records}. Shard thread only. */
abstract class AddressHeap extends DueHeap {

  private final LongPages addresses = new LongPages();

  AddressHeap() {
    addresses.resize(INITIAL_PLACES);
  }

  /** The place that the record was told last, -1 at first. */
  abstract int place(long address);

  abstract void setPlace(long address, int place);

  /** When a key is due, Unix milliseconds, or {@link #NO_TIME}. */
  final long timeMs(long address) {
    return timeMsAt(place(address));
  }

  /** Adds a key or changes its time. */
  final void update(long address, long timeMs) {
    int place = place(address);
    if (place < 0) {
      place = newPlace();
      addresses.set(place, address);
      setPlace(address, place);
    }
    settle(place, timeMs);
  }

  /** Takes a key out; does nothing if it is not in. */
  final void remove(long address) {
    int place = place(address);
    if (place >= 0) {
      setPlace(address, -1);
      removeAt(place);
    }
  }

  /** A record lies somewhere else from now on. */
  final void moved(long to) {
    int place = place(to);
    if (place >= 0) {
      addresses.set(place, to);
    }
  }

  /** The key that is due first, or {@link Records#NONE}. */
  final long first() {
    return size() == 0 ? Records.NONE : addresses.get(0);
  }

  /** Visits the keys that are due, the first one first, until the visitor returns false. */
  final void forEachDue(long nowMs, LongPredicate visitor) {
    forEachPlaceDue(nowMs, place -> visitor.test(addresses.get(place)));
  }

  /** The key at a place below {@link #size}. */
  final long addressAt(int place) {
    return addresses.get(place);
  }

  /** A key at random, or {@link Records#NONE}. */
  final long random(RandomGenerator random) {
    return size() == 0 ? Records.NONE : addresses.get(random.nextInt(size()));
  }

  /** Heap bytes of the arrays, for memory accounting. */
  final long sizeBytes() {
    return 2 * LongPages.sizeBytes(places());
  }

  @Override
  protected final void resizeItems(int places) {
    addresses.resize(places);
  }

  @Override
  protected final void moveItem(int from, int to) {
    addresses.set(to, addresses.get(from));
    setPlace(addresses.get(to), to);
  }

  @Override
  protected final void clearItem(int place) {
    addresses.set(place, Records.NONE);
  }

  @Override
  protected final int believedPlace(int place) {
    return place(addresses.get(place));
  }
}
