package io.engramdb.node.engine.dict;

/**
 * The bucket arithmetic of linear hashing (Litwin, 1980). A table has any number of buckets from
 * two on. It grows by splitting one bucket into itself and a new last one, and shrinks by the
 * reverse, so it never holds two arrays and never rehashes more than one chain at a time.
 */
public final class LinearHashing {
  private LinearHashing() {}

  public static int bucketOf(int hash, int buckets) {
    int mask = maskOf(buckets);
    int bucket = hash & mask;
    return bucket < buckets ? bucket : bucket & (mask >>> 1);
  }

  /** The bucket from which this one is split off, and into which it merges. */
  public static int parentOf(int bucket) {
    return bucket - Integer.highestOneBit(bucket);
  }

  /** Whether a table with so few items should merge its last bucket. */
  public static boolean isSparse(int items, int buckets) {
    return items < buckets - buckets / 4;
  }

  /** The cursor after the bucket that holds this one; see {@link Dictionary#nextCursor}. */
  public static long nextCursor(long cursor, int buckets) {
    int mask = maskOf(buckets);
    int half = mask >>> 1;
    boolean isSplit = (((int) cursor & half) | (half + 1)) < buckets;
    return Dictionary.nextCursor(cursor, isSplit ? mask : half);
  }

  private static int maskOf(int buckets) {
    return -1 >>> Integer.numberOfLeadingZeros(buckets - 1);
  }
}
