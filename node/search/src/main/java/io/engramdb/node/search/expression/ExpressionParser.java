package io.engramdb.node.search.expression;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.DecimalText;
import io.engramdb.node.search.expression.Expression.Node;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Value;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Parses one expression by recursive descent. */
final class ExpressionParser {
  static final int MAX_BYTES = 256 << 10;
  static final int MAX_DEPTH = 128;
  private static final int MAX_QUOTED_BYTES = 32;
  private static final List<Operator> OPERATORS = List.of(Operator.values());

  private final byte[] text;
  private final Map<String, Integer> properties = new LinkedHashMap<>();
  private int at;
  private int depth;

  ExpressionParser(byte[] text) {
    this.text = text;
  }

  Expression parse() {
    if (text.length > MAX_BYTES) {
      throw SearchErrors.of("Expression is longer than " + MAX_BYTES + " bytes");
    }
    Node root = binary(0);
    if (peek() >= 0) {
      throw syntaxError(at);
    }
    return new Expression(root, List.copyOf(properties.keySet()));
  }

  private Node binary(int level) {
    if (level == Operator.LEVELS) {
      return unary();
    }
    Node first = binary(level + 1);
    Operator operator = takeOperator(level);
    if (operator == null) {
      return first;
    }
    List<Operation> operations = new ArrayList<>();
    for (; operator != null; operator = takeOperator(level)) {
      operations.add(new Operation(operator, binary(level + 1)));
    }
    return new Chain(first, operations);
  }

  private @Nullable Operator takeOperator(int level) {
    int next = peek();
    for (Operator operator : OPERATORS) {
      String symbol = operator.symbol;
      if (operator.level == level
          && next == symbol.charAt(0)
          && (symbol.length() == 1 || byteAt(at + 1) == symbol.charAt(1))) {
        at += symbol.length();
        return operator;
      }
    }
    return null;
  }

  private Node unary() {
    if (++depth > MAX_DEPTH) {
      throw SearchErrors.of(
          "Expression is nested more than " + MAX_DEPTH + " levels deep at offset " + at);
    }
    Node node;
    if (take('!')) {
      Node operand = binary(Operator.COMPARISON_LEVEL);
      node =
          (row, budget) -> {
            Value value = operand.evaluate(row, budget);
            return value == null ? null : Values.of(!Values.isTrue(value));
          };
    } else if (take('-')) {
      node = signed(-1);
    } else {
      node = take('+') ? signed(1) : primary();
    }
    depth--;
    return node;
  }

  private Node signed(int sign) {
    return new Chain(
        constant(new Value.Numeric(sign)), List.of(new Operation(Operator.TIMES, unary())));
  }

  private Node primary() {
    int next = peek();
    if (take('(')) {
      Node inner = binary(0);
      expect(')');
      return inner;
    }
    if (next == '@') {
      return property();
    }
    if (next == '"' || next == '\'') {
      return string(next);
    }
    if (isDigit(next) || next == '.') {
      return number();
    }
    if (isLetter(next)) {
      return symbol();
    }
    throw syntaxError(at);
  }

  private Node property() {
    int start = at++;
    var name = new ByteArrayOutputStream();
    while (isWordByte(byteAt(at)) || isEscape(at)) {
      at += isEscape(at) ? 1 : 0;
      name.write(text[at++]);
    }
    if (name.size() == 0) {
      throw syntaxError(start);
    }
    int position =
        properties.computeIfAbsent(name.toString(StandardCharsets.UTF_8), _ -> properties.size());
    return (row, _) -> row.apply(position);
  }

  private Node string(int quote) {
    int start = at++;
    var content = new ByteArrayOutputStream();
    while (byteAt(at) != quote) {
      if (at == text.length) {
        throw syntaxError(start);
      }
      at += isEscape(at) ? 1 : 0;
      content.write(text[at++]);
    }
    at++;
    return constant(new Value.Text(Bytes.wrap(content.toByteArray())));
  }

  private Node number() {
    int start = at;
    while (isWordByte(byteAt(at)) || byteAt(at) == '.' || isExponentSign()) {
      at++;
    }
    double number = DecimalText.parse(text, start, at);
    if (Double.isNaN(number)) {
      throw syntaxError(start);
    }
    return constant(new Value.Numeric(number));
  }

  private boolean isExponentSign() {
    return (byteAt(at) == '+' || byteAt(at) == '-') && (text[at - 1] | 0x20) == 'e';
  }

  private Node symbol() {
    int start = at;
    while (isWordByte(byteAt(at))) {
      at++;
    }
    String name = quote(start, at);
    if (take('(')) {
      return call(name, start);
    }
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "null" -> constant(Value.NULL);
      case "inf" -> constant(new Value.Numeric(Double.POSITIVE_INFINITY));
      default -> throw SearchErrors.of("Unknown symbol '" + name + "' at offset " + start);
    };
  }

  private Node call(String name, int start) {
    List<Node> arguments = new ArrayList<>();
    if (!take(')')) {
      do {
        arguments.add(binary(0));
      } while (take(','));
      expect(')');
    }
    return Functions.call(name, arguments, start);
  }

  private static Node constant(Value value) {
    return (_, _) -> value;
  }

  /** Skips white space, and returns the next byte or -1. */
  private int peek() {
    while (at < text.length && text[at] >= 0 && text[at] <= ' ') {
      at++;
    }
    return byteAt(at);
  }

  private int byteAt(int offset) {
    return offset < text.length ? text[offset] & 0xff : -1;
  }

  private boolean take(char expected) {
    boolean found = peek() == expected;
    at += found ? 1 : 0;
    return found;
  }

  private void expect(char expected) {
    if (!take(expected)) {
      throw syntaxError(at);
    }
  }

  /** A backslash escapes only punctuation and white space. */
  private boolean isEscape(int offset) {
    int next = byteAt(offset + 1);
    return byteAt(offset) == '\\' && next >= 0 && (next == '_' || !isWordByte(next));
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isLetter(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }

  private static boolean isWordByte(int c) {
    return isDigit(c) || isLetter(c) || c == '_' || c >= 0x80;
  }

  private CommandError syntaxError(int offset) {
    int end = Math.min(offset + 1, text.length);
    while (isWordByte(byteAt(end))) {
      end++;
    }
    return SearchErrors.of(
        "Syntax error at offset " + offset + " near '" + quote(offset, end) + "'");
  }

  private String quote(int from, int to) {
    return new String(text, from, Math.min(to - from, MAX_QUOTED_BYTES), StandardCharsets.UTF_8);
  }

  private record Operation(Operator operator, Node operand) {}

  /** Operators of one level. They are evaluated in a loop, so their number costs no stack. */
  private record Chain(Node first, List<Operation> operations) implements Node {
    @Override
    public @Nullable Value evaluate(IntFunction<@Nullable Value> row, RowBudget budget) {
      Value left = first.evaluate(row, budget);
      for (int i = 0; i < operations.size(); i++) {
        Operation next = operations.get(i);
        Value right = next.operator.isDecidedBy(left) ? null : next.operand.evaluate(row, budget);
        budget.work(Values.heapBytes(left) + Values.heapBytes(right));
        left = next.operator.apply(left, right);
      }
      return left;
    }
  }
}
