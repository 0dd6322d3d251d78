package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Recognizes the words that a query looks for, without an index. */
final class WantedWords {
  static final int NONE = -1;
  private static final int WORD_BYTES = 256;

  private final TextFields fields;
  private final StopWords stopWords;
  private final Language language;
  private final Meter meter;
  private final Map<Bytes, List<Wanted>> words = new HashMap<>();
  private final Map<Bytes, List<Wanted>> stems = new HashMap<>();
  private final List<WantedPattern> patterns = new ArrayList<>();
  private int count;

  private record Wanted(int number, @Nullable BitSet fields) {}

  private record WantedPattern(Wanted wanted, Predicate<byte[]> test) {}

  WantedWords(Query query, TextFields fields, StopWords stopWords, Language language, Meter meter) {
    this.fields = fields;
    this.stopWords = stopWords;
    this.language = language;
    this.meter = meter;
    QueryWords.forEachWanted(query, this::add);
  }

  private void add(Query.TextQuery query) {
    BitSet scope = fields.select(query.fields());
    switch (query) {
      case Query.Word word -> addWord(CaseFolding.fold(word.word()), word.verbatim(), scope);
      case Query.Phrase phrase ->
          QueryWords.ofPhrase(phrase, stopWords).forEach(word -> addWord(word, true, scope));
      case Query.Words matching -> {
        WordPattern pattern = QueryWords.pattern(matching.pattern());
        if (pattern != null) {
          patterns.add(new WantedPattern(next(scope), text -> pattern.matches(text, meter.budget)));
        }
      }
      case Query.Fuzzy fuzzy -> {
        EditDistance distance = QueryWords.editDistance(fuzzy);
        patterns.add(
            new WantedPattern(next(scope), text -> distance.test(text) == EditDistance.MATCH));
      }
    }
  }

  private void addWord(Bytes word, boolean verbatim, @Nullable BitSet scope) {
    if (stopWords.contains(word)) {
      return;
    }
    Wanted wanted = next(scope);
    words.computeIfAbsent(word, _ -> new ArrayList<>()).add(wanted);
    if (!verbatim) {
      stems
          .computeIfAbsent(Stemming.stem(word, language), _ -> new ArrayList<>())
          .add(new Wanted(wanted.number(), fields.stemmedAmong(scope)));
    }
  }

  private Wanted next(@Nullable BitSet scope) {
    meter.step(16);
    meter.reserve(WORD_BYTES);
    return new Wanted(count++, scope);
  }

  /** Returns the number of the query word that a word of a field matches, or {@link #NONE}. */
  int find(Bytes foldedWord, int ordinal) {
    int found = first(words.get(foldedWord), ordinal);
    if (found == NONE && !stems.isEmpty() && fields.isStemmed(ordinal)) {
      found = first(stems.get(foldedWord), ordinal);
      Bytes stem = found == NONE ? Stemming.indexedStem(foldedWord, language) : null;
      found = stem == null ? found : first(stems.get(stem), ordinal);
    }
    for (int i = 0; found == NONE && i < patterns.size(); i++) {
      meter.step(foldedWord.length());
      WantedPattern pattern = patterns.get(i);
      if (TextFields.includes(pattern.wanted().fields(), ordinal)
          && pattern.test().test(foldedWord.array())) {
        found = pattern.wanted().number();
      }
    }
    return found;
  }

  private int first(@Nullable List<Wanted> candidates, int ordinal) {
    if (candidates != null) {
      for (Wanted wanted : candidates) {
        meter.step(1);
        if (TextFields.includes(wanted.fields(), ordinal)) {
          return wanted.number();
        }
      }
    }
    return NONE;
  }
}
