package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Match;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.schema.SchemaParser;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A text index with short forms for documents and queries. */
final class TextFixture {
  final IndexDefinition definition;
  final TextIndex index;
  private final Set<Integer> documents = new HashSet<>();

  /** Takes the arguments of FT.CREATE after the name. */
  TextFixture(String arguments) {
    definition = SchemaParser.parse("idx " + arguments);
    index = new TextIndex(definition);
  }

  /** Takes one value for each field, or null. */
  void put(int document, String... values) {
    documents.add(document);
    index.put(
        document,
        index.analyze(
            field ->
                field < values.length && values[field] != null ? bytes(values[field]) : List.of(),
            definition.language()));
  }

  TextSearch search(Scorer scorer) {
    return index.search(scorer, definition.language(), documents.size(), QueryBudget.unlimited());
  }

  List<Integer> find(Query.TextQuery query) {
    return search(null).match(query, null).documents().stream().boxed().toList();
  }

  /** Scores a document for all of the words. */
  double score(Scorer scorer, int document, String... words) {
    TextSearch search = search(scorer);
    List<Query> children = Arrays.stream(words).<Query>map(TextFixture::word).toList();
    double shares = 0;
    for (Query child : children) {
      Match match = search.match((Query.TextQuery) child, null);
      shares += match.score(document);
    }
    return search.finalScore(new Query.And(children, -1, false)).of(document, shares, 1);
  }

  String highlight(Query query, String text, Highlighter.Tags tags, Highlighter.Summary summary) {
    return new Highlighter(definition, query, Language.ENGLISH, QueryBudget.unlimited())
        .apply(definition.fields().getFirst(), Bytes.utf8(text), tags, summary)
        .toString();
  }

  static List<Bytes> bytes(String... texts) {
    return Arrays.stream(texts).map(Bytes::utf8).toList();
  }

  static Query.Word word(String word) {
    return new Query.Word(null, Bytes.utf8(word), false);
  }

  static Query.Phrase phrase(String... words) {
    return new Query.Phrase(null, bytes(words));
  }

  static Query.Words pattern(Query.Pattern.Kind kind, String text) {
    return new Query.Words(null, new Query.Pattern(kind, Bytes.utf8(text)));
  }

  static Query.Fuzzy fuzzy(String word, int distance) {
    return new Query.Fuzzy(null, Bytes.utf8(word), distance);
  }
}
