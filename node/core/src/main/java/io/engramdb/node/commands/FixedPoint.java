package io.engramdb.node.commands;

import io.engramdb.node.command.Numbers;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Prints a double with a fixed number of decimal places, exactly as C's {@code %.Nf} does. */
final class FixedPoint {
  /** From this exponent on, the 63 bits behind the point hold every bit of a fraction. */
  private static final int MIN_EXACT_EXPONENT = -11;

  /** A value that would need more rounds to zero at any number of places. */
  private static final int MAX_SHIFT = 60;

  private static final double MAX_FAST = 0x1p53;

  private FixedPoint() {}

  /** Rounds a finite value half to even, to 1 to 18 places. A zero has no sign. */
  static byte[] of(double value, int places) {
    double magnitude = Math.abs(value);
    if (magnitude >= MAX_FAST) {
      return new BigDecimal(value)
          .setScale(places, RoundingMode.HALF_EVEN)
          .toPlainString()
          .getBytes(StandardCharsets.US_ASCII);
    }
    long whole = (long) magnitude;
    // A small value is doubled that many times, and the product halved as often.
    int shift = Math.clamp(MIN_EXACT_EXPONENT - (long) Math.getExponent(magnitude), 0, MAX_SHIFT);
    long fractionBits = (long) Math.scalb(magnitude - (double) whole, Long.SIZE - 1 + shift) << 1;
    long scale = Math.powExact(10L, places);
    long fraction = Math.unsignedMultiplyHigh(fractionBits, scale);
    long rest = fractionBits * scale;
    if (shift > 0) {
      rest = (fraction << (Long.SIZE - shift)) | (rest == 0 ? 0 : 1);
      fraction >>>= shift;
    }
    int comparedToHalf = Long.compareUnsigned(rest, Long.MIN_VALUE);
    if (comparedToHalf > 0 || (comparedToHalf == 0 && (fraction & 1) == 1)) {
      fraction++;
    }
    whole += fraction == scale ? 1 : 0;
    fraction = fraction == scale ? 0 : fraction;

    int sign = value < 0 && (whole | fraction) != 0 ? 1 : 0;
    byte[] text = new byte[sign + Numbers.lengthOf(whole) + 1 + places];
    text[0] = '-';
    int point = Numbers.write(whole, text, sign);
    // The leading 1 keeps the fraction's leading zeros, and the point then replaces it.
    Numbers.write(scale + fraction, text, point);
    text[point] = '.';
    return text;
  }

  /** As {@link #of}, also for values that are not finite. */
  static String text(double value, int places) {
    return Double.isFinite(value)
        ? new String(of(value, places), StandardCharsets.US_ASCII)
        : Double.toString(value);
  }

  /** As {@link #of}, without trailing zeros and without a trailing point. */
  static byte[] trimmed(double value, int places) {
    byte[] text = of(value, places);
    int end = text.length;
    while (text[end - 1] == '0') {
      end--;
    }
    end -= text[end - 1] == '.' ? 1 : 0;
    return end == text.length ? text : Arrays.copyOf(text, end);
  }
}
