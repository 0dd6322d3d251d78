package io.engramdb.node.region;

import io.engramdb.snapshot.time.LogTime;

/**
 * The position of an operation in the order on which all regions agree.
 *
 * <p>The region is compared before the counter. A transaction runs within one millisecond, so no
 * operation of another region falls between two of its operations.
 *
 * @param logTime the {@link LogTime} at which the operation ran
 * @param counter orders one region's operations within a millisecond
 * @param region the id of the region that issued it
 */
public record Stamp(long logTime, int counter, int region) implements Comparable<Stamp> {
  /** Precedes every operation. */
  public static final Stamp ZERO = new Stamp(0, 0, 0);

  /** Follows every operation. */
  public static final Stamp MAX = endOf(LogTime.MAX_ERA);

  /** Rejects what cannot be encoded. */
  public Stamp {
    if (logTime < 0 || LogTime.era(logTime) > LogTime.MAX_ERA || counter < 0 || region < 0) {
      throw new IllegalArgumentException("invalid stamp " + logTime + "." + counter + "@" + region);
    }
  }

  /** Follows every operation of an era. */
  public static Stamp endOf(int era) {
    return new Stamp(LogTime.of(era, LogTime.MAX_MS), Integer.MAX_VALUE, Integer.MAX_VALUE);
  }

  /** The Unix time at which the operation runs. It does not order stamps of different eras. */
  public long ms() {
    return LogTime.ms(logTime);
  }

  public int era() {
    return LogTime.era(logTime);
  }

  @Override
  public int compareTo(Stamp other) {
    if (logTime != other.logTime) {
      return Long.compare(logTime, other.logTime);
    }
    return region != other.region
        ? Integer.compare(region, other.region)
        : Integer.compare(counter, other.counter);
  }

  /** The first stamp after this one. */
  public Stamp next() {
    return counter < Integer.MAX_VALUE
        ? new Stamp(logTime, counter + 1, region)
        : new Stamp(logTime, 0, region + 1);
  }

  public boolean isAfter(Stamp other) {
    return compareTo(other) > 0;
  }

  public static Stamp min(Stamp first, Stamp second) {
    return first.isAfter(second) ? second : first;
  }

  public static Stamp max(Stamp first, Stamp second) {
    return first.isAfter(second) ? first : second;
  }

  @Override
  public String toString() {
    return logTime + "." + counter + "@" + region;
  }
}
