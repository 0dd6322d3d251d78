package io.engramdb.node.region;

/**
 * The position of an operation in the order on which all regions agree.
 *
 * <p>The region is compared before the counter. A transaction runs within one millisecond, so no
 * operation of another region falls between two of its operations.
 *
 * @param ms the shard time at which the operation ran, Unix milliseconds
 * @param counter orders one region's operations within a millisecond
 * @param region the id of the region that issued it
 */
public record Stamp(long ms, int counter, int region) implements Comparable<Stamp> {
  /** Precedes every operation. */
  public static final Stamp ZERO = new Stamp(0, 0, 0);

  /** The latest time that can be encoded, in the year 10889. */
  public static final long MAX_MS = (1L << 48) - 1;

  /** Follows every operation. */
  public static final Stamp MAX = new Stamp(MAX_MS, Integer.MAX_VALUE, Integer.MAX_VALUE);

  /** Rejects what cannot be encoded. */
  public Stamp {
    if (ms < 0 || ms > MAX_MS || counter < 0 || region < 0) {
      throw new IllegalArgumentException("invalid stamp " + ms + "." + counter + "@" + region);
    }
  }

  @Override
  public int compareTo(Stamp other) {
    if (ms != other.ms) {
      return Long.compare(ms, other.ms);
    }
    return region != other.region
        ? Integer.compare(region, other.region)
        : Integer.compare(counter, other.counter);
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
    return ms + "." + counter + "@" + region;
  }
}
