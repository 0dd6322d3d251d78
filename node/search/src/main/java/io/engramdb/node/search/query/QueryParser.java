package io.engramdb.node.search.query;

import static io.engramdb.node.search.query.QueryScanner.END;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Parses a query string by recursive descent, in linear time.
 *
 * <p>From dialect 2 on, {@code -}, {@code ~} and {@code @field:} apply to one clause, and an
 * intersection binds more tightly than {@code |}. In dialect 1, only a run of plain words binds
 * more tightly than {@code |}, and the prefixes {@linkplain Reach reach further}.
 */
public final class QueryParser {
  /** The length of a query plus that of a parameter for each of its uses. */
  static final int MAX_BYTES = 16 << 20;

  static final int MAX_TERMS = 250_000;

  /**
   * Bounds the nesting of parentheses and prefixes, and also the height of the resulting tree, and
   * so the recursion of all code that walks a query.
   */
  static final int MAX_DEPTH = 256;

  /** Where an intersection ends in dialect 1, apart from the end of its group. */
  private enum Reach {
    GROUP(""),
    OPTIONAL("~"),
    NEGATION("~-\""),
    FIELD("~-\"@(");

    final String stoppers;

    Reach(String stoppers) {
      this.stoppers = stoppers;
    }
  }

  private final QueryContext context;
  private final QueryScanner scanner;
  private final TextParser texts;
  private final VectorParser vectors;
  private final boolean dialect1;
  private TextScope scope = TextScope.ALL;
  private boolean withinField;
  private int depth;

  /** The levels of operators in the query that was parsed last. */
  private int height;

  private QueryParser(QueryContext context) {
    this.context = context;
    scanner = context.scanner;
    texts = new TextParser(context);
    vectors = new VectorParser(context);
    dialect1 = context.options.dialect() == 1;
  }

  /**
   * Parses a query, after all options have been read.
   *
   * @param reserve receives requests for the memory of the result, and may throw
   * @throws CommandError if the query is invalid or exceeds a limit
   */
  public static ParsedQuery parse(
      Bytes text, IndexDefinition definition, QueryOptions options, LongConsumer reserve) {
    try {
      return new QueryParser(new QueryContext(text, definition, options, reserve)).query();
    } catch (CommandError error) {
      throw options.defaults().flavor().invalidQuery(text, error);
    }
  }

  private ParsedQuery query() {
    applyInFields();
    Query filter = peek() == END ? new Query.None() : group();
    Selection.Knn knn = scanner.acceptArrow('[') ? vectors.knn() : null;
    if (peek() != END) {
      throw scanner.syntaxError();
    }
    List<Bytes> keys = context.options.inKeys();
    if (keys != null) {
      filter = new Query.And(List.of(filter, new Query.Keys(keys)), -1, false);
    }
    return new ParsedQuery(filter, knn, vectors.distanceNames());
  }

  private void applyInFields() {
    if (context.options.inFields().isEmpty()) {
      return;
    }
    List<Field> fields = new ArrayList<>();
    for (Bytes name : context.options.inFields()) {
      context.countTerm();
      Field field = context.definition.field(name.toString());
      if (field == null || !(field.type() instanceof FieldType.Text)) {
        throw ArgumentReader.badArguments(
            "INFIELDS", "`" + QueryErrors.excerpt(name) + "` is not a TEXT field");
      }
      fields.add(field);
    }
    scope = scope.narrow(fields);
  }

  private Query group() {
    if (dialect1) {
      return intersectionOfUnions(Reach.GROUP);
    }
    Operands alternatives = new Operands();
    do {
      Operands clauses = new Operands();
      do {
        clauses.add(clause());
      } while (isAtClause());
      alternatives.add(clauses.intersection());
    } while (scanner.accept('|'));
    return alternatives.union();
  }

  private Query intersectionOfUnions(Reach reach) {
    Operands unions = new Operands();
    do {
      Operands alternatives = new Operands();
      do {
        alternatives.add(wordsOrClause());
      } while (continuesUnion(reach));
      unions.add(alternatives.union());
    } while (isAtClause() && reach.stoppers.indexOf(peek()) < 0);
    return unions.intersection();
  }

  /** An alternative that names its own field is left to the enclosing union. */
  private boolean continuesUnion(Reach reach) {
    return peek() == '|'
        && !(reach == Reach.FIELD && scanner.at(scanner.afterSpaces(scanner.position() + 1)) == '@')
        && scanner.accept('|');
  }

  private Query wordsOrClause() {
    if (!isAtPlainWord()) {
      return clause();
    }
    height = 0;
    Operands words = new Operands();
    do {
      context.countTerm();
      words.add(texts.text(scope));
    } while (isAtPlainWord());
    return withAttributes(words.intersection());
  }

  private boolean isAtPlainWord() {
    boolean isParameter = peek() == '$' && scanner.isParameterAt(scanner.position());
    int start = scanner.position();
    int next = scanner.at(isParameter ? scanner.wordEnd(start + 1) : scanner.textEnd(start));
    return (isParameter || scanner.startsTextAt(start)) && next != '*' && next != '(';
  }

  private Query clause() {
    int first = peek();
    checkDepth(++depth);
    height = 0;
    context.countTerm();
    Query clause;
    if (scanner.accept('-')) {
      clause = operator(new Query.Not(operand(Reach.NEGATION)));
    } else if (scanner.accept('~')) {
      clause = operator(new Query.Optionally(operand(Reach.OPTIONAL)));
    } else {
      clause = withAttributes(atom(first));
    }
    depth--;
    return clause;
  }

