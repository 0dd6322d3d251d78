package io.engramdb.node.search.query;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Shape;
import io.engramdb.node.search.query.Ranges.Bound;

/**
 * Parses numeric ranges, comparisons, circles and shapes. Each method takes the offset of the
 * field.
 */
final class RangeParser {
  private static final Bound LOWEST = new Bound(Double.NEGATIVE_INFINITY, false);
  private static final Bound HIGHEST = new Bound(Double.POSITIVE_INFINITY, false);

  private final QueryContext context;
  private final QueryScanner scanner;

  RangeParser(QueryContext context) {
    this.context = context;
    scanner = context.scanner;
  }

  /** Reads what follows the opening bracket. */
  Query range(Field field, int offset) {
    for (Query.Relation relation : Query.Relation.values()) {
      if (scanner.acceptKeyword(relation.name())) {
        return shape(field, relation, offset);
      }
    }
    Bound first = bound();
    Bound second = !first.open() && scanner.peek() == ']' ? first : bound();
    if (scanner.accept(']')) {
      context.require(field, FieldType.Numeric.class, offset);
      return Ranges.between(field, first, second);
    }
    double radius = bound().value();
    Bytes unit = context.value();
    scanner.expect(']');
    context.require(field, FieldType.Geo.class, offset);
    return Ranges.circle(
        field, first.value(), second.value(), radius, unit, text -> scanner.error(text, offset));
  }

  private Query shape(Field field, Query.Relation relation, int offset) {
    FieldType.GeoShape type = context.require(field, FieldType.GeoShape.class, offset);
    Bytes text = context.parameter();
    scanner.expect(']');
    try {
      Shape shape = Shape.parse(text, type);
      context.reserve(2L * Double.BYTES * shape.pointCount());
      return new Query.ShapeRelation(field, relation, shape);
    } catch (Shape.InvalidException invalid) {
      throw SearchErrors.of(String.valueOf(invalid.getMessage()));
    }
  }

  /** Reads an operator and a number. */
  Query comparison(Field field, int offset) {
    int operator = scanner.peek();
    boolean withEquals = scanner.at(scanner.position() + 1) == '=';
    if (operator != '<' && operator != '>' && !(withEquals && "=!".indexOf(operator) >= 0)) {
      throw scanner.syntaxError();
    }
    scanner.moveTo(scanner.position() + (withEquals ? 2 : 1));
    context.require(field, FieldType.Numeric.class, offset);
    Bound bound = new Bound(number().value(), !withEquals);
    return switch (operator) {
      case '<' -> Ranges.between(field, LOWEST, bound);
      case '>' -> Ranges.between(field, bound, HIGHEST);
      case '=' -> Ranges.between(field, bound, bound);
      default -> new Query.Not(Ranges.between(field, bound, bound));
    };
  }

  private Bound bound() {
    boolean open = scanner.accept('(');
    Bound bound = number();
    scanner.accept(',');
    return open ? new Bound(bound.value(), true) : bound;
  }

  /** A parameter may have a sign before it, or a parenthesis in its value. */
  private Bound number() {
    int sign = scanner.peek();
    int offset = scanner.position();
    boolean signed = (sign == '-' || sign == '+') && scanner.isParameterAt(offset + 1);
    if (signed) {
      scanner.moveTo(offset + 1);
    }
    boolean isParameter = scanner.peek() == '$';
    Bytes text = context.value();
    Bound bound = Bound.parse(text);
    if (Double.isNaN(bound.value())) {
      throw scanner.error(
          isParameter
              ? "Invalid numeric value (" + QueryErrors.excerpt(text) + ") for parameter"
              : "Syntax error",
          offset);
    }
    return signed && sign == '-' ? new Bound(-bound.value(), bound.open()) : bound;
  }
}
