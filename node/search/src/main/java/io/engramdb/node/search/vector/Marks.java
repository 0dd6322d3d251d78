package io.engramdb.node.search.vector;

import java.util.Arrays;

/** A set of ids, as one bit each. Clearing costs no more than the marking did. */
final class Marks {
  private long[] words = new long[64];

  /** The words in use, for up to an eighth of all words. */
  private int[] used = new int[9];

  private int usedCount;

  /** Returns 1 if the id is new, and otherwise 0, so that callers can count without a branch. */
  int mark(int id) {
    int index = id >>> 6;
    if (index >= words.length) {
      words = Arrays.copyOf(words, index + index / 4 + 1);
      boolean overflowed = usedCount == used.length - 1;
      used = Arrays.copyOf(used, words.length / 8 + 1);
      usedCount = overflowed ? used.length - 1 : usedCount;
    }
    long word = words[index];
    words[index] = word | (1L << id);
    if (usedCount < used.length - 1 && word == 0) {
      used[usedCount++] = index;
    }
    return (int) (~word >>> id) & 1;
  }

  void clear() {
    if (usedCount == used.length - 1) {
      Arrays.fill(words, 0);
    } else {
      for (int i = 0; i < usedCount; i++) {
        words[used[i]] = 0;
      }
    }
    usedCount = 0;
  }
}
