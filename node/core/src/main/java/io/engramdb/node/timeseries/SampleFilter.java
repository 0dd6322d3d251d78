package io.engramdb.node.timeseries;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * FILTER_BY_TS and FILTER_BY_VALUE.
 *
 * @param times ascending; null lets every timestamp pass
 * @param byValue whether the bounds apply. NaN is outside of all bounds
 */
@SuppressWarnings("ArrayRecordComponent") // Filters are never compared.
record SampleFilter(long @Nullable [] times, boolean byValue, double min, double max) {
  static final SampleFilter ALL =
      new SampleFilter(null, false, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);
  static final SampleFilter NUMBERS = ALL.withoutNan();

  SampleFilter withoutNan() {
    return new SampleFilter(times, true, min, max);
  }

  boolean passesAll() {
    return times == null && !byValue;
  }

  boolean passes(long time, double value) {
    return (!byValue || (value >= min && value <= max))
        && (times == null || Arrays.binarySearch(times, time) >= 0);
  }

  /** The first time from this one on that may pass, or {@link Samples#NONE}. */
  long ceiling(long time) {
    if (times == null) {
      return time;
    }
    int at = Block.indexOf(times, 0, times.length, time);
    return at == times.length ? Samples.NONE : times[at];
  }

  /** The last time up to this one that may pass, or {@link Samples#NONE}. */
  long floor(long time) {
    if (times == null) {
      return time;
    }
    int at = Block.indexAfter(times, 0, times.length, time);
    return at == 0 ? Samples.NONE : times[at - 1];
  }
}
