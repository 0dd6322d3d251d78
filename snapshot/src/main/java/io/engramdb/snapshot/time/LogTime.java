package io.engramdb.snapshot.time;

/**
 * A time that never decreases along a shard's log: an <em>era</em> in the upper 16 bits, and Unix
 * milliseconds in the lower 48. Each step of the shard's clock begins a new era, so until the first
 * step a log time is a Unix time.
 */
public final class LogTime {
  private static final int MS_BITS = 48;

  /** The latest Unix time that can be encoded, in the year 10889. */
  public static final long MAX_MS = (1L << MS_BITS) - 1;

  public static final int MAX_ERA = Short.MAX_VALUE - 1;

  /** Clocks that differ by no more than this agree. A larger error is corrected by a step. */
  public static final long TOLERANCE_MS = 5000;

  private LogTime() {}

  public static long of(int era, long ms) {
    return ((long) era << MS_BITS) + ms;
  }

  public static int era(long logTime) {
    return (int) (Math.max(0, logTime) >>> MS_BITS);
  }

  /** Returns the Unix milliseconds. A negative number or {@link Long#MAX_VALUE} stays as it is. */
  public static long ms(long logTime) {
    return logTime < 0 || logTime == Long.MAX_VALUE ? logTime : logTime & MAX_MS;
  }
}
