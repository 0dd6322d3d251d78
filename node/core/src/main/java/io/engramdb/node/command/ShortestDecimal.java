package io.engramdb.node.command;

import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/**
 * The decimal with the fewest digits that reads back as a double, and the nearest among those:
 * {@code digits × 10^scale}. The last digit is not zero.
 */
@NullMarked
record ShortestDecimal(long digits, int scale) {
  private static final int FRACTION_BITS = 52;
  private static final long LEADING_BIT = 1L << FRACTION_BITS;

  /** Twenty times the last one still fits in a long. */
  private static final long[] POWERS_OF_FIVE =
      LongStream.iterate(1, power -> 5 * power).limit(26).toArray();

  private static final double LOG10_OF_2 = Math.log10(2);

  ShortestDecimal {
    while (digits % 10 == 0) {
      digits /= 10;
      scale++;
    }
  }

  /** The value must be positive and finite. From about 1e-9 to 1e15, it needs no text. */
  static ShortestDecimal of(double value) {
    long significand = (Double.doubleToRawLongBits(value) & (LEADING_BIT - 1)) | LEADING_BIT;
    int binaryPlaces = FRACTION_BITS - Math.getExponent(value);
    int places = (int) (binaryPlaces * LOG10_OF_2) + 1;
    // The two neighbours of a power of two are not equally far from it.
    if (binaryPlaces <= 0 || places >= POWERS_OF_FIVE.length || significand == LEADING_BIT) {
      return parse(Double.toString(value));
    }
    return new ShortestDecimal(round(significand, binaryPlaces, places), -places);
  }

  /**
   * Rounds the exact product of the value and 10^places to an integer. At that scale, neighbouring
   * doubles are between 1 and 10 apart. So the nearest integer reads back, and at most one multiple
   * of ten does.
   */
  private static long round(long significand, int binaryPlaces, int places) {
    // The gap between doubles, the rest and the excess are fractions with this denominator.
    int shift = binaryPlaces - places;
    long one = 1L << shift;
    long gap = POWERS_OF_FIVE[places];
    long low = significand * gap;
    long whole = (Math.multiplyHigh(significand, gap) << (Long.SIZE - shift)) | (low >>> shift);
    long rest = low & (one - 1);
    long lastDigit = whole % 10;
    long excess = lastDigit * one + rest;
    if (2 * excess < gap) {
      return whole - lastDigit;
    }
    if (2 * (10 * one - excess) < gap) {
      return whole - lastDigit + 10;
    }
    // A tie goes to the even digit.
    return 2 * rest + (whole & 1) > one ? whole + 1 : whole;
  }

  private static ShortestDecimal parse(String text) {
    int exponentAt = text.indexOf('E');
    int end = exponentAt < 0 ? text.length() : exponentAt;
    int exponent = exponentAt < 0 ? 0 : Integer.parseInt(text, end + 1, text.length(), 10);
    int point = text.indexOf('.');
    long digits = 0;
    for (int i = 0; i < end; i++) {
      digits = i == point ? digits : 10 * digits + (text.charAt(i) - '0');
    }
    return new ShortestDecimal(digits, exponent - (end - point - 1));
  }
}
