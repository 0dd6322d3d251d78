package io.engramdb.node.search.results;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.search.model.Decimals;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.model.Shape;
import io.engramdb.node.search.model.TextOptions;
import io.engramdb.node.search.text.CaseFolding;
import io.engramdb.node.search.text.Stemming;
import io.engramdb.node.search.text.StopWords;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The parsed query in RediSearch's notation, for FT.EXPLAIN and FT.EXPLAINCLI. */
public final class QueryPlan {
  private static final int MAX_CHARS = 32 << 20;
  private static final int LINE_BYTES = 64;

  /** A line's characters, the joined text and the reply. */
  private static final int BYTES_PER_CHAR = 8;

  private final List<String> lines = new ArrayList<>();
  private final StopWords stopWords;
  private final Language language;
  private final TextOptions textOptions;
  private final LongConsumer reserve;
  private long chars;
  private int depth;

  private QueryPlan(IndexDefinition definition, Language language, LongConsumer reserve) {
    stopWords = new StopWords(definition);
    this.language = language;
    textOptions = definition.text();
    this.reserve = reserve;
  }

  /**
   * Describes the filter and the KNN clause.
   *
   * @param reserve receives requests for memory, and may throw
   */
  public static QueryPlan of(
      Selection selection, IndexDefinition definition, LongConsumer reserve) {
    QueryPlan plan = new QueryPlan(definition, selection.language(), reserve);
    Selection.Knn knn = selection.knn();
    if (knn == null) {
      plan.describe(selection.filter());
    } else {
      plan.describeKnn(knn, selection.filter());
    }
    return plan;
  }

  /** The reply of FT.EXPLAIN. */
  public String text() {
    return String.join("\n", lines) + "\n";
  }

  /** Writes the reply of FT.EXPLAINCLI, whose last line is empty. */
  public void replyLines(ReplyWriter reply) {
    reply.array(lines.size() + 1);
    for (String line : lines) {
      reply.simple(line.getBytes(StandardCharsets.UTF_8));
    }
    reply.simple("");
  }

  private void describeKnn(Selection.Knn knn, Query filter) {
    String nearest =
        "{K=" + knn.k() + " nearest vectors" + vectorDetails(knn.field(), knn.distanceName());
    if (filter instanceof Query.All) {
      line("VECTOR " + nearest);
    } else {
      block("VECTOR {", List.of(filter));
      append(nearest);
    }
  }

  /** This recursion builds no strings itself, which would make its stack frames large. */
  private void describe(Query query) {
    switch (query) {
      case Query.And and -> {
        block("INTERSECT {", and.children());
        appendProximity(and);
      }
      case Query.Or or -> block("UNION {", or.children());
      case Query.Not not -> block("NOT{", List.of(not.child()));
      case Query.Optionally optional -> block("OPTIONAL{", List.of(optional.child()));
      case Query.Weighted weighted -> {
        describe(weighted.child());
        appendWeight(weighted.weight());
      }
      default -> describeLeaf(query);
    }
  }

  private void describeLeaf(Query query) {
    switch (query) {
      case Query.All _ -> line("<WILDCARD>");
      case Query.None _ -> line("<empty>");
      case Query.Word word -> describeWord(word);
      case Query.Phrase phrase -> list(scope(phrase) + "EXACT {", phrase.words());
      case Query.Words words -> line(scope(words) + pattern(words.pattern()));
      case Query.Fuzzy fuzzy -> line(scope(fuzzy) + "FUZZY{" + fuzzy.word() + "}");
      case Query.Tags tags ->
          list(
              "TAG:@" + tags.field().name() + " {",
              tags.tags().stream().map(QueryPlan::pattern).toList());
      case Query.NumericRange range -> line(numericRange(range));
      case Query.GeoRadius circle -> line(circle(circle));
      case Query.ShapeRelation shape -> line(shape(shape));
      case Query.VectorRange range -> line(vectorRange(range));
      case Query.Missing missing -> line("ISMISSING{" + missing.field().name() + "}");
      case Query.Keys keys -> list("IDS {", keys.keys());
      default -> throw new IllegalArgumentException("not a leaf: " + query.getClass());
    }
  }

