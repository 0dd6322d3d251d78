package io.engramdb.node.json;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;

/** The numbers that valkey-json computes and that RedisJSON rounds. */
final class SourceNumbers {
  private static final MathContext DIGITS = new MathContext(17, RoundingMode.HALF_EVEN);
  private static final int MIN_PLAIN_EXPONENT = -4;

  /** Whole numbers of smaller magnitude are exact as doubles. */
  static final double EXACT_BELOW = 0x1p53;

  private SourceNumbers() {}

  static boolean haveExactSum(JsonText left, JsonText right) {
    if (!JsonNumbers.isLong(left) || !JsonNumbers.isLong(right)) {
      return false;
    }
    long first = JsonNumbers.toLong(left);
    long second = JsonNumbers.toLong(right);
    return second < 0 ? first >= Long.MIN_VALUE - second : first <= Long.MAX_VALUE - second;
  }

  /** The text of a finite double in valkey-json, which is that of C's {@code %.17g}. */
  static JsonText valkeyText(double value) {
    if (Math.abs(value) < EXACT_BELOW && value == Math.rint(value)) {
      return JsonNumbers.of((long) value);
    }
    BigDecimal rounded = new BigDecimal(value).round(DIGITS).stripTrailingZeros();
    int exponent = rounded.precision() - rounded.scale() - 1;
    if (exponent >= MIN_PLAIN_EXPONENT && exponent < DIGITS.getPrecision()) {
      return JsonText.of(rounded.toPlainString());
    }
    String digits = rounded.scaleByPowerOfTen(-exponent).toPlainString();
    return JsonText.of(String.format(Locale.ROOT, "%se%+03d", digits, exponent));
  }

  /** Whether the option FPHA with that type changes no number in any array of the container. */
  static boolean survive(Json container, String type, Budget budget) {
    for (Children children = new Children(container, budget); children.next(); ) {
      Json child = children.value();
      if (child.isContainer() && !survive(child, type, budget)) {
        return false;
      }
      if (child.isNumber() && container.isArray()) {
        budget.step(JsonNumbers.conversionSteps((JsonText) child));
        if (!survives(child.doubleValue(), type)) {
          return false;
        }
      }
    }
    return true;
  }

  private static boolean survives(double value, String type) {
    float single = (float) value;
    return switch (type) {
      case "BF16" -> single == value && (short) Float.floatToRawIntBits(single) == 0;
      case "FP16" -> Float.float16ToFloat(Float.floatToFloat16(single)) == value;
      // RedisJSON prints a float with the fewest digits, so 0.1 reads back unchanged.
      case "FP32" -> single == value || Double.parseDouble(Float.toString(single)) == value;
      default -> true;
    };
  }
}
