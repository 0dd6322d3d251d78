package io.engramdb.node.metrics;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts of durations in buckets whose width grows with the value: 32 to each power of two, so a
 * percentile is at most 3 % too high. Recording is a shift and an addition, without allocation.
 * Shard thread only.
 *
 * <p>The layout is that of a log-linear histogram as HdrHistogram describes it.
 */
public final class LatencyHistogram {

  private static final int SUB_BITS = 5;
  private static final int SUB_BUCKETS = 1 << SUB_BITS;

  /** Longer durations count as this one, nanoseconds: about 137 s. */
  private static final long MAX_NS = (1L << 37) - 1;

  /** The reported bounds, as powers of two of nanoseconds: about 1 microsecond to 137 s. */
  private static final int FIRST_EXPONENT = 10;

  private static final int LAST_EXPONENT = 37;

  private final long[] counts = new long[indexOf(MAX_NS) + 1];
  private long count;
  private long totalNs;
  private long longestNs;

  /** Counts one duration. */
  public void record(long elapsedNs) {
    counts[indexOf(Math.clamp(elapsedNs, 0, MAX_NS))]++;
    count++;
    totalNs += elapsedNs;
    longestNs = Math.max(longestNs, elapsedNs);
  }

  private static int indexOf(long value) {
    int exponent = 63 - Long.numberOfLeadingZeros(value | 1);
    if (exponent < SUB_BITS) {
      return (int) value;
    }
    int shift = exponent - SUB_BITS;
    return (shift + 1) * SUB_BUCKETS + (int) (value >>> shift) - SUB_BUCKETS;
  }

  /** Largest value of a bucket. */
  private static long upperBound(int index) {
    if (index < SUB_BUCKETS) {
      return index;
    }
    int shift = index / SUB_BUCKETS - 1;
    long sub = index % SUB_BUCKETS + SUB_BUCKETS;
    return ((sub + 1) << shift) - 1;
  }

  public long count() {
    return count;
  }

  /** Sum of all durations, nanoseconds. */
  public long totalNs() {
    return totalNs;
  }

  /** The longest duration, nanoseconds; exact, unlike percentiles. */
  public long longestNs() {
    return longestNs;
  }

  /**
   * The duration that this share of all durations does not exceed, nanoseconds; 0 if there is none.
   *
   * @param percent 0 to 100
   */
  public long percentileNs(double percent) {
    long wanted = Math.max(1, (long) Math.ceil(count * percent / 100));
    long seen = 0;
    for (int i = 0; i < counts.length; i++) {
      seen += counts[i];
      if (seen >= wanted) {
        return upperBound(i);
      }
    }
    return 0;
  }

  /** How many durations were shorter than {@code 2^exponent} nanoseconds. */
  public long countBelowPowerOfTwo(int exponent) {
    int end = Math.min(counts.length, indexOf(Math.min(MAX_NS, 1L << exponent)));
    long seen = 0;
    for (int i = 0; i < end; i++) {
      seen += counts[i];
    }
    return 1L << exponent > MAX_NS ? count : seen;
  }

  /** Returns how many durations were below each power of two, where that number grows. */
  public Map<Long, Long> cumulativeCountsByMicros() {
    Map<Long, Long> buckets = new LinkedHashMap<>();
    long before = 0;
    for (int exponent = FIRST_EXPONENT; exponent <= LAST_EXPONENT && before < count; exponent++) {
      long below = countBelowPowerOfTwo(exponent);
      if (below > before) {
        buckets.put((1L << exponent) / 1000, below);
        before = below;
      }
    }
    return buckets;
  }

  LatencyHistogram copy() {
    LatencyHistogram copy = new LatencyHistogram();
    System.arraycopy(counts, 0, copy.counts, 0, counts.length);
    copy.count = count;
    copy.totalNs = totalNs;
    copy.longestNs = longestNs;
    return copy;
  }

  public void reset() {
    Arrays.fill(counts, 0);
    count = 0;
    totalNs = 0;
    longestNs = 0;
  }
}
