package io.engramdb.node.json;

import io.engramdb.node.json.Filter.Operand;
import io.engramdb.node.json.Filter.Relation;
import io.engramdb.node.json.Filter.ValueFunction;
import io.engramdb.node.regex.Regex;
import java.util.ArrayList;
import java.util.List;

/** Parses the filters of one path, and checks the types of function arguments (RFC 9535, 2.4). */
final class FilterParser {
  /** Of parentheses, filters and calls together. It bounds the stack of parser and evaluation. */
  static final int MAX_NESTING = 128;

  /** See {@link JsonPath#constants}. */
  final List<List<Segment>> constants = new ArrayList<>();

  private final PathParser in;
  private int nesting;

  FilterParser(PathParser in) {
    this.in = in;
  }

  Filter expression() {
    enter();
    List<Filter> alternatives = new ArrayList<>(1);
    do {
      List<Filter> conditions = new ArrayList<>(1);
      do {
        conditions.add(negation());
      } while (in.accept("&&"));
      alternatives.add(conditions.size() == 1 ? conditions.getFirst() : new Filter.All(conditions));
    } while (in.accept("||"));
    nesting--;
    return alternatives.size() == 1 ? alternatives.getFirst() : new Filter.Any(alternatives);
  }

  private void enter() {
    if (++nesting > MAX_NESTING) {
      throw JsonErrors.PATH_TOO_DEEP;
    }
  }

  private Filter negation() {
    boolean negated = false;
    while (in.accept("!")) {
      negated = !negated;
    }
    Filter term = term();
    return negated ? new Filter.Not(term) : term;
  }

  private Filter term() {
    in.budget.reserve(PathParser.ELEMENT_BYTES);
    if (in.accept("(")) {
      Filter inner = expression();
      in.expect(")");
      return inner;
    } else if (in.accept("match(")) {
      return regexCall(Regex.Mode.MATCH);
    } else if (in.accept("search(")) {
      return regexCall(Regex.Mode.SEARCH);
    }
    return comparison(operand());
  }

  private Filter comparison(Operand left) {
    if (in.accept("==")) {
      return new Filter.Compare(left, Relation.EQUAL, operand());
    } else if (in.accept("!=")) {
      return new Filter.Not(new Filter.Compare(left, Relation.EQUAL, operand()));
    } else if (in.accept("<=")) {
      return new Filter.Compare(left, Relation.LESS_OR_EQUAL, operand());
    } else if (in.accept("<")) {
      return new Filter.Compare(left, Relation.LESS, operand());
    } else if (in.accept(">=")) {
      return new Filter.Compare(operand(), Relation.LESS_OR_EQUAL, left);
    } else if (in.accept(">")) {
      return new Filter.Compare(operand(), Relation.LESS, left);
    } else if (in.accept("=~")) {
      return new Filter.Matches(left, Regex.Mode.OPERATOR, operand());
    } else if (left instanceof Filter.Call) {
      throw in.error("the function's result must be compared");
    }
    return new Filter.Exists(left);
  }

  private Filter regexCall(Regex.Mode mode) {
    Operand subject = singleValue();
    in.expect(",");
    Operand pattern = singleValue();
    in.expect(")");
    return new Filter.Matches(subject, mode, pattern);
  }

  private Operand operand() {
    in.budget.reserve(PathParser.ELEMENT_BYTES);
    int next = in.token();
    if (next == '@' || next == '$') {
      return query();
    } else if (next == '"' || next == '\'') {
      return new Filter.Literal(in.string());
    } else if (next == '-' || (next >= '0' && next <= '9')) {
      return new Filter.Literal(in.number());
    } else if (in.accept("true")) {
      return new Filter.Literal(JsonText.TRUE);
    } else if (in.accept("false")) {
      return new Filter.Literal(JsonText.FALSE);
    } else if (in.accept("null")) {
      return new Filter.Literal(JsonText.NULL);
    } else if (in.accept("length(")) {
      return call(ValueFunction.LENGTH);
    } else if (in.accept("count(")) {
      return call(ValueFunction.COUNT);
    } else if (in.accept("value(")) {
      return call(ValueFunction.VALUE);
    }
    throw in.error("expected a query, a literal or a function");
  }

  private Operand call(ValueFunction function) {
    enter();
    Operand argument = function == ValueFunction.LENGTH ? singleValue() : query();
    in.expect(")");
    nesting--;
    return new Filter.Call(function, argument);
  }

  private Operand singleValue() {
    Operand operand = operand();
    if ((operand instanceof Filter.Relative relative && !relative.singular())
        || (operand instanceof Filter.Absolute absolute && !absolute.singular())) {
      throw in.error("the argument must be a query of names and indexes");
    }
    return operand;
  }

  private Operand query() {
    boolean relative = in.accept("@");
    if (!relative && !in.accept("$")) {
      throw in.error("expected a query");
    }
    List<Segment> segments = new ArrayList<>(2);
    in.segments(segments, true);
    if (relative) {
      return new Filter.Relative(segments, Segment.areSingular(segments));
    }
    constants.add(segments);
    return new Filter.Absolute(constants.size() - 1, Segment.areSingular(segments));
  }
}
