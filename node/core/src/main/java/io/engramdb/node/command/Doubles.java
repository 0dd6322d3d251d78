package io.engramdb.node.command;

import java.util.Arrays;

/**
 * Doubles in ASCII, as replies and effects show them: the shortest decimal that reads back as the
 * same value.
 *
 * <p>The shape follows Redis 7.2: whole numbers up to 2^62 as integers, up to seven trailing zeros
 * or leading fraction zeros written out, everything else with an exponent ({@code 1e+20}); {@code
 * inf}, {@code -inf}, {@code nan}, {@code -0}.
 */
public final class Doubles {

  /** Longest text that {@link #write} makes, bytes. */
  public static final int MAX_CHARS = 32;

  /** Whole numbers from minus this to this are written as integers, with all their digits. */
  private static final double LARGEST_INTEGER = 0x1p62;

  /** Zeros that may stand behind the digits of a whole number before an exponent is used. */
  private static final int MAX_TRAILING_ZEROS = 7;

  /** Decimal places of a fraction from which on an exponent is used, if it is small too. */
  private static final int MAX_FRACTION_DIGITS = 7;

  /** Values of less than that many decimal orders around 1 never have an exponent. */
  private static final int PLAIN_ORDERS = 4;

  private static final int MILLION = 1_000_000;

  /** No two decimals of up to 15 digits read as the same double. */
  private static final double MAX_UNIQUE_DIGITS = 1e15;

  private Doubles() {}

  /** The text of a value as bytes. */
  public static byte[] bytes(double value) {
    byte[] buffer = new byte[MAX_CHARS];
    return Arrays.copyOf(buffer, write(value, buffer, 0));
  }

  /**
   * Writes a value; the buffer must have {@link #MAX_CHARS} bytes of room.
   *
   * @return the offset behind the last character
   */
  public static int write(double value, byte[] buffer, int offset) {
    if (Double.isNaN(value)) {
      return ascii("nan", buffer, offset);
    }
    if (Double.isInfinite(value)) {
      return ascii(value > 0 ? "inf" : "-inf", buffer, offset);
    }
    if (value == 0) {
      return ascii(1 / value < 0 ? "-0" : "0", buffer, offset);
    }
    if (Math.abs(value) <= LARGEST_INTEGER && value == (long) value) {
      return Numbers.write((long) value, buffer, offset);
    }
    int at = offset;
    if (value < 0) {
      buffer[at++] = '-';
    }
    double magnitude = Math.abs(value);
    double millionths = Math.rint(magnitude * MILLION);
    if (millionths < MAX_UNIQUE_DIGITS && millionths / MILLION == magnitude) {
      return fewPlaces((long) millionths, buffer, at);
    }
    return layOut(ShortestDecimal.of(magnitude), buffer, at);
  }

  /** Writes a fraction of up to six places, as most measurements are, without allocating. */
  private static int fewPlaces(long millionths, byte[] buffer, int offset) {
    int at = Numbers.write(millionths / MILLION, buffer, offset);
    buffer[at++] = '.';
    for (long rest = millionths % MILLION; rest > 0; rest = rest * 10 % MILLION) {
      buffer[at++] = (byte) ('0' + rest * 10 / MILLION);
    }
    return at;
  }

  private static int ascii(String text, byte[] buffer, int offset) {
    for (int i = 0; i < text.length(); i++) {
      buffer[offset + i] = (byte) text.charAt(i);
    }
    return offset + text.length();
  }

  private static int layOut(ShortestDecimal decimal, byte[] buffer, int offset) {
    long digits = decimal.digits();
    int scale = decimal.scale();
    int count = Numbers.lengthOf(digits);
    int order = scale + count - 1;
    if (scale >= 0 && order < count + MAX_TRAILING_ZEROS) {
      return zeros(scale, buffer, Numbers.write(digits, buffer, offset));
    }
    if (scale < 0 && (scale > -MAX_FRACTION_DIGITS || Math.abs(order) < PLAIN_ORDERS)) {
      int whole = count + scale;
      return whole > 0
          ? withPoint(digits, whole, buffer, offset)
          : Numbers.write(digits, buffer, zeros(-whole, buffer, ascii("0.", buffer, offset)));
    }
    int at =
        count > 1 ? withPoint(digits, 1, buffer, offset) : Numbers.write(digits, buffer, offset);
    buffer[at++] = 'e';
    buffer[at++] = (byte) (order < 0 ? '-' : '+');
    return Numbers.write(Math.abs(order), buffer, at);
  }

  /** Writes digits with a point after the first {@code whole} of them. */
  private static int withPoint(long digits, int whole, byte[] buffer, int offset) {
    int end = Numbers.write(digits, buffer, offset + 1);
    System.arraycopy(buffer, offset + 1, buffer, offset, whole);
    buffer[offset + whole] = '.';
    return end;
  }

  private static int zeros(int count, byte[] buffer, int offset) {
    Arrays.fill(buffer, offset, offset + count, (byte) '0');
    return offset + count;
  }
}
