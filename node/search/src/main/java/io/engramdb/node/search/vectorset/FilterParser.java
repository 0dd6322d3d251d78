package io.engramdb.node.search.vectorset;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.value.ByteRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** Compiles a filter with the shunting-yard algorithm. */
final class FilterParser {
  /** The most heap that one character of a filter takes. */
  static final int BYTES_PER_CHARACTER = 32;

  private static final int MAX_QUOTED_BYTES = 64;
  private static final Object PARENTHESIS = new Object();
  private static final List<Operator> INFIX =
      List.copyOf(EnumSet.complementOf(EnumSet.of(Operator.NOT)));

  private final TextCursor cursor;
  private final List<Object> program = new ArrayList<>();

  /** Operators that wait for their right operand, and open parentheses. */
  private final ArrayDeque<Object> waiting = new ArrayDeque<>();

  private FilterParser(byte[] text) {
    cursor = new TextCursor(text, 0);
  }

  static Filter parse(byte[] text) {
    return new FilterParser(text).filter();
  }

  private Filter filter() {
    term();
    while (cursor.peek() >= 0) {
      Operator operator = infix();
      while (waiting.peek() instanceof Operator earlier && earlier.bindsBefore(operator)) {
        program.add(waiting.pop());
      }
      waiting.push(operator);
      term();
    }
    if (endGroup()) {
      throw syntaxError();
    }
    return new Filter(program);
  }

  /** An operand with the parentheses and negations around it. */
  private void term() {
    while (true) {
      if (cursor.take('(')) {
        waiting.push(PARENTHESIS);
      } else if (Operator.NOT.isTakenFrom(cursor)) {
        waiting.push(Operator.NOT);
      } else {
        break;
      }
    }
    program.add(cursor.take('.') ? member() : cursor.take('[') ? list() : literal());
    while (cursor.take(')')) {
      if (!endGroup()) {
        throw syntaxError();
      }
    }
  }

  /** Emits the waiting operators, and returns whether they had a parenthesis before them. */
  private boolean endGroup() {
    while (waiting.peek() instanceof Operator) {
      program.add(waiting.pop());
    }
    return waiting.poll() != null;
  }

  private Operator infix() {
    for (Operator operator : INFIX) {
      if (operator.isTakenFrom(cursor)) {
        return operator;
      }
    }
    throw syntaxError();
  }

  private Filter.Member member() {
    int from = cursor.at;
    while (cursor.at < cursor.text.length && isInName(cursor.text[cursor.at])) {
      cursor.at++;
    }
    return new Filter.Member(new ByteRange(cursor.text, from, cursor.at - from));
  }

  /** A negative byte belongs to a character beyond ASCII. */
  private static boolean isInName(byte next) {
    return next < 0 || next == '_' || next == '-' || Character.isLetterOrDigit(next);
  }

  private List<Object> list() {
    List<Object> items = new ArrayList<>(1);
    while (!cursor.take(']')) {
      items.add(literal());
      if (!cursor.take(',') && cursor.peek() != ']') {
        throw syntaxError();
      }
    }
    return items;
  }

  private Object literal() {
    int from = cursor.at;
    Object value = cursor.literal();
    if (value == null) {
      cursor.at = from;
      throw syntaxError();
    }
    return value;
  }

  /** Quotes the rest of the filter, or else its end. */
  private CommandError syntaxError() {
    byte[] text = cursor.text;
    int from = cursor.peek() < 0 ? Math.max(0, text.length - MAX_QUOTED_BYTES) : cursor.at;
    int length = Math.min(MAX_QUOTED_BYTES, text.length - from);
    return CommandError.err(
        "syntax error in FILTER expression near: " + new String(text, from, length, ISO_8859_1));
  }
}
