package io.engramdb.node.base;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Some of the 16384 hash slots of a cluster. Immutable. Its text is that of CLUSTER NODES: ranges
 * in order, {@code 0-5460 7000}.
 */
public final class SlotSet {

  /** How many slots a cluster has. */
  public static final int COUNT = 16384;

  public static final SlotSet NONE = new SlotSet(new BitSet());
  public static final SlotSet ALL = of(0, COUNT - 1);

  private static final Pattern RANGE = Pattern.compile("([0-9]{1,5})(?:-([0-9]{1,5}))?");

  private final BitSet slots;
  private final List<Range> ranges;

  /** Neighbouring slots, both ends included. */
  public record Range(int first, int last) {
    @Override
    public String toString() {
      return first == last ? Integer.toString(first) : first + "-" + last;
    }
  }

  private SlotSet(BitSet slots) {
    this.slots = slots;
    List<Range> found = new ArrayList<>();
    for (int first = slots.nextSetBit(0); first >= 0; ) {
      int end = slots.nextClearBit(first);
      found.add(new Range(first, end - 1));
      first = slots.nextSetBit(end);
    }
    ranges = List.copyOf(found);
  }

  /**
   * The slots from one to another, both included.
   *
   * @throws IllegalArgumentException if there are no such slots
   */
  public static SlotSet of(int first, int last) {
    return of(List.of(new Range(first, last)));
  }

  /** As {@link #of(int, int)} for ranges in any order, which may overlap. */
  public static SlotSet of(List<Range> ranges) {
    BitSet slots = new BitSet(COUNT);
    for (Range range : ranges) {
      if (range.first < 0 || range.last >= COUNT || range.first > range.last) {
        throw new IllegalArgumentException("no slots: " + range.first + "-" + range.last);
      }
      slots.set(range.first, range.last + 1);
    }
    return new SlotSet(slots);
  }

  /**
   * Reads its text; commas may stand for blanks.
   *
   * @throws IllegalArgumentException if it is none
   */
  public static SlotSet parse(String text) {
    List<Range> all = new ArrayList<>();
    for (String word : text.strip().split("[\\s,]+")) {
      Matcher range = RANGE.matcher(word);
      if (!range.matches()) {
        throw new IllegalArgumentException("'" + word + "' is neither a slot nor a range of slots");
      }
      int first = Integer.parseInt(range.group(1));
      all.add(new Range(first, range.group(2) == null ? first : Integer.parseInt(range.group(2))));
    }
    return of(all);
  }

  /** Reads its text as {@link #parse}, but what is blank means no slots, as {@link #toString}. */
  public static SlotSet parseOrNone(String text) {
    return text.isBlank() ? NONE : parse(text);
  }

  /** The part of all slots that falls to one of several shards, as redis-cli shares them out. */
  public static SlotSet share(int index, int count) {
    return of(border(index, count), border(index + 1, count) - 1);
  }

  private static int border(int index, int count) {
    return Math.round((float) index * COUNT / count);
  }

  public boolean contains(int slot) {
    return slots.get(slot);
  }

  public int size() {
    return slots.cardinality();
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  /** In order; none touches the next one. */
  public List<Range> ranges() {
    return ranges;
  }

  public SlotSet plus(SlotSet more) {
    BitSet sum = (BitSet) slots.clone();
    sum.or(more.slots);
    return new SlotSet(sum);
  }

  public SlotSet minus(SlotSet less) {
    BitSet rest = (BitSet) slots.clone();
    rest.andNot(less.slots);
    return new SlotSet(rest);
  }

  /** Those that are in both. */
  public SlotSet common(SlotSet other) {
    BitSet both = (BitSet) slots.clone();
    both.and(other.slots);
    return new SlotSet(both);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SlotSet set && ranges.equals(set.ranges);
  }

  @Override
  public int hashCode() {
    return ranges.hashCode();
  }

  @Override
  public String toString() {
    return ranges.stream().map(Range::toString).collect(Collectors.joining(" "));
  }
}
