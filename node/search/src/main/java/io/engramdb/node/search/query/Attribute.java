package io.engramdb.node.search.query;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Decimals;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A {@code $name: value} of a clause, or an option of KNN.
 *
 * @param name in lower case
 */
record Attribute(String name, Bytes value, QueryScanner scanner, int offset) {

  /** Reads all lists of attributes that follow. */
  static List<Attribute> readAll(QueryContext context) {
    QueryScanner scanner = context.scanner;
    if (!scanner.acceptArrow('{')) {
      return new ArrayList<>();
    }
    List<Attribute> attributes = new ArrayList<>();
    do {
      while (scanner.accept('$')) {
        int offset = scanner.position() - 1;
        Bytes name = scanner.word();
        scanner.expect(':');
        attributes.add(read(context, name, offset));
        if (!scanner.accept(';')) {
          break;
        }
      }
      scanner.expect('}');
    } while (scanner.acceptArrow('{'));
    return attributes;
  }

  /** Reads the value that follows a name. */
  static Attribute read(QueryContext context, Bytes name, int offset) {
    context.countTerm();
    String lowerCase = QueryErrors.excerpt(name).toLowerCase(Locale.ROOT);
    return new Attribute(lowerCase, context.value(), context.scanner, offset);
  }

  /** The value as a finite number that is not negative. */
  double number() {
    double number = Decimals.parse(value);
    if (!Double.isFinite(number) || number < 0) {
      throw invalidValue();
    }
    return number;
  }

  /** Values beyond the maximum mean the maximum. */
  int integer(int min, int max) {
    double number = Decimals.parse(value);
    if (!Double.isFinite(number) || number < min || number != Math.rint(number)) {
      throw invalidValue();
    }
    return (int) Math.min(number, max);
  }

  boolean bool() {
    return switch (keyword()) {
      case "true", "1" -> true;
      case "false", "0" -> false;
      default -> throw invalidValue();
    };
  }

  /** The value in lower case. */
  String keyword() {
    return QueryErrors.excerpt(value).toLowerCase(Locale.ROOT);
  }

  CommandError invalidValue() {
    return scanner.error(
        "Invalid value (" + QueryErrors.excerpt(value) + ") for `" + name + "`", offset);
  }

  CommandError notApplicable() {
    return scanner.error("Invalid attribute " + name, offset);
  }
}
