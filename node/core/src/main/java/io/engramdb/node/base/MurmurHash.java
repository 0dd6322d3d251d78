package io.engramdb.node.base;

import org.jspecify.annotations.NullMarked;

/**
 * Austin Appleby's MurmurHash2, on which the stored forms of HyperLogLogs and Bloom filters rest.
 */
@NullMarked
public final class MurmurHash {
  private static final long MULTIPLIER_64 = 0xc6a4a7935bd1e995L;
  private static final int SHIFT_64 = 47;
  private static final int MULTIPLIER_32 = 0x5bd1e995;

  private MurmurHash() {}

  /** MurmurHash64A. */
  public static long hash64(byte[] array, int offset, int length, long seed) {
    long hash = seed ^ (length * MULTIPLIER_64);
    int at = offset;
    for (int end = offset + (length & ~7); at < end; at += Long.BYTES) {
      long word = littleEndian(array, at, Long.BYTES) * MULTIPLIER_64;
      word = (word ^ (word >>> SHIFT_64)) * MULTIPLIER_64;
      hash = (hash ^ word) * MULTIPLIER_64;
    }
    if ((length & 7) != 0) {
      hash = (hash ^ littleEndian(array, at, length & 7)) * MULTIPLIER_64;
    }
    hash = (hash ^ (hash >>> SHIFT_64)) * MULTIPLIER_64;
    return hash ^ (hash >>> SHIFT_64);
  }

  /** The original 32-bit MurmurHash2. */
  public static int hash32(byte[] array, int offset, int length, int seed) {
    int hash = seed ^ length;
    int at = offset;
    for (int end = offset + (length & ~3); at < end; at += Integer.BYTES) {
      int word = (int) littleEndian(array, at, Integer.BYTES) * MULTIPLIER_32;
      hash = (hash * MULTIPLIER_32) ^ ((word ^ (word >>> 24)) * MULTIPLIER_32);
    }
    if ((length & 3) != 0) {
      hash = (hash ^ (int) littleEndian(array, at, length & 3)) * MULTIPLIER_32;
    }
    hash = (hash ^ (hash >>> 13)) * MULTIPLIER_32;
    return hash ^ (hash >>> 15);
  }

  /** Reads up to eight bytes, the lowest first. */
  public static long littleEndian(byte[] array, int at, int count) {
    long word = 0;
    for (int i = 0; i < count; i++) {
      word |= (array[at + i] & 0xFFL) << (Byte.SIZE * i);
    }
    return word;
  }
}
