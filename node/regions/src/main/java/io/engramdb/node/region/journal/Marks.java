package io.engramdb.node.region.journal;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.region.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** For each origin and slot, the stamp up to which a shard has all operations. */
final class Marks {

  /** The mark that some slots share. Its region is the origin. */
  record Run(SlotSet slots, Stamp mark) {}

  /** By origin, then by the first slot of each range. Slot 0 is always present. */
  private final Map<Integer, NavigableMap<Integer, Stamp>> origins = new TreeMap<>();

  boolean isEmpty() {
    return origins.isEmpty();
  }

  Set<Integer> origins() {
    return origins.keySet();
  }

  Stamp at(int origin, int slot) {
    NavigableMap<Integer, Stamp> ranges = origins.get(origin);
    return ranges == null ? Stamp.ZERO : at(ranges, slot);
  }

  private static Stamp at(NavigableMap<Integer, Stamp> ranges, int slot) {
    return Objects.requireNonNull(ranges.floorEntry(slot)).getValue();
  }

  /** Whether any region but this one has a mark for the slot. */
  boolean hasOtherThan(int origin, int slot) {
    return origins.keySet().stream()
        .anyMatch(other -> other != origin && at(other, slot).isAfter(Stamp.ZERO));
  }

  /** {@link Stamp#MAX} if there are no slots. */
  Stamp lowest(int origin, SlotSet slots) {
    return within(origin, slots).stream().reduce(Stamp.MAX, Stamp::min);
  }

  Stamp highest(int origin, SlotSet slots) {
    return within(origin, slots).stream().reduce(Stamp.ZERO, Stamp::max);
  }

  private List<Stamp> within(int origin, SlotSet slots) {
    NavigableMap<Integer, Stamp> ranges = origins.get(origin);
    List<Stamp> found = new ArrayList<>();
    for (SlotSet.Range range : slots.ranges()) {
      found.add(at(origin, range.first()));
      if (ranges != null) {
        found.addAll(ranges.subMap(range.first(), false, range.last(), true).values());
      }
    }
    return found;
  }

  /** Raises the marks of the stamp's region. Higher ones stay. */
  void raise(SlotSet slots, Stamp mark) {
    NavigableMap<Integer, Stamp> ranges =
        origins.computeIfAbsent(mark.region(), _ -> new TreeMap<>(Map.of(0, Stamp.ZERO)));
    update(ranges, slots, present -> Stamp.max(present, mark));
  }

  void clear(SlotSet slots) {
    origins.values().forEach(ranges -> update(ranges, slots, _ -> Stamp.ZERO));
    origins.values().removeIf(ranges -> ranges.values().stream().allMatch(Stamp.ZERO::equals));
  }

  private static void update(
      NavigableMap<Integer, Stamp> ranges, SlotSet slots, UnaryOperator<Stamp> change) {
    for (SlotSet.Range range : slots.ranges()) {
      ranges.put(range.first(), at(ranges, range.first()));
      if (range.last() + 1 < SlotSet.COUNT) {
        ranges.put(range.last() + 1, at(ranges, range.last() + 1));
      }
      ranges
          .subMap(range.first(), true, range.last(), true)
          .replaceAll((_, mark) -> change.apply(mark));
    }
    Stamp previous = null;
    for (var marks = ranges.values().iterator(); marks.hasNext(); ) {
      Stamp mark = marks.next();
      if (mark.equals(previous)) {
        marks.remove();
      }
      previous = mark;
    }
  }

  /** All marks above zero, one run per range. */
  List<Run> runs() {
    List<Run> runs = new ArrayList<>();
    for (NavigableMap<Integer, Stamp> ranges : origins.values()) {
      ranges.forEach(
          (first, mark) -> {
            int end = Objects.requireNonNullElse(ranges.higherKey(first), SlotSet.COUNT);
            if (mark.isAfter(Stamp.ZERO)) {
              runs.add(new Run(SlotSet.of(first, end - 1), mark));
            }
          });
    }
    return runs;
  }
}
