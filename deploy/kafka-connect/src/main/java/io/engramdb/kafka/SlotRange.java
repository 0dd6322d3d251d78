package io.engramdb.kafka;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Consecutive hash slots; both ends are included. */
record SlotRange(int first, int last) {
  static final int SLOTS = 16384;

  /** Divides all slots into ranges of nearly equal size. Stored offsets depend on the result. */
  static List<SlotRange> split(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> new SlotRange(firstOf(i, count), firstOf(i + 1, count) - 1))
        .toList();
  }

  private static int firstOf(int index, int count) {
    return (index * SLOTS + count - 1) / count;
  }

  /** Returns the index of the range of {@link #split} that contains the slot. */
  static int indexOf(int slot, int count) {
    return slot * count / SLOTS;
  }

  /** Parses text such as {@code 0-5460,6000}. */
  static List<SlotRange> parseAll(String text) {
    List<SlotRange> ranges = new ArrayList<>();
    for (String part : text.split("[, ]", -1)) {
      String[] ends = part.split("-", -1);
      ranges.add(new SlotRange(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1])));
    }
    return ranges;
  }

  static String format(List<SlotRange> ranges) {
    return ranges.stream().map(SlotRange::toString).collect(Collectors.joining(","));
  }

  boolean contains(int slot) {
    return first <= slot && slot <= last;
  }

  /** Returns the parts of other ranges that lie within this one. */
  List<SlotRange> clip(List<SlotRange> others) {
    return others.stream()
        .map(other -> new SlotRange(Math.max(first, other.first), Math.min(last, other.last)))
        .filter(common -> common.first <= common.last)
        .toList();
  }

  /** Identifies the range's offset in Connect. */
  Map<String, String> sourcePartition() {
    return Map.of("slots", toString());
  }

  @Override
  public String toString() {
    return first + "-" + last;
  }
}
