package io.engramdb.node.search.query;

import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.SearchErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Applies {@code $phonetic} to the words of a clause. */
record PhoneticAttribute(boolean enabled, QueryContext context) {

  static Query apply(Query clause, boolean enabled, QueryContext context) {
    context.options.defaults().requireExtended("$phonetic");
    return new PhoneticAttribute(enabled, context).rewrite(clause);
  }

  private Query rewrite(Query query) {
    // Nested attributes visit a clause again.
    context.countTerm();
    return switch (query) {
      case Query.Word word -> rewriteWord(word);
      case Query.And and -> new Query.And(rewriteAll(and.children()), and.slop(), and.inOrder());
      case Query.Or or -> new Query.Or(rewriteAll(or.children()));
      case Query.Not not -> new Query.Not(rewrite(not.child()));
      case Query.Optionally optional -> new Query.Optionally(rewrite(optional.child()));
      case Query.Weighted weighted ->
          new Query.Weighted(rewrite(weighted.child()), weighted.weight());
      default -> query;
    };
  }

  private List<Query> rewriteAll(List<Query> queries) {
    List<Query> rewritten = new ArrayList<>(queries.size());
    for (Query query : queries) {
      rewritten.add(rewrite(query));
    }
    return rewritten;
  }

  /** Words match by their sound by default, so enabling only checks that they can. */
  private Query rewriteWord(Query.Word word) {
    if (!enabled) {
      return new Query.Word(word.fields(), word.word(), word.verbatim(), false, word.synonyms());
    }
    List<Field> fields = Objects.requireNonNullElse(word.fields(), context.definition.fields());
    if (fields.stream().noneMatch(Field::isPhonetic)) {
      throw SearchErrors.of("field does not support phonetics");
    }
    return word;
  }
}
