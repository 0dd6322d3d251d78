package io.engramdb.node.engine.value;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which fields of a hash expire, and when. It also has what the keyspace notes about the hash, so
 * that hashes without such fields pay for none of it. Shard thread only.
 */
final class FieldExpiries extends DueHeap {

  /** This object, bytes. */
  private static final int OWN_BYTES = 40;

  /** Everything is shown. */
  static final long NEVER = Long.MIN_VALUE;

  private @Nullable ExpiringField[] fields = new ExpiringField[INITIAL_PLACES];

  /** Fields that are due at that moment are hidden. */
  long shownAsOfMs = NEVER;

  /** Place of the hash among those of its database; -1 if it is not there. */
  int indexPlace = -1;

  /** When a field expires, or {@link #NO_TIME}. */
  long timeMs(ExpiringField field) {
    return timeMsAt(field.place);
  }

  /** Sets when a field expires. */
  void update(ExpiringField field, long timeMs) {
    if (field.place < 0) {
      field.place = newPlace();
      fields[field.place] = field;
    }
    settle(field.place, timeMs);
  }

  /** Makes a field permanent, if it is not. */
  void remove(ExpiringField field) {
    if (field.place >= 0) {
      int place = field.place;
      field.place = -1;
      removeAt(place);
    }
  }

  /** Visits fields that are due at that moment, in no order, until the visitor has enough. */
  void forEachDue(long atMs, Predicate<ExpiringField> visitor) {
    forEachPlaceDue(atMs, place -> visitor.test(at(place)));
  }

  private ExpiringField at(int place) {
    return Objects.requireNonNull(fields[place]);
  }

  @Override
  protected void resizeItems(int places) {
    fields = Arrays.copyOf(fields, places);
  }

  @Override
  protected void moveItem(int from, int to) {
    ExpiringField field = at(from);
    fields[to] = field;
    field.place = to;
  }

  @Override
  protected void clearItem(int place) {
    fields[place] = null;
  }

  @Override
  protected int believedPlace(int place) {
    return at(place).place;
  }

  /** Whether some field is hidden. */
  boolean hidesAny() {
    return firstMs() <= shownAsOfMs;
  }

  long weight() {
    return OWN_BYTES + HeapSize.ofReferences(places()) + HeapSize.ofLongs(places());
  }
}
