package io.engramdb.node.search.live;

import io.engramdb.node.base.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the values that have a prefix of a key, by binary search and without allocating. In sorted
 * order, every prefix of a key is also a prefix of the last entry that does not follow the key.
 */
final class PrefixTable<T> {
  /** A value with one of its prefixes. Each later match has a prefix of this prefix. */
  static final class Match<T> {
    private final byte[] prefix;
    private final T value;
    private @Nullable Match<T> next;

    /** Skips the matches with an equal prefix. */
    private @Nullable Match<T> shorter;

    private Match(byte[] prefix, T value) {
      this.prefix = prefix;
      this.value = value;
    }

    T value() {
      return value;
    }

    @Nullable Match<T> next() {
      return next;
    }
  }

  private final List<Match<T>> sorted = new ArrayList<>();

  PrefixTable(List<T> values, Function<T, List<Bytes>> prefixes) {
    values.forEach(value -> add(value, prefixes.apply(value)));
    sorted.sort(Comparator.comparing(match -> match.prefix, Arrays::compareUnsigned));
    for (int i = 1; i < sorted.size(); i++) {
      Match<T> match = sorted.get(i);
      Match<T> next = firstMatching(sorted.get(i - 1), match.prefix, 0, match.prefix.length);
      match.next = next;
      match.shorter =
          next != null && next.prefix.length == match.prefix.length ? next.shorter : next;
    }
  }

  /** Leaves out the prefixes that another one covers, so that a key finds the value once. */
  private void add(T value, List<Bytes> prefixes) {
    byte[] kept = null;
    for (Bytes prefix : prefixes.stream().sorted().toList()) {
      if (kept == null || !startsWith(prefix.array(), 0, prefix.length(), kept)) {
        kept = prefix.array();
        sorted.add(new Match<>(kept, value));
      }
    }
  }

  /** Returns the first of the key's matches, if it has any. */
  @Nullable Match<T> find(byte[] key, int offset, int length) {
    int low = 0;
    int high = sorted.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      byte[] prefix = sorted.get(middle).prefix;
      if (Arrays.compareUnsigned(prefix, 0, prefix.length, key, offset, offset + length) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 ? null : firstMatching(sorted.get(low - 1), key, offset, length);
  }

  private @Nullable Match<T> firstMatching(Match<T> start, byte[] key, int offset, int length) {
    Match<T> match = start;
    while (match != null && !startsWith(key, offset, length, match.prefix)) {
      match = match.shorter;
    }
    return match;
  }

  private static boolean startsWith(byte[] key, int offset, int length, byte[] prefix) {
    return prefix.length <= length
        && Arrays.equals(key, offset, offset + prefix.length, prefix, 0, prefix.length);
  }
}
