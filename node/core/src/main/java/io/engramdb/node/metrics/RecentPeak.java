package io.engramdb.node.metrics;

import java.util.Arrays;

/** The largest sample of the last eight seconds. Shard thread only. */
public final class RecentPeak {

  private final long[] peaks = new long[8];
  private int second;

  public void sample(long value) {
    peaks[second] = Math.max(peaks[second], value);
  }

  /** Drops the oldest second. */
  public void nextSecond() {
    second = (second + 1) % peaks.length;
    peaks[second] = 0;
  }

  public long value() {
    return Arrays.stream(peaks).max().orElseThrow();
  }
}
