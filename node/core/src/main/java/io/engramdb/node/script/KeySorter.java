package io.engramdb.node.script;

import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the positions of a table by their keys, in time linear in the keys' bytes.
 *
 * <p>Each key is represented by a 64-bit word that sorts like it, and the words are radix sorted. A
 * word holds seven bytes of a string, so strings with equal words are sorted again by the next
 * seven.
 */
@NullMarked
final class KeySorter {

  private static final int STRING_BYTES_PER_WORD = 7;
  private static final int MAX_INSERTION_SORT_KEYS = 64;
  private static final int BYTE_VALUES = 256;

  /** A range of strings whose first {@code depth} bytes are equal. */
  private record Tie(int from, int to, int depth) {}

  private final LuaLimits limits;
  private final LuaLayout.Entries entries;
  private final int[] positions;
  private final long[] words;
  private final @Nullable LongKeyCache cache;

  KeySorter(
      LuaLimits limits, LuaLayout.Entries entries, int[] positions, @Nullable LongKeyCache cache) {
    this.limits = limits;
    this.entries = entries;
    this.positions = positions;
    this.cache = cache;
    words = new long[positions.length];
  }

  /** Sorts a range whose keys are numbers. */
  void sortNumbers(int from, int to) {
    for (int i = from; i < to; i++) {
      limits.checkTime();
      long bits = Double.doubleToRawLongBits(LuaLayout.number(entries.key(positions[i])));
      words[i] = bits < 0 ? ~bits : bits | Long.MIN_VALUE;
    }
    sortByWords(from, to);
  }

  /** Sorts a range whose keys are strings, by their unsigned bytes. */
  void sortStrings(int from, int to) {
    ArrayDeque<Tie> ties = new ArrayDeque<>(1);
    for (Tie tie = new Tie(from, to, 0); tie != null; tie = ties.pollLast()) {
      if (cache != null && tie.depth() >= LongKeyCache.MIN_KEY_BYTES) {
        sortByCache(tie, cache);
      } else {
        sortByNextWord(tie, ties);
      }
    }
  }

  private void sortByNextWord(Tie tie, ArrayDeque<Tie> remaining) {
    for (int i = tie.from(); i < tie.to(); i++) {
      limits.checkTime();
      words[i] = wordOf(entries.key(positions[i]), tie.depth());
    }
    sortByWords(tie.from(), tie.to());
    int start = tie.from();
    for (int end = start + 1; end <= tie.to(); end++) {
      if (end == tie.to() || words[end] != words[start]) {
        if (end - start > 1) {
          remaining.add(new Tie(start, end, tie.depth() + STRING_BYTES_PER_WORD));
        }
        start = end;
      }
    }
  }

  /**
   * Seven bytes from an offset on, padded with zeros, then the remaining length up to eight. Keys
   * are distinct, so two words are equal only if both strings continue.
   */
  private static long wordOf(long string, int offset) {
    long address = LuaLayout.stringAddress(string) + offset;
    int remaining = LuaLayout.stringLength(string) - offset;
    long word = 0;
    for (int i = 0; i < STRING_BYTES_PER_WORD; i++) {
      word = (word | (i < remaining ? LuaApi.byteAt(address + i) : 0)) << Byte.SIZE;
    }
    return word | Math.min(remaining, STRING_BYTES_PER_WORD + 1);
  }

  private void sortByCache(Tie tie, LongKeyCache known) {
    int[] sorted =
        Arrays.stream(positions, tie.from(), tie.to())
            .boxed()
            .sorted((first, second) -> known.compare(entries.key(first), entries.key(second)))
            .mapToInt(Integer::intValue)
            .toArray();
    System.arraycopy(sorted, 0, positions, tie.from(), sorted.length);
  }

  private void sortByWords(int from, int to) {
    if (to - from <= MAX_INSERTION_SORT_KEYS) {
      insertionSort(from, to);
      return;
    }
    long differingBits = 0;
    for (int i = from; i < to; i++) {
      differingBits |= words[i] ^ words[from];
    }
    if (differingBits != 0) {
      radixSort(from, to, differingBits);
    }
  }

  private void insertionSort(int from, int to) {
    for (int i = from + 1; i < to; i++) {
      long word = words[i];
      int position = positions[i];
      int at = i;
      for (; at > from && Long.compareUnsigned(words[at - 1], word) > 0; at--) {
        words[at] = words[at - 1];
        positions[at] = positions[at - 1];
      }
      words[at] = word;
      positions[at] = position;
    }
  }

  /** One stable pass for each byte in which the words differ, the lowest first. */
  private void radixSort(int from, int to, long differingBits) {
    int count = to - from;
    long[] oldWords = new long[count];
    int[] oldPositions = new int[count];
    int[] next = new int[BYTE_VALUES + 1];
    for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
      if (digit(differingBits, shift) == 0) {
        continue;
      }
      System.arraycopy(words, from, oldWords, 0, count);
      System.arraycopy(positions, from, oldPositions, 0, count);
      Arrays.fill(next, 0);
      for (long word : oldWords) {
        next[digit(word, shift) + 1]++;
      }
      for (int value = 1; value < BYTE_VALUES; value++) {
        next[value] += next[value - 1];
      }
      for (int i = 0; i < count; i++) {
        int target = from + next[digit(oldWords[i], shift)]++;
        words[target] = oldWords[i];
        positions[target] = oldPositions[i];
      }
    }
  }

  private static int digit(long word, int shift) {
    return (int) (word >>> shift) & (BYTE_VALUES - 1);
  }
}
