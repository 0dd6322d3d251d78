package io.engramdb.node.search.expression;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Value;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The binary operators. A higher level binds tighter, and all associate to the left. */
enum Operator {
  // The parser takes the first symbol that matches, so "<=" precedes "<".
  OR("||", 0),
  AND("&&", 1),
  EQUAL("==", 2),
  NOT_EQUAL("!=", 2),
  AT_MOST("<=", 2),
  AT_LEAST(">=", 2),
  LESS("<", 2),
  GREATER(">", 2),
  PLUS("+", 3),
  MINUS("-", 3),
  TIMES("*", 4),
  DIVIDE("/", 4),
  MODULO("%", 4),
  POWER("^", 5);

  static final int COMPARISON_LEVEL = 2;
  static final int LEVELS = 6;
  private static final int MAX_QUOTED_BYTES = 64;

  final String symbol;
  final int level;

  Operator(String symbol, int level) {
    this.symbol = symbol;
    this.level = level;
  }

  /** Whether the right operand has no influence, so that it is not evaluated. */
  boolean isDecidedBy(@Nullable Value left) {
    return this == OR ? Values.isTrue(left) : this == AND && !Values.isTrue(left);
  }

  @Nullable Value apply(@Nullable Value left, @Nullable Value right) {
    return switch (this) {
      case OR -> Values.of(Values.isTrue(left) || Values.isTrue(right));
      case AND -> Values.of(Values.isTrue(left) && Values.isTrue(right));
      default -> level == COMPARISON_LEVEL ? compare(left, right) : calculate(left, right);
    };
  }

  private @Nullable Value compare(@Nullable Value left, @Nullable Value right) {
    if (left instanceof Value.Null || right instanceof Value.Null) {
      return holds(Boolean.compare(!Values.isNull(left), !Values.isNull(right)));
    }
    if (left == null || right == null) {
      return null;
    }
    if (!(left instanceof Value.Numeric) && !(right instanceof Value.Numeric)) {
      return holds(Values.compare(left, right));
    }
    if ((this == EQUAL || this == NOT_EQUAL)
        && (Values.toNumber(left) == null || Values.toNumber(right) == null)) {
      return Values.of(this == NOT_EQUAL);
    }
    double a = number(left);
    double b = number(right);
    // As in RediSearch, NaN is equal to every number.
    return holds(a < b ? -1 : a > b ? 1 : 0);
  }

  private Value holds(int order) {
    return Values.of(
        switch (this) {
          case EQUAL -> order == 0;
          case NOT_EQUAL -> order != 0;
          case AT_MOST -> order <= 0;
          case AT_LEAST -> order >= 0;
          case LESS -> order < 0;
          default -> order > 0;
        });
  }

  private @Nullable Value calculate(@Nullable Value left, @Nullable Value right) {
    if (left == null || right == null) {
      return null;
    }
    if (left instanceof Value.Null || right instanceof Value.Null) {
      return Value.NULL;
    }
    double a = number(left);
    double b = number(right);
    return new Value.Numeric(
        switch (this) {
          case PLUS -> a + b;
          case MINUS -> a - b;
          case TIMES -> a * b;
          case DIVIDE -> b == 0 ? Double.NaN : a / b;
          case MODULO -> truncate(a) % truncate(b);
          // C defines these powers as 1, and Java as NaN.
          default -> a == 1 || (a == -1 && Double.isInfinite(b)) ? 1 : StrictMath.pow(a, b);
        });
  }

  private static double truncate(double number) {
    return number < 0 ? Math.ceil(number) : Math.floor(number);
  }

  /**
   * Converts an operand.
   *
   * @throws CommandError if it is neither a number nor the text of one
   */
  static double number(Value value) {
    Value.Numeric number = Values.toNumber(value);
    if (number != null) {
      return number.value();
    }
    if (value instanceof Value.Text(Bytes text)) {
      int length = Math.min(text.length(), MAX_QUOTED_BYTES);
      String quoted = new String(text.array(), 0, length, StandardCharsets.UTF_8);
      throw SearchErrors.of("Error converting string '" + quoted + "' to number");
    }
    throw SearchErrors.of("Could not convert value from one type to another");
  }
}
