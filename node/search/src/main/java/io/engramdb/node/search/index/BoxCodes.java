package io.engramdb.node.search.index;

import io.engramdb.node.search.model.Meter;

/**
 * Orders boxes by a class of size, and within it along a Z-curve of their lower corners. The boxes
 * that touch a given one are then in a few ranges of codes. Coordinates need no bounds, because the
 * curve runs over the leading bits of their floats.
 */
final class BoxCodes {
  private static final int BITS = 29;
  private static final int LARGEST_CLASS = 31;

  /** The class c holds sizes below 2^(2c - 26), except that class 0 holds points. */
  private static final int EXPONENT_OFFSET = 26;

  /** A cell with no more entries is not divided. */
  private static final int FEW_ENTRIES = 16;

  private final OrderedEntries order;
  private final IdCollector found;
  private final Meter meter;
  private long minX;
  private long minY;
  private long maxX;
  private long maxY;

  private BoxCodes(OrderedEntries order, IdCollector found, Meter meter) {
    this.order = order;
    this.found = found;
    this.meter = meter;
  }

  static long code(Box box) {
    double size = Math.max(box.maxX() - box.minX(), box.maxY() - box.minY());
    long sizeClass =
        size == 0
            ? 0
            : Math.clamp((Math.getExponent(size) + EXPONENT_OFFSET) / 2 + 1, 1, LARGEST_CLASS);
    return (sizeClass << (2 * BITS)) | interleave(cell(box.minX()), cell(box.minY()));
  }

  /** Collects the ids of all boxes that touch one, and of some that are near it. */
  static void collectNear(Box box, OrderedEntries order, IdCollector found, Meter meter) {
    BoxCodes search = new BoxCodes(order, found, meter);
    search.maxX = cell(box.maxX());
    search.maxY = cell(box.maxY());
    for (int sizeClass = 0; sizeClass <= LARGEST_CLASS; sizeClass++) {
      double reach = reach(sizeClass);
      search.minX = cell(Math.nextDown(box.minX() - reach));
      search.minY = cell(Math.nextDown(box.minY() - reach));
      search.visit((long) sizeClass << (2 * BITS), 0, 0, BITS);
    }
  }

  private static double reach(int sizeClass) {
    if (sizeClass == LARGEST_CLASS) {
      return Double.POSITIVE_INFINITY;
    }
    return sizeClass == 0 ? 0 : Math.scalb(1.0, 2 * sizeClass - EXPONENT_OFFSET);
  }

  /** Visits the square of 2^bits cells whose lower corner is given. */
  private void visit(long base, long x, long y, int bits) {
    long last = (1L << bits) - 1;
    if (x > maxX || y > maxY || x + last < minX || y + last < minY) {
      return;
    }
    meter.step(8);
    long first = base | interleave(x, y);
    long end = first | ((1L << (2 * bits)) - 1);
    boolean inside = x >= minX && y >= minY && x + last <= maxX && y + last <= maxY;
    if (inside || order.estimate(first, end) <= FEW_ENTRIES) {
      order.collect(first, end, found);
      return;
    }
    long half = 1L << (bits - 1);
    for (int quarter = 0; quarter < 4; quarter++) {
      visit(base, x + (quarter >> 1) * half, y + (quarter & 1) * half, bits - 1);
    }
  }

  /** Never decreases with the coordinate. */
  private static long cell(double coordinate) {
    int bits = Float.floatToIntBits((float) coordinate + 0f);
    return Integer.toUnsignedLong(bits < 0 ? ~bits : bits | Integer.MIN_VALUE)
        >>> (Integer.SIZE - BITS);
  }

  private static long interleave(long x, long y) {
    return Long.expand(x, 0xaaaaaaaaaaaaaaaaL) | Long.expand(y, 0x5555555555555555L);
  }
}
