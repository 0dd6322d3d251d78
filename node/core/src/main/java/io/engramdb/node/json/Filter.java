package io.engramdb.node.json;

import io.engramdb.node.regex.Regex;
import java.util.List;

/** A logical expression in a filter selector. */
sealed interface Filter {
  record Any(List<Filter> terms) implements Filter {}

  record All(List<Filter> terms) implements Filter {}

  record Not(Filter term) implements Filter {}

  record Exists(Operand operand) implements Filter {}

  /** The parser turns {@code !=} into a negation, and swaps the operands of "greater". */
  record Compare(Operand left, Relation relation, Operand right) implements Filter {}

  record Matches(Operand subject, Regex.Mode mode, Operand pattern) implements Filter {}

  enum Relation {
    EQUAL,
    LESS,
    LESS_OR_EQUAL
  }

  /** An expression that yields a list of values. */
  sealed interface Operand {}

  record Literal(Json value) implements Operand {}

  /** A query that begins with {@code @}. */
  record Relative(List<Segment> segments, boolean singular) implements Operand {}

  /** A query that begins with {@code $}: an index into {@link JsonPath#constants}. */
  record Absolute(int index, boolean singular) implements Operand {}

  /** The result of a function: one value, or RFC 9535's Nothing. */
  record Call(ValueFunction function, Operand argument) implements Operand {}

  enum ValueFunction {
    LENGTH,
    COUNT,
    VALUE
  }
}