  private Query operand(Reach reach) {
    return dialect1 ? intersectionOfUnions(reach) : clause();
  }

  private Query atom(int first) {
    if (scanner.accept('(')) {
      Query group = group();
      scanner.expect(')');
      return group;
    }
    if (first == '@' && !scanner.startsTextAt(scanner.position())) {
      return fieldClause();
    }
    if (first == '*' && !texts.isAtSuffix()) {
      if (withinField) {
        throw scanner.syntaxError();
      }
      scanner.expect('*');
      return new Query.All();
    }
    int start = scanner.position();
    if (scanner.acceptKeyword("ISMISSING") && scanner.accept('(') && scanner.peek() == '@') {
      return missing();
    }
    scanner.moveTo(start);
    return texts.text(scope);
  }

  private Query missing() {
    int offset = scanner.position();
    Field field = context.field();
    scanner.expect(')');
    if (!field.has(Field.Flag.INDEXMISSING)) {
      throw scanner.error(
          "'ismissing' requires field '" + field.name() + "' to be defined with 'INDEXMISSING'",
          offset);
    }
    return new Query.Missing(field);
  }

  private Query fieldClause() {
    int offset = scanner.position();
    Field field = context.field();
    if (scanner.peek() == '|') {
      return textClause(field, offset);
    }
    int colon = scanner.position();
    if (!scanner.accept(':')) {
      return ifIndexed(field, new RangeParser(context).comparison(field, offset));
    }
    if (scanner.accept('{')) {
      context.require(field, FieldType.Tag.class, offset);
      return ifIndexed(field, new TagParser(context).tags(field));
    }
    if (scanner.accept('[')) {
      return scanner.acceptKeyword("VECTOR_RANGE")
          ? vectors.range(field, offset)
          : ifIndexed(field, new RangeParser(context).range(field, offset));
    }
    scanner.moveTo(colon);
    return textClause(field, offset);
  }

  /** A NOINDEX field matches nothing, as a text field does. */
  private static Query ifIndexed(Field field, Query clause) {
    return field.has(Field.Flag.NOINDEX) ? new Query.None() : clause;
  }

  /** Reads further fields, the colon and the text. */
  private Query textClause(Field first, int offset) {
    List<Field> fields = new ArrayList<>();
    fields.add(textField(first, offset));
    while (scanner.accept('|')) {
      int next = scanner.afterSpaces(scanner.position());
      fields.add(textField(context.field(), next));
    }
    scanner.expect(':');
    TextScope outerScope = scope;
    boolean outerWithinField = withinField;
    scope = scope.narrow(fields);
    withinField = true;
    // This path takes the most stack, so it counts as two levels.
    depth++;
    Query text = operand(Reach.FIELD);
    depth--;
    scope = outerScope;
    withinField = outerWithinField;
    return text;
  }

  /** NOINDEX is no error here: the test suites of several clients expect an empty result. */
  private Field textField(Field field, int offset) {
    if (!(field.type() instanceof FieldType.Text)) {
      throw context.wrongType(FieldType.Text.class, offset);
    }
    return field;
  }

  private Query withAttributes(Query clause) {
    Query query = clause;
    double weight = 1;
    if (query instanceof Query.Weighted weighted) {
      query = weighted.child();
      weight = weighted.weight();
      height--;
    }
    for (Attribute attribute : Attribute.readAll(context)) {
      switch (attribute.name()) {
        case "weight" -> weight = attribute.number();
        case "phonetic" -> query = PhoneticAttribute.apply(query, attribute.bool(), context);
        case "slop", "inorder" -> query = withProximity(query, attribute);
        default -> {
          if (!(query instanceof Query.VectorRange range)) {
            throw attribute.notApplicable();
          }
          query = vectors.withAttribute(range, attribute);
        }
      }
    }
    return weight == 1 ? query : operator(new Query.Weighted(query, weight));
  }

  /** Proximity has an effect only on an intersection. */
  private static Query withProximity(Query query, Attribute attribute) {
    if (attribute.name().equals("slop")) {
      int slop = attribute.integer(-1, Integer.MAX_VALUE);
      return query instanceof Query.And and
          ? new Query.And(and.children(), slop, and.inOrder())
          : query;
    }
    boolean inOrder = attribute.bool();
    return query instanceof Query.And and
        ? new Query.And(and.children(), and.slop(), inOrder)
        : query;
  }

  /** Counts a new level above the query that was parsed last. */
  private Query operator(Query query) {
    checkDepth(++height);
    return query;
  }

  private void checkDepth(int levels) {
    if (levels > MAX_DEPTH) {
      throw scanner.error(
          "Query is nested more than " + MAX_DEPTH + " levels deep", scanner.position());
    }
  }

  private boolean isAtClause() {
    int next = peek();
    return next != END
        && next != ')'
        && next != '|'
        && (next != '=' || scanner.startsTextAt(scanner.position()));
  }

  private int peek() {
    return scanner.peekToken(!dialect1);
  }

  /** The children of an intersection or union. A single one stands for itself. */
  private final class Operands {
    private final List<Query> queries = new ArrayList<>();
    private int tallest;

    void add(Query parsedLast) {
      queries.add(parsedLast);
      tallest = Math.max(tallest, height);
    }

    Query intersection() {
      height = tallest;
      return queries.size() == 1
          ? queries.getFirst()
          : operator(new Query.And(queries, context.options.slop(), context.options.inOrder()));
    }

    Query union() {
      height = tallest;
      return queries.size() == 1 ? queries.getFirst() : operator(new Query.Or(queries));
    }
  }
}
