package io.engramdb.node.timeseries;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.value.HeapSize;
import java.util.List;

/**
 * A compaction rule, as its source holds it: the destination, the open bucket, and the fold.
 *
 * <p>A parameter {@code floor} is the source's {@link Series#ruleFloor}.
 */
final class Rule {
  /** The start of the open bucket before the rule has seen a sample. */
  static final long NO_BUCKET = Long.MIN_VALUE;

  /** The rules of one source. Each sample visits all of them. */
  static final int MAX_RULES = 1024;

  private static final int OBJECT_BYTES =
      72 + Accumulator.OBJECT_BYTES + ReferenceWidth.widening(Rule.class);

  /** A longer scan for one late sample is <em>expensive</em>. */
  private static final int BLOCKS_PER_CHANGE = 16;

  /** How many expensive scans a rule makes until it opens the next bucket. */
  private static final int MAX_EXPENSIVE_SCANS = 4;

  final byte[] destination;
  final Aggregator aggregator;
  final Buckets buckets;
  long start = NO_BUCKET;
  Accumulator state;

  /**
   * Whether the state has only what precedes the stored samples of the open bucket. They are added
   * when they are needed. A stale twa has a number among them.
   */
  boolean stale;

  /** Whether a variance has been loaded from sums, which lose its precision. */
  boolean imprecise;

  Fold fold = Fold.NONE;

  /** Only a primary counts them. */
  private byte expensiveScans;

  Rule(byte[] destination, Aggregator aggregator, Buckets buckets) {
    this.destination = destination;
    this.aggregator = aggregator;
    this.buckets = buckets;
    state = new Accumulator(List.of(aggregator));
  }

  Rule copy(byte[] newDestination) {
    Rule copy = new Rule(newDestination, aggregator, buckets);
    copy.start = start;
    copy.state = new Accumulator(state);
    copy.stale = stale;
    copy.imprecise = imprecise;
    copy.fold = fold;
    copy.expensiveScans = expensiveScans;
    return copy;
  }

  long sizeBytes() {
    long foldBytes = fold.isNone() ? 0 : Fold.OBJECT_BYTES;
    return OBJECT_BYTES + HeapSize.ofArray(destination.length) + foldBytes;
  }

  boolean isOpen() {
    return start != NO_BUCKET;
  }

  boolean isClosedBy(long time) {
    return isOpen() && time > buckets.lastOf(start);
  }

  /** Takes the source's newest sample, which may open the next bucket. */
  void add(long time, double value) {
    if (!isOpen() || isClosedBy(time)) {
      start = buckets.startOf(time);
      state.begin(start);
      stale = false;
      imprecise = false;
      expensiveScans = 0;
    }
    if (!stale) {
      state.add(time, value);
    }
  }

  /** Notes that samples from a time on have changed, and which bucket is the open one now. */
  void reopen(long newStart, long firstChanged, Samples samples, long floor) {
    if (newStart < fold.start()) {
      fold = Fold.NONE;
    }
    boolean hasBeginning =
        stale
            && newStart == start
            && firstChanged >= start
            && (state.lastTime == Samples.NONE
                || state.lastTime >= Math.max(floor, samples.firstTime()));
    start = newStart;
    imprecise = false;
    stale =
        aggregator != Aggregator.TWA
            || !Double.isNaN(samples.lastValue)
            || samples.floorNumber(Long.MAX_VALUE) >= Math.max(0, start);
    // This cannot wait, because retention may remove the sample before a twa's bucket.
    if (!hasBeginning || !stale) {
      state = beginning(start, samples, floor);
    }
  }

  /** The source has become empty. */
  void reset() {
    start = NO_BUCKET;
    state = new Accumulator(List.of(aggregator));
    stale = false;
    fold = Fold.NONE;
  }

  /** Brings a stale state up to date. */
  void settle(Samples samples, long floor) {
    state = savedState(samples, floor, Effort.UNLIMITED);
    stale = false;
  }

