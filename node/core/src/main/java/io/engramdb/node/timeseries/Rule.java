package io.engramdb.node.timeseries;

import io.engramdb.node.base.ReferenceWidth;
import io.engramdb.node.engine.value.HeapSize;
import java.util.List;

/** A compaction rule, as its source holds it: the destination, and the open bucket. */
final class Rule {
  /** The start of the open bucket before the rule has seen a sample. */
  static final long NO_BUCKET = Long.MIN_VALUE;

  /** The rules of one source. Each sample visits all of them. */
  static final int MAX_RULES = 1024;

  private static final int OBJECT_BYTES =
      72 + Accumulator.OBJECT_BYTES + ReferenceWidth.widening(Rule.class);

  final byte[] destination;
  final Aggregator aggregator;
  final Buckets buckets;
  long start = NO_BUCKET;
  Accumulator state;

  /** Whether the state is outdated, and must be computed from the samples when it is needed. */
  boolean stale;

  /** Whether a variance has been loaded from sums, which lose its precision. */
  boolean imprecise;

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
    return copy;
  }

  long sizeBytes() {
    return OBJECT_BYTES + HeapSize.ofArray(destination.length);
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
    }
    if (!stale) {
      state.add(time, value);
    }
  }

  /** Notes that the samples of a bucket have changed, and that this bucket is the open one. */
  void reopen(long newStart, Samples samples, long floor) {
    start = newStart;
    imprecise = false;
    // A twa cannot wait, because retention may remove the sample before its bucket.
    stale = aggregator != Aggregator.TWA;
    if (!stale) {
      state = compute(start, samples, floor);
    }
  }

  /** The source has become empty. */
  void reset() {
    start = NO_BUCKET;
    state = new Accumulator(List.of(aggregator));
    stale = false;
  }

  /** The state that is saved, which is the same on all members. */
  Accumulator savedState(Samples samples, long floor) {
    return stale ? compute(start, samples, floor) : state;
  }

  /** The state for the open bucket's result. The stored samples restore a variance's precision. */
  Accumulator currentState(Samples samples, long floor) {
    if (!imprecise) {
      return savedState(samples, floor);
    }
    Accumulator precise = compute(start, samples, floor);
    return precise.count == state.count ? precise : state;
  }

  /** Aggregates one bucket from the samples at or after the floor. */
  Accumulator compute(long bucketStart, Samples samples, long floor) {
    Accumulator bucket = new Accumulator(List.of(aggregator));
    Cursor cursor = new Cursor(samples);
    if (aggregator == Aggregator.TWA) {
      bucket.follow(cursor.backward(floor, bucketStart - 1, SampleFilter.NUMBERS));
    }
    long last = buckets.lastOf(bucketStart);
    bucket.begin(bucketStart);
    bucket.addUpTo(cursor.forward(Math.max(floor, bucketStart), last, SampleFilter.ALL), last);
    return bucket;
  }

  /** The value of a bucket that has one. */
  double result(long bucketStart, Accumulator bucket, Samples samples) {
    if (aggregator != Aggregator.TWA) {
      return bucket.result(aggregator);
    }
    long end = buckets.endOf(bucketStart);
    Cursor next = new Cursor(samples).forward(end, Long.MAX_VALUE, SampleFilter.NUMBERS);
    return next.skipPast(buckets.lastOf(bucketStart))
        ? bucket.timeWeighted(end, next.time(), next.value())
        : bucket.timeWeighted(end, Samples.NONE, 0);
  }
}
