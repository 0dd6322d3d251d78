package io.engramdb.node.engine;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.engine.value.ValueLength;
import io.engramdb.node.engine.value.ValueType;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the keys of a database by type and length, for {@code INFO keysizes}. Bin 0 is for length
 * 0, and bin n for the lengths from 2^(n-1) to below 2^n. Like the memory account, it leaves out a
 * value while a command edits it. Shard thread only.
 */
@NullMarked
public final class KeySizes {
  static final int BIN_BITS = 5;
  public static final int BINS = 1 << BIN_BITS;

  private static final int TYPES = ValueType.values().length;

  private final int[] counts = new int[TYPES * BINS];

  KeySizes() {}

  static int binOf(int length) {
    return Integer.SIZE - Integer.numberOfLeadingZeros(length);
  }

  public int count(ValueType type, int bin) {
    return counts[place(type, bin)];
  }

  void add(Entry entry, int change) {
    counts[place(entry.type(), entry.sizeBin())] += change;
  }

  /** A string that was overwritten in place has moved to another bin. */
  void moveString(int fromBin, int toBin) {
    counts[place(ValueType.STRING, fromBin)]--;
    counts[place(ValueType.STRING, toBin)]++;
  }

  @SuppressWarnings("EnumOrdinal")
  private static int place(ValueType type, int bin) {
    return type.ordinal() * BINS + bin;
  }

  /** Compares the counts with the decoded values. */
  void validate(KeyTable keys) {
    int[] recount = new int[counts.length];
    keys.forEach(entry -> recount[place(entry.type(), binOf(ValueLength.of(entry.peekValue())))]++);
    Invariant.check(Arrays.equals(counts, recount), "the sizes of keys are miscounted");
  }
}
