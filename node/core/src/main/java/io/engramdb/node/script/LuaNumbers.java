package io.engramdb.node.script;

import io.engramdb.node.command.Numbers;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/** Numbers as C's {@code printf} writes them with {@code %.NNg}; Lua's own texts are such. */
final class LuaNumbers {

  /** Below this, {@code %g} uses an exponent. */
  private static final double MIN_PLAIN = 1e-4;

  /** Far more than the rounding error of a product below 10^14. */
  private static final double TIE_MARGIN = 0.05;

  private LuaNumbers() {}

  /** A cast to a 64-bit unsigned integer, as x86-64 does it also for numbers out of range. */
  static long unsigned(double value) {
    return value >= 0x1p63
        ? LuaReplies.truncated(value - 0x1p63) ^ Long.MIN_VALUE
        : LuaReplies.truncated(value);
  }

  /** Writes what {@link #general} returns, for 1 to 14 digits. */
  static void writeGeneral(double value, int digits, ByteSink out) {
    double limit = CNumber.powerOfTen(digits);
    double size = Math.abs(value);
    if (size < limit && Double.compare(value, (double) (long) value) == 0) {
      out.writeDecimal((long) value);
      return;
    }
    if (size >= MIN_PLAIN && size < limit) {
      int decimals = 0;
      while (size * CNumber.powerOfTen(decimals + 1) < limit) {
        decimals++;
      }
      double scaled = size * CNumber.powerOfTen(decimals);
      double rounded = Math.rint(scaled);
      if (Math.abs(scaled - rounded) < 0.5 - TIE_MARGIN && rounded < limit) {
        writeFixed(value < 0, (long) rounded, decimals, out);
        return;
      }
    }
    out.write(general(value, digits));
  }

  /** Writes {@code scaled / 10^decimals} without trailing zeros. */
  private static void writeFixed(boolean negative, long scaled, int decimals, ByteSink out) {
    if (negative) {
      out.write('-');
    }
    long unit = (long) CNumber.powerOfTen(decimals);
    out.writeDecimal(scaled / unit);
    long fraction = scaled % unit;
    if (fraction != 0) {
      out.write('.');
      for (int i = Numbers.lengthOf(fraction); i < decimals; i++) {
        out.write('0');
      }
      while (fraction % 10 == 0) {
        fraction /= 10;
      }
      out.writeDecimal(fraction);
    }
  }

  /** A number with that many significant digits at most, without trailing zeros. */
  static String general(double value, int digits) {
    if (Double.isNaN(value)) {
      return Double.doubleToRawLongBits(value) < 0 ? "-nan" : "nan";
    }
    if (Double.isInfinite(value)) {
      return value > 0 ? "inf" : "-inf";
    }
    if (value == 0) {
      return 1 / value < 0 ? "-0" : "0";
    }
    int precision = Math.max(1, digits);
    BigDecimal rounded =
        new BigDecimal(value).round(new MathContext(precision, RoundingMode.HALF_EVEN));
    int exponent = rounded.precision() - rounded.scale() - 1;
    BigDecimal stripped = rounded.stripTrailingZeros();
    if (exponent >= -4 && exponent < precision) {
      return stripped.toPlainString();
    }
    String plain = stripped.unscaledValue().abs().toString();
    StringBuilder text = new StringBuilder();
    text.append(value < 0 ? "-" : "").append(plain.charAt(0));
    if (plain.length() > 1) {
      text.append('.').append(plain, 1, plain.length());
    }
    int size = Math.abs(exponent);
    text.append('e').append(exponent < 0 ? '-' : '+').append(size < 10 ? "0" : "").append(size);
    return text.toString();
  }
}