  private void describeWord(Query.Word word) {
    Bytes folded = CaseFolding.fold(word.word());
    String scope = scope(word);
    if (stopWords.contains(folded)) {
      line(scope + folded + "(stop word)");
    } else if (word.verbatim()) {
      line(scope + folded);
    } else {
      String stem = scope + "+" + Stemming.queryStem(folded, language, textOptions) + "(expanded)";
      List<String> forms = new ArrayList<>(List.of(scope + folded, stem));
      word.synonyms().forEach(synonym -> forms.add(scope + "~" + synonym + "(expanded)"));
      list(scope + "UNION {", forms);
    }
  }

  private void block(String opening, List<Query> children) {
    line(opening);
    depth++;
    for (Query child : children) {
      describe(child);
    }
    depth--;
    line("}");
  }

  private void list(String opening, List<?> items) {
    line(opening);
    for (Object item : items) {
      line("  " + item);
    }
    line("}");
  }

  private void line(String text) {
    long length = 2L * depth + text.length();
    chars += length;
    if (chars > MAX_CHARS) {
      throw SearchErrors.of("Query plan is longer than " + MAX_CHARS + " characters");
    }
    reserve.accept(LINE_BYTES + BYTES_PER_CHAR * length);
    lines.add("  ".repeat(depth) + escaped(text));
  }

  private void appendProximity(Query.And and) {
    if (and.slop() >= 0 || and.inOrder()) {
      append("{ $slop: " + and.slop() + "; $inorder: " + and.inOrder() + "; }");
    }
  }

  private void appendWeight(double weight) {
    append("{ $weight: " + number(weight) + "; }");
  }

  private void append(String attributes) {
    lines.add(lines.removeLast() + " => " + escaped(attributes));
  }

  /** A line of FT.EXPLAINCLI is a status reply, which a line break would end. */
  private static String escaped(String text) {
    return text.replace("\r", "\\r").replace("\n", "\\n");
  }

  private static String scope(Query.TextQuery query) {
    List<Field> fields = query.fields();
    return fields == null
        ? ""
        : "@" + String.join("|", fields.stream().map(Field::name).toList()) + ":";
  }

  private static String pattern(Query.Pattern pattern) {
    Bytes text = pattern.text();
    return switch (pattern.kind()) {
      case EXACT -> text.toString();
      case PREFIX -> "PREFIX{" + text + "*}";
      case SUFFIX -> "SUFFIX{*" + text + "}";
      case INFIX -> "INFIX{*" + text + "*}";
      case WILDCARD -> "WILDCARD{" + text + "}";
    };
  }

  private static String numericRange(Query.NumericRange range) {
    return "NUMERIC {%s %s @%s %s %s}"
        .formatted(
            number(range.min()),
            range.minOpen() ? "<" : "<=",
            range.field().name(),
            range.maxOpen() ? "<" : "<=",
            number(range.max()));
  }

  private static String circle(Query.GeoRadius circle) {
    return "GEO %s:{%s,%s --> %s m}"
        .formatted(
            circle.field().name(),
            number(circle.longitude()),
            number(circle.latitude()),
            number(circle.meters()));
  }

  private static String shape(Query.ShapeRelation query) {
    Shape shape = query.shape();
    String described = shape.isPoint() ? "POINT" : "POLYGON of " + shape.pointCount() + " points";
    return "GEOSHAPE @" + query.field().name() + ":{" + query.relation() + " " + described + "}";
  }

  private static String vectorRange(Query.VectorRange range) {
    return "VECTOR {Vectors that are within "
        + number(range.radius())
        + " distance radius"
        + vectorDetails(range.field(), range.distanceName());
  }

  private static String vectorDetails(Field field, @Nullable String distanceName) {
    return " in vector index associated with field @"
        + field.name()
        + (distanceName == null ? "}" : ", yields distance as `" + distanceName + "`}");
  }

  private static String number(double value) {
    return new String(Decimals.format(value), StandardCharsets.US_ASCII);
  }
}
