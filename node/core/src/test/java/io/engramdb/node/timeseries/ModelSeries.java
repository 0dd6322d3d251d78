package io.engramdb.node.timeseries;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A series as a sorted map. A destination has no samples of its own, but aggregates its source. */
@NullMarked
final class ModelSeries {
  /** Retention removes nothing on account of this many newest samples. */
  private static final int UNCONFIRMED = 128;

  final String zone;
  final long retention;
  final String policy;
  final List<ModelQuery> rules = new ArrayList<>();

  /** Includes those that retention hides, because destinations still show them. */
  private final TreeMap<Long, Double> samples;

  /** The source itself no longer has the samples before this time. */
  private long removedBefore;

  /** Null unless this is a destination. */
  private final @Nullable ModelQuery rule;

  ModelSeries(String zone, long retention, String policy) {
    this.zone = zone;
    this.retention = retention;
    this.policy = policy;
    samples = new TreeMap<>();
    rule = null;
  }

  /** A destination. Its source must still be empty. */
  ModelSeries(String zone, ModelSeries source, ModelQuery rule) {
    this.zone = zone;
    this.rule = rule;
    retention = 0;
    policy = source.policy;
    samples = source.samples;
    source.rules.add(rule);
  }

  /** The newest timestamp, or 0. */
  long newest() {
    return samples.isEmpty() ? 0 : samples.lastKey();
  }

  private long limit() {
    return retention == 0 ? 0 : Math.max(0, newest() - retention);
  }

  /** The samples that a read sees. */
  NavigableMap<Long, Double> visible(boolean latest) {
    if (rule == null) {
      return samples.tailMap(limit(), true);
    }
    NavigableMap<Long, Double> buckets = new TreeMap<>();
    rule.rows(samples).forEach((time, values) -> buckets.put(time, values.getFirst()));
    if (!latest) {
      buckets.remove(Math.max(0, rule.startOf(newest())));
    }
    return buckets;
  }

  /** Returns whether the sample is accepted. */
  boolean add(long time, double value, String onDuplicate) {
    Double old = samples.get(time);
    boolean isMixed = old != null && old.isNaN() != Double.isNaN(value);
    if (time < limit()
        || (old != null && onDuplicate.equals("block"))
        || (isMixed && !List.of("first", "last").contains(onDuplicate))) {
      return false;
    }
    // Merging two samples is aggregating them.
    samples.put(time, old == null ? value : ModelQuery.reduce(onDuplicate, List.of(old, value)));
    return true;
  }

  /** Returns whether the increment is accepted. */
  boolean increment(long time, double amount) {
    double value = samples.getOrDefault(newest(), 0.0) + amount;
    return time >= newest() && !Double.isNaN(value) && add(time, value, "last");
  }

  /** Whether a rule makes the server refuse a deletion from that time on. */
  boolean refusesDeletion(long from) {
    return limit() > 0 && rules.stream().anyMatch(each -> each.startOf(from) < limit());
  }

  /** Whether a deletion would open a bucket to changes that has lost samples for good. */
  boolean uncoversRemoved(long from, long to) {
    Long newest = to < newest() ? Long.valueOf(newest()) : samples.lowerKey(from);
    long limit = newest == null ? 0 : Math.max(0, newest - retention);
    return !rules.isEmpty() && limit < floor();
  }

  private long floor() {
    long confirmed = samples.descendingKeySet().stream().skip(UNCONFIRMED).findFirst().orElse(0L);
    return retention == 0 ? 0 : Math.max(removedBefore, confirmed - retention);
  }

  /** Returns the number of deleted samples that were visible. */
  int delete(long from, long to) {
    if (rules.isEmpty()) {
      samples.headMap(floor()).clear();
    } else {
      removedBefore = floor();
    }
    long firstVisible = Math.max(from, limit());
    int count = firstVisible > to ? 0 : samples.subMap(firstVisible, true, to, true).size();
    samples.subMap(from, true, to, true).clear();
    return count;
  }
}
