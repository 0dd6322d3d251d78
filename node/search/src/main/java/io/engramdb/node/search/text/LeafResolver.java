package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.QueryLimits;
import io.engramdb.node.search.text.Leaf.ScopedTerm;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the terms of the text queries of one search, once for each of them. */
final class LeafResolver {
  private static final int LEAF_BYTES = 128;
  private static final int TERM_BYTES = 24;

  private final TextIndex index;
  private final Language language;
  private final Meter meter;
  private final IdentityHashMap<Query.TextQuery, Leaf> resolved = new IdentityHashMap<>(4);

  LeafResolver(TextIndex index, Language language, Meter meter) {
    this.index = index;
    this.language = language;
    this.meter = meter;
  }

  boolean drops(Query.TextQuery query) {
    return switch (query) {
      case Query.Word word -> index.stopWords.contains(CaseFolding.fold(word.word()));
      case Query.Phrase phrase -> QueryWords.ofPhrase(phrase, index.stopWords).isEmpty();
      case Query.Words _, Query.Fuzzy _ -> false;
    };
  }

  Leaf resolve(Query.TextQuery query) {
    Leaf leaf = resolved.get(query);
    if (leaf == null) {
      meter.reserve(LEAF_BYTES);
      BitSet fields = index.fields.select(query.fields());
      leaf =
          switch (query) {
            case Query.Word word -> withSynonyms(word, fields);
            case Query.Phrase phrase -> new Leaf(Leaf.Kind.PHRASE, phrase(phrase, fields));
            case Query.Words words -> new Leaf(Leaf.Kind.EXPANSION, matching(words, fields));
            case Query.Fuzzy fuzzy -> new Leaf(Leaf.Kind.EXPANSION, similar(fuzzy, fields));
          };
      resolved.put(query, leaf);
    }
    return leaf;
  }

  private Leaf withSynonyms(Query.Word query, @Nullable BitSet fields) {
    List<ScopedTerm> terms = forms(query, fields);
    int forms = terms.size();
    for (Bytes synonym : query.synonyms()) {
      Term term = index.words.get(synonym.array());
      // A synonym may be the word's stem, which counts once.
      if (term != null && !terms.subList(0, forms).contains(new ScopedTerm(term, fields))) {
        add(terms, term, fields);
      }
    }
    return new Leaf(Leaf.Kind.FORMS, terms, forms);
  }

  private List<ScopedTerm> forms(Query.Word query, @Nullable BitSet fields) {
    List<ScopedTerm> terms = new ArrayList<>(3);
    Bytes word = CaseFolding.fold(query.word());
    if (index.stopWords.contains(word)) {
      return terms;
    }
    add(terms, index.words.get(word.array()), fields);
    Bytes code = index.fields.phoneticCode(query, fields);
    if (code != null) {
      add(terms, index.stems.get(code.array()), fields);
    }
    BitSet stemmed = index.fields.stemmedAmong(fields);
    if (!query.verbatim() && (stemmed == null || !stemmed.isEmpty())) {
      Bytes stem = Stemming.queryStem(word, language, index.fields.options);
      // Stems are indexed only in stemmed fields.
      add(terms, index.stems.get(stem.array()), fields);
      if (!stem.equals(word)) {
        add(terms, index.words.get(stem.array()), stemmed);
      }
    }
    return terms;
  }

  private List<ScopedTerm> phrase(Query.Phrase query, @Nullable BitSet fields) {
    List<ScopedTerm> terms = new ArrayList<>();
    List<Bytes> words = QueryWords.ofPhrase(query, index.stopWords);
    for (Bytes word : words) {
      add(terms, index.words.get(word.array()), fields);
    }
    return terms.size() == words.size() ? terms : List.of();
  }

  private List<ScopedTerm> matching(Query.Words query, @Nullable BitSet fields) {
    List<ScopedTerm> terms = new ArrayList<>();
    WordPattern pattern = QueryWords.pattern(query.pattern());
    if (pattern == null) {
      return terms;
    }
    byte[] prefix = pattern.literalPrefix().array();
    index.words.visitFrom(
        prefix,
        term -> {
          byte[] text = term.text;
          if (text.length < prefix.length
              || !Arrays.equals(text, 0, prefix.length, prefix, 0, prefix.length)) {
            return false;
          }
          meter.step(1 + text.length);
          if (text.length > 0 && pattern.matches(text, meter.budget)) {
            add(terms, term, fields);
            QueryLimits.checkExpansions(terms.size(), query.pattern().maxExpansions());
          }
          return true;
        });
    return terms;
  }

  private List<ScopedTerm> similar(Query.Fuzzy query, @Nullable BitSet fields) {
    List<ScopedTerm> terms = new ArrayList<>();
    Vocabulary.wordsOf(index)
        .forEachSimilar(
            CaseFolding.fold(query.word()),
            query.distance(),
            meter,
            term -> {
              add(terms, term, fields);
              QueryLimits.checkExpansions(terms.size(), query.maxExpansions());
            });
    return terms;
  }

  private void add(List<ScopedTerm> terms, @Nullable Term term, @Nullable BitSet fields) {
    meter.step(16);
    if (term != null) {
      meter.reserve(TERM_BYTES);
      terms.add(new ScopedTerm(term, fields));
    }
  }
}
