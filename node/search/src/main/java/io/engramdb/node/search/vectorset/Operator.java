package io.engramdb.node.search.vectorset;

import io.engramdb.node.command.DecimalText;
import io.engramdb.node.engine.value.ByteRange;
import io.engramdb.node.search.vectorset.Attributes.StoredList;
import java.util.Arrays;
import java.util.List;

/**
 * An operator of a filter. A value is a {@link Double}, a {@link ByteRange} for a string, {@link
 * #NULL}, a {@link List} of values, or a {@link StoredList}.
 */
enum Operator {
  // A symbol precedes those that are its prefix.
  OR(0, "or", "||"),
  AND(1, "and", "&&"),
  EQUAL(2, "=="),
  UNEQUAL(2, "!="),
  AT_MOST(2, "<="),
  AT_LEAST(2, ">="),
  LESS(2, "<"),
  GREATER(2, ">"),
  IN(2, "in"),
  POWER(5, "**"),
  PLUS(3, "+"),
  MINUS(3, "-"),
  TIMES(4, "*"),
  DIVIDED(4, "/"),
  REMAINDER(4, "%"),
  NOT(6, "not", "!");

  static final Object NULL = new Object();
  static final Double TRUE = 1.0;
  static final Double FALSE = 0.0;

  /** The {@link Work} of one operator or comparison. */
  static final int STEP_WORK = 64;

  private final int precedence;
  private final String symbol;
  private final String otherSymbol;

  Operator(int precedence, String symbol) {
    this(precedence, symbol, symbol);
  }

  Operator(int precedence, String symbol, String otherSymbol) {
    this.precedence = precedence;
    this.symbol = symbol;
    this.otherSymbol = otherSymbol;
  }

  boolean isTakenFrom(TextCursor cursor) {
    return cursor.take(symbol) || cursor.take(otherSymbol);
  }

  /** Whether it takes the operand that stands between it and the next operator. */
  boolean bindsBefore(Operator next) {
    return precedence > next.precedence || (precedence == next.precedence && this != POWER);
  }

  /** {@link #NOT} uses only its right operand. */
  Double apply(Object left, Object right, Work work) {
    return switch (this) {
      case OR -> of(isTrue(left) || isTrue(right));
      case AND -> of(isTrue(left) && isTrue(right));
      case NOT -> of(!isTrue(right));
      case EQUAL -> of(areEqual(left, right, work));
      case UNEQUAL -> of(!areEqual(left, right, work));
      case IN -> of(contains(right, left, work));
      case AT_MOST -> of(number(left, work) <= number(right, work));
      case AT_LEAST -> of(number(left, work) >= number(right, work));
      case LESS -> of(number(left, work) < number(right, work));
      case GREATER -> of(number(left, work) > number(right, work));
      case PLUS -> number(left, work) + number(right, work);
      case MINUS -> number(left, work) - number(right, work);
      case TIMES -> number(left, work) * number(right, work);
      case DIVIDED -> number(left, work) / number(right, work);
      case REMAINDER -> number(left, work) % number(right, work);
      case POWER -> Math.pow(number(left, work), number(right, work));
    };
  }

  private static Double of(boolean condition) {
    return condition ? TRUE : FALSE;
  }

  static boolean isTrue(Object value) {
    return switch (value) {
      case Double number -> number != 0;
      case ByteRange string -> string.length() > 0;
      default -> !NULL.equals(value);
    };
  }

  /** Is 0 for everything but numbers and numeric strings. */
  private static double number(Object value, Work work) {
    if (value instanceof ByteRange string) {
      work.add((long) Attributes.BYTE_WORK * string.length());
      int from = string.offset();
      double parsed = DecimalText.parse(string.array(), from, from + string.length());
      return Double.isNaN(parsed) ? 0 : parsed;
    }
    return value instanceof Double number ? number : 0;
  }

  private static boolean areEqual(Object left, Object right, Work work) {
    work.add(STEP_WORK);
    if (left instanceof ByteRange a && right instanceof ByteRange b) {
      work.add(Math.min(a.length(), b.length()));
      return haveSameBytes(a, b);
    }
    if (NULL.equals(left) || NULL.equals(right)) {
      return left.equals(right);
    }
    return number(left, work) == number(right, work);
  }

  static boolean haveSameBytes(ByteRange a, ByteRange b) {
    return a.length() == b.length() && mismatch(a, 0, b) < 0;
  }

  /** How many bytes of the part match at a position of the whole; -1 if all do. */
  private static int mismatch(ByteRange whole, int position, ByteRange part) {
    int from = whole.offset() + position;
    int length = part.length();
    return Arrays.mismatch(
        whole.array(), from, from + length, part.array(), part.offset(), part.offset() + length);
  }

  private static boolean contains(Object whole, Object part, Work work) {
    return switch (whole) {
      case List<?> list -> list.stream().anyMatch(item -> areEqual(part, item, work));
      case StoredList list -> list.anyMatch(item -> areEqual(part, item, work), work);
      case ByteRange string when part instanceof ByteRange substring ->
          hasSubstring(string, substring, work);
      default -> false;
    };
  }

  private static boolean hasSubstring(ByteRange whole, ByteRange part, Work work) {
    for (int position = 0; position + part.length() <= whole.length(); position++) {
      int matched = mismatch(whole, position, part);
      if (matched < 0) {
        return true;
      }
      work.add((long) Attributes.BYTE_WORK + matched);
    }
    return false;
  }
}
