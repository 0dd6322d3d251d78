package io.engramdb.node.search.model;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.DecimalText;
import io.engramdb.node.command.Doubles;
import io.engramdb.node.command.Numbers;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/** The decimal numbers of search requests and replies. */
public final class Decimals {
  private static final int DIGITS = 12;
  private static final MathContext ROUNDING = new MathContext(DIGITS, RoundingMode.HALF_EVEN);

  /** Smaller numbers are written with an exponent. */
  private static final int MIN_PLAIN_EXPONENT = -4;

  private static final int LONGEST_INFINITY = "+infinity".length();

  /** The powers of ten that a double holds exactly. */
  private static final double[] POWERS = {
    1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16,
    1e17, 1e18, 1e19, 1e20, 1e21, 1e22
  };

  private Decimals() {}

  /** Reads a decimal number, {@code inf} or {@code infinity}. Returns NaN for anything else. */
  public static double parse(Bytes text) {
    return parse(text.array(), 0, text.length());
  }

  public static double parse(byte[] text, int from, int to) {
    double number = DecimalText.parse(text, from, to);
    if (!Double.isNaN(number) || to - from > LONGEST_INFINITY) {
      return number;
    }
    String word = new String(text, from, to - from, StandardCharsets.ISO_8859_1);
    return switch (word.toLowerCase(Locale.ROOT)) {
      case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
      case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
      default -> Double.NaN;
    };
  }

  /** Writes twelve significant digits, as C's {@code %.12g} does. */
  public static byte[] format(double value) {
    double magnitude = Math.abs(value);
    if (!Double.isFinite(value) || (magnitude < POWERS[DIGITS] && value == Math.rint(value))) {
      return Doubles.bytes(value);
    }
    if (magnitude < POWERS[DIGITS]) {
      for (int scale = 0; scale < POWERS.length; scale++) {
        if (magnitude * POWERS[scale] >= POWERS[DIGITS - 1]) {
          return layOut(value < 0, roundedProduct(magnitude, POWERS[scale]), scale);
        }
      }
    }
    BigDecimal rounded = new BigDecimal(magnitude).round(ROUNDING);
    return layOut(value < 0, rounded.unscaledValue().longValue(), rounded.scale());
  }

  /** Rounds the exact product half to even. Its rounding error matters only at an apparent tie. */
  private static long roundedProduct(double a, double b) {
    double product = a * b;
    double floor = Math.floor(product);
    double error = product - floor == 0.5 ? Math.fma(a, b, -product) : 0;
    return (long) (error == 0 ? Math.rint(product) : error > 0 ? floor + 1 : floor);
  }

  /** Writes {@code unscaled / 10^scale}. */
  private static byte[] layOut(boolean negative, long unscaled, int scale) {
    byte[] digits = Numbers.bytes(unscaled);
    int exponent = digits.length - 1 - scale;
    int count = digits.length;
    while (digits[count - 1] == '0') {
      count--;
    }
    boolean plain = exponent >= MIN_PLAIN_EXPONENT && exponent < DIGITS;
    int wholeDigits = plain ? exponent + 1 : 1;
    byte[] text = new byte[Doubles.MAX_CHARS];
    int at = 0;
    if (negative) {
      text[at++] = '-';
    }
    for (int i = Math.min(0, wholeDigits - 1); i < Math.max(count, wholeDigits); i++) {
      if (i == wholeDigits) {
        text[at++] = '.';
      }
      text[at++] = i >= 0 && i < count ? digits[i] : (byte) '0';
    }
    if (!plain) {
      text[at++] = 'e';
      text[at++] = (byte) (exponent < 0 ? '-' : '+');
      if (Math.abs(exponent) < 10) {
        text[at++] = '0';
      }
      at = Numbers.write(Math.abs(exponent), text, at);
    }
    return Arrays.copyOf(text, at);
  }
}
