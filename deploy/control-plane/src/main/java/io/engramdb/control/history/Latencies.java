package io.engramdb.control.history;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalDouble;
import java.util.TreeMap;

/**
 * A histogram whose buckets double in size. Unlike the percentiles in INFO, which cover all time
 * since a node's start, histograms can be subtracted and added.
 *
 * @param counts by the upper bound of their bucket, in microseconds
 */
record Latencies(NavigableMap<Long, Long> counts) {
  static final Latencies NONE = new Latencies(new TreeMap<>());

  /** Takes bounds and cumulative counts in turn, as LATENCY HISTOGRAM lists them. */
  static Latencies ofCumulative(List<Long> pairs) {
    NavigableMap<Long, Long> counts = new TreeMap<>();
    long below = 0;
    for (int i = 0; i + 1 < pairs.size(); i += 2) {
      counts.put(pairs.get(i), pairs.get(i + 1) - below);
      below = pairs.get(i + 1);
    }
    return new Latencies(counts);
  }

  Latencies plus(Latencies other) {
    return add(other, 1);
  }

  Latencies minus(Latencies other) {
    return add(other, -1);
  }

  private Latencies add(Latencies other, int sign) {
    NavigableMap<Long, Long> sum = new TreeMap<>(counts);
    other.counts.forEach((bound, count) -> sum.merge(bound, sign * count, Long::sum));
    return new Latencies(sum);
  }

  boolean hasNegativeCount() {
    return counts.values().stream().anyMatch(count -> count < 0);
  }

  /** Interpolates within the bucket. Returns nothing for an empty histogram. */
  OptionalDouble percentile(double percent) {
    double rank = counts.values().stream().mapToLong(Long::longValue).sum() * percent / 100;
    for (Map.Entry<Long, Long> bucket : counts.entrySet()) {
      long count = bucket.getValue();
      if (count > 0 && rank <= count) {
        return OptionalDouble.of(bucket.getKey() * (1 + rank / count) / 2);
      }
      rank -= count;
    }
    return OptionalDouble.empty();
  }
}
