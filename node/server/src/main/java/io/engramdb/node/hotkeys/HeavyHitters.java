package io.engramdb.node.hotkeys;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the keys with the largest sums of weights in bounded memory. This is the Space-Saving
 * algorithm (Metwally, Agrawal and El Abbadi, 2005), except that a full table drops its lighter
 * half at once, which needs no heap and takes amortized constant time.
 *
 * <p>A reported weight is never too high. It is too low by at most {@code 2 / CAPACITY} of the
 * total, and exact if the key has not been dropped.
 */
final class HeavyHitters {
  static final int CAPACITY = 1024;

  /** The heap of a full table whose names are all of the maximum length. */
  static final long MAX_HEAP_BYTES = CAPACITY * (KeyName.MAX_BYTES + 128L);

  record Hitter(KeyName key, long weight) {}

  private static final class Counter {
    /** The most that the key can have had before it entered the table. */
    final long missed;

    long weight;

    Counter(long missed) {
      this.missed = missed;
    }

    long upperBound() {
      return missed + weight;
    }
  }

  private final Map<KeyName, Counter> counters = HashMap.newHashMap(CAPACITY);

  /** No key outside the table has more than this. */
  private long threshold;

  void add(KeyName key, long weight) {
    Counter counter = counters.get(key);
    if (counter == null) {
      if (counters.size() == CAPACITY) {
        dropLighterHalf();
      }
      counter = new Counter(threshold);
      counters.put(key, counter);
    }
    counter.weight += weight;
  }

  private void dropLighterHalf() {
    long[] bounds = counters.values().stream().mapToLong(Counter::upperBound).sorted().toArray();
    threshold = bounds[CAPACITY / 2];
    counters.values().removeIf(counter -> counter.upperBound() <= threshold);
  }

  /** The heaviest keys, in descending order. */
  List<Hitter> top(int count) {
    return counters.entrySet().stream()
        .map(entry -> new Hitter(entry.getKey(), entry.getValue().weight))
        .sorted(Comparator.comparingLong(Hitter::weight).reversed())
        .limit(count)
        .toList();
  }
}