  /** The state that is saved, which is the same on all members. */
  Accumulator savedState(Samples samples, long floor, Effort effort) {
    if (!stale) {
      return state;
    }
    Accumulator bucket = new Accumulator(fold.begins(start) ? fold.state() : state);
    return scan(bucket, Math.max(floor, start), buckets.lastOf(start), samples, effort);
  }

  /** The state for the open bucket's result. The stored samples restore a variance's precision. */
  Accumulator currentState(Samples samples, long floor, Effort effort) {
    if (!imprecise) {
      return savedState(samples, floor, effort);
    }
    Accumulator precise = beginning(start, samples, floor);
    scan(precise, Math.max(floor, start), buckets.lastOf(start), samples, effort);
    return precise.count == state.count ? precise : state;
  }

  /**
   * Aggregates a closed bucket after some changes. A scan adds in the order of a query, and so has
   * the same rounding. It gives way to {@link Summaries} if single samples keep changing large
   * buckets.
   */
  Accumulator recompute(long bucketStart, int changes, Samples samples, long floor) {
    Accumulator bucket = beginning(bucketStart, samples, floor);
    long first = Math.max(floor, bucketStart);
    long last = buckets.lastOf(bucketStart);
    if (samples.blocks.hasMoreThan((long) BLOCKS_PER_CHANGE * changes, first, last)) {
      if (expensiveScans == MAX_EXPENSIVE_SCANS) {
        Summaries.addTo(bucket, samples, first, last);
        return bucket;
      }
      expensiveScans++;
    }
    return scan(bucket, first, last, samples, Effort.UNLIMITED);
  }

  /** A bucket before its first stored sample. */
  private Accumulator beginning(long bucketStart, Samples samples, long floor) {
    if (fold.begins(bucketStart)) {
      return new Accumulator(fold.state());
    }
    Accumulator bucket = new Accumulator(List.of(aggregator));
    long before = aggregator == Aggregator.TWA ? numberBefore(bucketStart, samples) : Samples.NONE;
    if (before >= floor) {
      bucket.lastTime = before;
      bucket.last = samples.valueAt(before).orElse(fold.state().last);
    }
    bucket.begin(bucketStart);
    return bucket;
  }

  /** The timestamp of the last number before a time, stored or folded, or {@link Samples#NONE}. */
  long numberBefore(long time, Samples samples) {
    long stored = samples.floorNumber(time - 1);
    long folded = fold.state().lastTime;
    return stored == Samples.NONE && folded < time ? folded : stored;
  }

  private static Accumulator scan(
      Accumulator bucket, long first, long last, Samples samples, Effort effort) {
    bucket.addUpTo(new Cursor(samples, effort, null).forward(first, last, SampleFilter.ALL), last);
    return bucket;
  }

  /** The fold with the stored samples before a time. It is the same whenever they are removed. */
  Fold foldBefore(long time, Samples samples) {
    long until = samples.floor(time - 1);
    if (until == Samples.NONE) {
      return fold;
    }
    long bucketStart = Math.max(fold.start(), buckets.startOf(until));
    Accumulator bucket = beginning(bucketStart, samples, 0);
    scan(bucket, Math.max(0, bucketStart), until, samples, Effort.UNLIMITED);
    return new Fold(bucketStart, until, bucket);
  }

  /** Changes the fold without changing the open bucket. */
  void replaceFold(Fold other, Samples samples) {
    settle(samples, 0);
    fold = other;
  }

  /**
   * Call it before an inclusive range of samples changes. After the retention has been extended, a
   * client may send folded samples again, which must not count twice.
   */
  void forgetFoldIn(long first, long last, Samples samples) {
    if (!fold.precedes(first) && last >= fold.start()) {
      replaceFold(Fold.NONE, samples);
    }
  }

  /** The value of a bucket that has one. */
  double result(long bucketStart, Accumulator bucket, Samples samples) {
    if (aggregator != Aggregator.TWA) {
      return bucket.result(aggregator);
    }
    long next = samples.numberAfter(buckets.lastOf(bucketStart));
    return bucket.timeWeighted(buckets.endOf(bucketStart), next, samples.valueAt(next).orElse(0));
  }
}
