package io.engramdb.node.command;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * Parses decimal numbers to the nearest double. Numbers of up to 18 significant digits with a small
 * exponent, such as the elements of an embedding, need no allocation.
 */
@NullMarked
public final class DecimalText {
  private static final long MAX_BEFORE_DIGIT = 100_000_000_000_000_000L;
  private static final long MAX_EXACT_LONG = 1L << 53;

  /** Exponents saturate here, so that their sum with any count of digits fits a long. */
  private static final long FAR_EXPONENT = 1L << 40;

  /** Far more than the relative error of the correction in {@link #quotient}. */
  private static final double MARGIN = 0x1p-40;

  /** The powers of ten that are exact doubles. */
  private static final double[] POWERS = {
    1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16,
    1e17, 1e18, 1e19, 1e20, 1e21, 1e22
  };

  private DecimalText() {}

  /**
   * Parses an optional sign, digits with an optional point, and an optional exponent.
   *
   * @return NaN if the range holds anything else; an infinity if the number is too large
   */
  public static double parse(byte[] text, int from, int to) {
    boolean negative = from < to && text[from] == '-';
    int start = negative || (from < to && text[from] == '+') ? from + 1 : from;
    int at = start;
    int point = -1;
    long digits = 0;
    boolean truncated = false;
    for (; at < to; at++) {
      int digit = text[at] - '0';
      if (digit >= 0 && digit <= 9) {
        truncated |= digits >= MAX_BEFORE_DIGIT;
        digits = digits * 10 + digit;
      } else if (text[at] == '.' && point < 0) {
        point = at;
      } else {
        break;
      }
    }
    long exponent = at == to ? 0 : exponent(text, at, to);
    if (at - start == (point < 0 ? 0 : 1) || exponent == Long.MIN_VALUE) {
      return Double.NaN;
    }
    exponent -= point < 0 ? 0 : at - point - 1;
    double magnitude = truncated ? Double.NaN : scaled(digits, exponent);
    if (Double.isNaN(magnitude)) {
      return Double.parseDouble(new String(text, from, to - from, StandardCharsets.ISO_8859_1));
    }
    return negative ? -magnitude : magnitude;
  }

  /** Returns {@link Long#MIN_VALUE} if the range is no exponent. */
  private static long exponent(byte[] text, int from, int to) {
    if ((text[from] != 'e' && text[from] != 'E') || from + 1 == to) {
      return Long.MIN_VALUE;
    }
    boolean negative = text[from + 1] == '-';
    int start = negative || text[from + 1] == '+' ? from + 2 : from + 1;
    long exponent = 0;
    for (int at = start; at < to; at++) {
      if (text[at] < '0' || text[at] > '9') {
        return Long.MIN_VALUE;
      }
      exponent = Math.min(FAR_EXPONENT, exponent * 10 + (text[at] - '0'));
    }
    if (start == to) {
      return Long.MIN_VALUE;
    }
    return negative ? -exponent : exponent;
  }

  /** Returns digits · 10^exponent, or NaN if that needs more precision. */
  private static double scaled(long digits, long exponent) {
    if (Math.abs(exponent) >= POWERS.length) {
      return Double.NaN;
    }
    double power = POWERS[(int) Math.abs(exponent)];
    if (digits <= MAX_EXACT_LONG) {
      // Both operands are exact, so there is only one rounding.
      return exponent < 0 ? (double) digits / power : (double) digits * power;
    }
    return exponent <= 0 ? quotient(digits, power) : Double.NaN;
  }

  /** Corrects a rounded quotient by its remainder. Returns NaN if the result is nearly a tie. */
  private static double quotient(long dividend, double divisor) {
    double rounded = (double) dividend;
    double estimate = rounded / divisor;
    double remainder = Math.fma(-estimate, divisor, rounded) + (double) (dividend - (long) rounded);
    double correction = remainder / divisor;
    double result = estimate + correction * (1 + MARGIN);
    return result == estimate + correction * (1 - MARGIN) ? result : Double.NaN;
  }
}
