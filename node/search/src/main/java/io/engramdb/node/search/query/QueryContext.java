package io.engramdb.node.search.query;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryLimits;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.text.Separators;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongConsumer;

/** Resolves the fields and parameters of one query, and enforces its limits. */
final class QueryContext {
  /** A node of the query, its byte string and its place in a list. */
  private static final int TERM_BYTES = 128;

  final QueryScanner scanner;
  final IndexDefinition definition;
  final QueryOptions options;

  private final LongConsumer reserve;
  private final Map<Bytes, Field> fields = new HashMap<>();
  private long expandedBytes;
  private int terms;

  QueryContext(Bytes text, IndexDefinition definition, QueryOptions options, LongConsumer reserve) {
    scanner =
        new QueryScanner(
            text, definition.text().hasDefaultPunctuation() ? null : Separators.of(definition));
    this.definition = definition;
    this.options = options;
    this.reserve = reserve;
    expand(text.length());
  }

  QueryLimits limits() {
    return options.defaults().limits();
  }

  /** Counts a word, tag, operator or field. */
  void countTerm() {
    if (++terms > QueryParser.MAX_TERMS) {
      String problem = "Query has more than " + QueryParser.MAX_TERMS + " terms";
      throw scanner.error(problem, scanner.position());
    }
    reserve.accept(TERM_BYTES);
  }

  void reserve(long bytes) {
    reserve.accept(bytes);
  }

  private void expand(int bytes) {
    expandedBytes += bytes;
    if (expandedBytes > QueryParser.MAX_BYTES) {
      String problem = "Query is longer than " + QueryParser.MAX_BYTES + " bytes";
      throw scanner.error(problem + " with its parameters", scanner.position());
    }
    reserve.accept(2L * bytes);
  }

  /** Reads {@code $name}, and returns its value. Every use counts towards the query's length. */
  Bytes parameter() {
    scanner.expect('$');
    Bytes name = scanner.word();
    Bytes value = options.parameter(name);
    if (value == null) {
      throw QueryErrors.noSuchParameter(name);
    }
    expand(value.length());
    return value;
  }

  /** Reads a parameter, or the text up to the next space or delimiter. */
  Bytes value() {
    if (scanner.peek() == '$') {
      return parameter();
    }
    int start = scanner.position();
    int end = scanner.wordEnd(start);
    while (scanner.at(end) == '.' || scanner.at(end) == '-' || scanner.at(end) == '+') {
      end = scanner.wordEnd(end + 1);
    }
    if (end == start) {
      throw scanner.syntaxError();
    }
    scanner.moveTo(end);
    return scanner.unescaped(start, end);
  }

  /** Reads a field's name, with or without {@code @}. Dots and hyphens in it need no escape. */
  Field field() {
    int offset = scanner.afterSpaces(scanner.position());
    scanner.accept('@');
    if (!scanner.isWordAt(scanner.position())) {
      throw scanner.syntaxError();
    }
    countTerm();
    Bytes name = value();
    Field field = fields.computeIfAbsent(name, key -> definition.field(key.toString()));
    if (field == null) {
      throw SearchErrors.of(
          "Unknown field at offset " + offset + " near " + QueryErrors.excerpt(name));
    }
    return field;
  }

  /** Checks that a field has the type, and that a vector field is indexed. */
  <T extends FieldType> T require(Field field, Class<T> type, int offset) {
    if (!type.isInstance(field.type())) {
      throw wrongType(type, offset);
    }
    if (type == FieldType.Vector.class && field.has(Field.Flag.NOINDEX)) {
      throw scanner.error("Field is declared NOINDEX", offset);
    }
    return type.cast(field.type());
  }

  CommandError wrongType(Class<? extends FieldType> expected, int offset) {
    String name = expected.getSimpleName().toUpperCase(Locale.ROOT);
    return scanner.error("Expected a " + name + " field", offset);
  }

  CommandError emptyValueNotIndexed(int offset) {
    return scanner.error(
        "Use `INDEXEMPTY` in field creation in order to index and query for empty strings", offset);
  }
}
