package io.engramdb.node.sketch.cuckoo;

import static io.engramdb.node.sketch.Stored.check;
import static io.engramdb.node.sketch.Stored.inRange;

import java.io.IOException;

/**
 * The fixed parameters of a filter.
 *
 * @param buckets of its first table; a power of two
 * @param expansion the factor between consecutive tables: a power of two, or 0 for a single table
 */
record Shape(int buckets, int bucketSize, int iterations, int expansion) {
  static final int MAX_CAPACITY = 1 << 30;
  static final int MAX_BUCKET_SIZE = 255;
  static final int MAX_ITERATIONS = 65_535;
  static final int MAX_EXPANSION = 32_768;

  static Shape checked(long buckets, long bucketSize, long iterations, long expansion)
      throws IOException {
    check(Long.bitCount(buckets) == 1, "the number of buckets is no power of two");
    check(Long.bitCount(expansion) <= 1, "the expansion is no power of two");
    return new Shape(
        (int) inRange(buckets, 1, MAX_CAPACITY, "number of buckets"),
        (int) inRange(bucketSize, 1, MAX_BUCKET_SIZE, "bucket size"),
        (int) inRange(iterations, 1, MAX_ITERATIONS, "number of iterations"),
        (int) inRange(expansion, 0, MAX_EXPANSION, "expansion"));
  }

  /** For a single table that must take more. Its fingerprints cannot change their buckets. */
  Shape enlarged() {
    return bucketSize < MAX_BUCKET_SIZE
        ? new Shape(buckets, Math.min(2 * bucketSize, MAX_BUCKET_SIZE), iterations, 0)
        : new Shape(buckets, bucketSize, iterations, 1);
  }

  long firstSlots() {
    return (long) buckets * bucketSize;
  }

  /** The offset of a bucket in a table. */
  int start(byte[] table, int bucket) {
    return (bucket & (table.length / bucketSize - 1)) * bucketSize;
  }

  /** The first slot of the bucket at this offset that has this content, or -1. */
  int scan(byte[] slots, int start, byte content) {
    for (int slot = start; slot < start + bucketSize; slot++) {
      if (slots[slot] == content) {
        return slot;
      }
    }
    return -1;
  }

  /** The first slot of the item's buckets that has this content, or -1. */
  int find(byte[] table, Item item, byte content) {
    int slot = scan(table, start(table, item.first()), content);
    return slot >= 0 ? slot : scan(table, start(table, item.second()), content);
  }

  /** The work of scanning any one bucket. */
  int bucketSteps() {
    return 16 + bucketSize;
  }
}
