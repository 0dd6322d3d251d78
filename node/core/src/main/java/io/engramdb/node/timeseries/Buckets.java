package io.engramdb.node.timeseries;

/** Intervals of one duration, of which one starts at the alignment. A start may be negative. */
record Buckets(long duration, long alignment) {

  long startOf(long time) {
    return time - Math.floorMod(time - alignment, duration);
  }

  /** The last time in the bucket. */
  long lastOf(long start) {
    return plus(start, duration - 1);
  }

  /** The start of the next bucket. */
  long endOf(long start) {
    return plus(start, duration);
  }

  /** Adds a length that is not negative, and stops at the greatest timestamp. */
  static long plus(long time, long length) {
    return time > Long.MAX_VALUE - length ? Long.MAX_VALUE : time + length;
  }
}
