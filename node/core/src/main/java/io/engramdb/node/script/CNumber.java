package io.engramdb.node.script;

import static io.engramdb.node.script.LuaApi.byteAt;

import java.util.Locale;

/** Numbers as C's {@code strtod} reads them. */
final class CNumber {

  private static final double[] POWERS_OF_TEN = {
    1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16,
    1e17, 1e18
  };

  private CNumber() {}

  /** An exact power, for exponents from 0 to 18. */
  static double powerOfTen(int exponent) {
    return POWERS_OF_TEN[exponent];
  }

  /** Where the number at the start of a zero-terminated text ends; the start if there is none. */
  static long end(long start) {
    long bare = afterSign(start);
    if (startsWith(bare, "inf")) {
      return bare + (startsWith(bare, "infinity") ? 8 : 3);
    }
    if (startsWith(bare, "nan")) {
      return afterPayload(bare + 3);
    }
    if (startsWith(bare, "0x")) {
      long end = afterMantissa(bare + 2, 16);
      return end == bare + 2 ? bare + 1 : afterExponent(end, "p");
    }
    long end = afterMantissa(bare, 10);
    return end == bare ? start : afterExponent(end, "e");
  }

  /** Whether a zero-terminated text starts with a lower-case word, in any case. */
  static boolean startsWith(long start, String word) {
    for (int i = 0; i < word.length(); i++) {
      int next = byteAt(start + i);
      if ((next >= 'A' && next <= 'Z' ? next | 0x20 : next) != word.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  private static long afterSign(long at) {
    return byteAt(at) == '+' || byteAt(at) == '-' ? at + 1 : at;
  }

  private static long afterDigits(long start, int radix) {
    long at = start;
    while (Character.digit(byteAt(at), radix) >= 0) {
      at++;
    }
    return at;
  }

  /** Skips at least one digit with an optional point, or nothing. */
  private static long afterMantissa(long start, int radix) {
    long point = afterDigits(start, radix);
    if (byteAt(point) != '.') {
      return point;
    }
    long end = afterDigits(point + 1, radix);
    return end == start + 1 ? start : end;
  }

  private static long afterExponent(long start, String letter) {
    if (!startsWith(start, letter)) {
      return start;
    }
    long digits = afterSign(start + 1);
    long end = afterDigits(digits, 10);
    return end == digits ? start : end;
  }

  /** Skips the parentheses of {@code nan(payload)}, if they are complete. */
  private static long afterPayload(long start) {
    if (byteAt(start) != '(') {
      return start;
    }
    long at = afterDigits(start + 1, Character.MAX_RADIX);
    while (byteAt(at) == '_') {
      at = afterDigits(at + 1, Character.MAX_RADIX);
    }
    return byteAt(at) == ')' ? at + 1 : start;
  }

  /** The value of a text that is a number as a whole. */
  static double parse(String text) {
    boolean negative = text.startsWith("-");
    String bare = negative || text.startsWith("+") ? text.substring(1) : text;
    String lower = bare.toLowerCase(Locale.ROOT);
    double value;
    if (lower.startsWith("inf")) {
      value = Double.POSITIVE_INFINITY;
    } else if (lower.startsWith("nan")) {
      value = Double.NaN;
    } else if (lower.startsWith("0x")) {
      value = Double.parseDouble(lower.contains("p") ? lower : lower + "p0");
    } else {
      value = Double.parseDouble(lower);
    }
    return negative ? -value : value;
  }
}
