package io.engramdb.node.bloom;

/**
 * The parameters of one filter of a chain. They are known before its bitmap is allocated.
 *
 * @param capacity the number of items at which the chain adds the next filter
 * @param hashes the number of bits that an item sets
 * @param bits the size that RedisBloom stores, which old releases did not round up to the bitmap
 * @param log2 if positive, positions are taken modulo two to this power instead of {@code bits}
 * @param bytes the length of the stored bitmap, including the scheme's header
 */
record Shape(
    long capacity, double error, double bitsPerItem, int hashes, long bits, int log2, long bytes) {

  /** Far above any real capacity, and low enough that a chain's sums cannot overflow. */
  static final long MAX_CAPACITY = 1L << 48;

  /** The smallest positive error rate needs 1,075. */
  static final int MAX_HASHES = 1100;

  long modulus() {
    return log2 > 0 ? 1L << log2 : bits;
  }

  static boolean isRate(double value) {
    return value > 0 && value < 1;
  }
}
