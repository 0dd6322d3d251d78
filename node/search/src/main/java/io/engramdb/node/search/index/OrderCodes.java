package io.engramdb.node.search.index;

/** Maps values to longs whose signed order is the order of the values. */
final class OrderCodes {

  private OrderCodes() {}

  /** Both zeros have one code. No number has the least or the greatest long as its code. */
  static long ofDouble(double value) {
    return flipNegative(Double.doubleToLongBits(value + 0.0));
  }

  static double toDouble(long code) {
    return Double.longBitsToDouble(flipNegative(code));
  }

  /** Codes the first eight bytes, so strings with equal codes still need a comparison. */
  static long ofBytes(byte[] array, int from, int to) {
    long code = 0;
    for (int at = from; at < from + Long.BYTES; at++) {
      code = (code << Byte.SIZE) | (at < to ? array[at] & 0xFF : 0);
    }
    return code ^ Long.MIN_VALUE;
  }

  private static long flipNegative(long bits) {
    return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
  }
}
