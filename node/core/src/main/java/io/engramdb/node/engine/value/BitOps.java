package io.engramdb.node.engine.value;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/**
 * Operations on the bits of byte arrays; bit 0 is the highest of the first byte. Eight bytes at a
 * time where it matters.
 */
public final class BitOps {

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private BitOps() {}

  /** How strings of bits are combined. The first one is X, the others are Y. */
  public enum Operation {
    AND,
    OR,
    XOR,
    /** Of one string only. */
    NOT,
    /** What is in X and in no Y. */
    DIFF,
    /** What is in some Y and not in X. */
    DIFF1,
    /** What is in X and in some Y. */
    ANDOR,
    /** What is in exactly one of all. */
    ONE
  }

  /**
   * Combines strings, which end in zeros where they are shorter than the result.
   *
   * @param result only zeros so far
   * @param length bytes of the result, at least those of the longest source
   */
  public static void combine(
      Operation operation, byte[] result, int length, List<ByteRange> sources) {
    ByteRange first = sources.getFirst();
    List<ByteRange> others = sources.subList(1, sources.size());
    switch (operation) {
      case AND -> {
        or(result, first);
        others.forEach(other -> and(result, length, other));
      }
      case OR -> sources.forEach(source -> or(result, source));
      case XOR -> sources.forEach(source -> xor(result, source));
      case NOT -> {
        or(result, first);
        invert(result, length);
      }
      case DIFF -> {
        or(result, first);
        others.forEach(other -> andNot(result, other));
      }
      case DIFF1 -> {
        others.forEach(other -> or(result, other));
        andNot(result, first);
      }
      case ANDOR -> {
        others.forEach(other -> or(result, other));
        and(result, length, first);
      }
      case ONE -> one(result, length, sources);
    }
  }

  private static void and(byte[] result, int length, ByteRange source) {
    byte[] bytes = source.array();
    int size = source.length();
    for (int i = 0; i < size; i++) {
      result[i] &= bytes[i];
    }
    Arrays.fill(result, size, length, (byte) 0);
  }

  private static void andNot(byte[] result, ByteRange source) {
    byte[] bytes = source.array();
    int size = source.length();
    for (int i = 0; i < size; i++) {
      result[i] &= (byte) ~bytes[i];
    }
  }

  private static void or(byte[] result, ByteRange source) {
    byte[] bytes = source.array();
    int size = source.length();
    for (int i = 0; i < size; i++) {
      result[i] |= bytes[i];
    }
  }

  private static void xor(byte[] result, ByteRange source) {
    byte[] bytes = source.array();
    int size = source.length();
    for (int i = 0; i < size; i++) {
      result[i] ^= bytes[i];
    }
  }

  private static void invert(byte[] result, int length) {
    for (int i = 0; i < length; i++) {
      result[i] = (byte) ~result[i];
    }
  }

  private static void one(byte[] result, int length, List<ByteRange> sources) {
    byte[] several = new byte[length];
    for (ByteRange source : sources) {
      byte[] bytes = source.array();
      int size = source.length();
      for (int i = 0; i < size; i++) {
        several[i] |= (byte) (result[i] & bytes[i]);
        result[i] |= bytes[i];
      }
    }
    andNot(result, ByteRange.of(several));
  }

  /** Ones from one bit to another, both included. */
  public static long count(byte[] bytes, long firstBit, long lastBit) {
    int from = (int) (firstBit >> 3);
    int to = (int) (lastBit >> 3);
    long ones = 0;
    int at = from;
    for (; at + Long.BYTES <= to + 1; at += Long.BYTES) {
      ones += Long.bitCount((long) LONGS.get(bytes, at));
    }
    for (; at <= to; at++) {
      ones += Integer.bitCount(bytes[at] & 0xFF);
    }
    int before = bytes[from] & 0xFF & ~(0xFF >> (firstBit & 7));
    int behind = bytes[to] & (1 << 7 - (lastBit & 7)) - 1;
    return ones - Integer.bitCount(before) - Integer.bitCount(behind);
  }

  /** The first bit of that kind from one bit to another, both included; -1 if there is none. */
  public static long find(byte[] bytes, boolean one, long firstBit, long lastBit) {
    long bit = firstBit;
    while (bit <= lastBit && (bit & 7) != 0) {
      if (isOne(bytes, bit) == one) {
        return bit;
      }
      bit++;
    }
    int skipped = one ? 0 : 0xFF;
    int to = (int) (lastBit >> 3);
    int at = (int) (bit >> 3);
    long skippedLong = one ? 0 : -1;
    while (at + Long.BYTES <= to && (long) LONGS.get(bytes, at) == skippedLong) {
      at += Long.BYTES;
    }
    while (at < to && (bytes[at] & 0xFF) == skipped) {
      at++;
    }
    for (bit = Math.max(bit, (long) at << 3); bit <= lastBit; bit++) {
      if (isOne(bytes, bit) == one) {
        return bit;
      }
    }
    return -1;
  }

  private static boolean isOne(byte[] bytes, long bit) {
    return (bytes[(int) (bit >> 3)] >> 7 - (int) (bit & 7) & 1) != 0;
  }

  /** The unsigned number of that many bits; what lies behind {@code length} bytes is zero. */
  public static long get(byte[] bytes, int length, long firstBit, int bits) {
    long value = 0;
    for (long bit = firstBit; bit < firstBit + bits; bit++) {
      boolean one = bit >> 3 < length && isOne(bytes, bit);
      value = value << 1 | (one ? 1 : 0);
    }
    return value;
  }

  /** Writes the low bits of a number. */
  public static void put(byte[] bytes, long firstBit, int bits, long value) {
    for (int i = 0; i < bits; i++) {
      long bit = firstBit + i;
      int at = (int) (bit >> 3);
      int mask = 1 << 7 - (int) (bit & 7);
      boolean one = (value >> bits - 1 - i & 1) != 0;
      bytes[at] = (byte) (one ? bytes[at] | mask : bytes[at] & ~mask);
    }
  }
}
