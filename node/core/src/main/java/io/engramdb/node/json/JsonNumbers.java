package io.engramdb.node.json;

import io.engramdb.node.command.DecimalText;
import io.engramdb.node.command.Numbers;
import java.math.BigDecimal;
import java.util.Arrays;

/** Reads, compares and writes the text of numbers. */
final class JsonNumbers {
  private static final JsonText MIN_INTEGER = JsonText.of(Long.toString(Long.MIN_VALUE));
  private static final JsonText MAX_LONG = JsonText.of(Long.toString(Long.MAX_VALUE));
  private static final JsonText MAX_INTEGER = JsonText.of(Long.toUnsignedString(-1));

  /** Doubles from 1e-5 to below 1e16 are written without an exponent. */
  private static final int MIN_PLAIN_EXPONENT = -5;

  private static final int MAX_PLAIN_EXPONENT = 15;

  private static final int EXACT_DIGITS = 15;
  private static final int LONGEST_PLAIN_DOUBLE = 24;

  private JsonNumbers() {}

  static boolean isInteger(JsonText number) {
    return isWholeUpTo(number, MAX_INTEGER);
  }

  static boolean isLong(JsonText number) {
    return isWholeUpTo(number, MAX_LONG);
  }

  private static boolean isWholeUpTo(JsonText number, JsonText max) {
    JsonText bound = number.head() == '-' ? MIN_INTEGER : max;
    return compareDigits(number, bound) <= 0 && isWhole(number);
  }

  private static boolean isWhole(JsonText number) {
    for (int at = number.from + 1; at < number.to; at++) {
      if (number.bytes[at] < '0' || number.bytes[at] > '9') {
        return false;
      }
    }
    return true;
  }

  /** Orders the magnitudes of whole numbers that have the same sign. */
  private static int compareDigits(JsonText left, JsonText right) {
    return left.length() != right.length()
        ? left.length() - right.length()
        : Arrays.compare(left.bytes, left.from, left.to, right.bytes, right.from, right.to);
  }

  /** Requires {@link #isLong}. */
  static long toLong(JsonText number) {
    boolean negative = number.head() == '-';
    long value = 0;
    for (int at = number.from + (negative ? 1 : 0); at < number.to; at++) {
      value = value * 10 + (number.bytes[at] - '0');
    }
    return negative ? -value : value;
  }

  static double toDouble(JsonText number) {
    return DecimalText.parse(number.bytes, number.from, number.to);
  }

  /** The work of {@link #toDouble}, which needs big integers for many digits or an exponent. */
  static long conversionSteps(JsonText number) {
    int length = number.length();
    boolean slow = length > LONGEST_PLAIN_DOUBLE;
    // An exponent of more than one digit.
    for (int at = number.from; at < number.to - 2 && !slow; at++) {
      slow = (number.bytes[at] | 0x20) == 'e' && number.bytes[at + 1] != '-';
      slow |= (number.bytes[at] | 0x20) == 'e' && at < number.to - 3;
    }
    return slow ? 150 + 2L * length : length > EXACT_DIGITS ? 28 : 2 + length / 2;
  }

  /** Compares whole numbers exactly, and others as doubles. */
  static int compare(JsonText left, JsonText right, Budget budget) {
    if (Math.max(left.length(), right.length()) <= EXACT_DIGITS
        && isWhole(left)
        && isWhole(right)) {
      budget.step((left.length() + right.length()) / 4);
      return Long.compare(toLong(left), toLong(right));
    }
    budget.step(conversionSteps(left) + conversionSteps(right));
    double first = toDouble(left);
    double second = toDouble(right);
    if (first != second) {
      return first < second ? -1 : 1;
    }
    if (first == 0 || !isWhole(left) || !isWhole(right)) {
      return 0;
    }
    return first < 0 ? compareDigits(right, left) : compareDigits(left, right);
  }

  /**
   * Adds or multiplies: exactly if both operands are signed 64-bit integers, otherwise as doubles.
   *
   * @throws CommandError OVERFLOW
   */
  static JsonText calculate(JsonText left, JsonText right, boolean multiply) {
    if (isLong(left) && isLong(right)) {
      long first = toLong(left);
      long second = toLong(right);
      try {
        return of(multiply ? Math.multiplyExact(first, second) : Math.addExact(first, second));
      } catch (ArithmeticException overflow) {
        throw JsonErrors.OVERFLOW;
      }
    }
    double result = multiply ? toDouble(left) * toDouble(right) : toDouble(left) + toDouble(right);
    if (Double.isInfinite(result)) {
      throw JsonErrors.OVERFLOW;
    }
    return of(result);
  }

  static JsonText of(long value) {
    return new JsonText(Numbers.bytes(value));
  }

  /** The shortest text of a finite double, always with a fraction or an exponent. */
  static JsonText of(double value) {
    String shortest = Double.toString(value);
    int mark = shortest.indexOf('E');
    if (mark < 0) {
      return JsonText.of(shortest);
    }
    int exponent = Integer.parseInt(shortest.substring(mark + 1));
    if (exponent < MIN_PLAIN_EXPONENT || exponent > MAX_PLAIN_EXPONENT) {
      return JsonText.of(shortest.replace(".0E", "E").replace('E', 'e'));
    }
    String plain = new BigDecimal(shortest).stripTrailingZeros().toPlainString();
    return JsonText.of(plain.indexOf('.') < 0 ? plain + ".0" : plain);
  }
}
