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
  private final boolean chinese;
  private final Meter meter;
  private final Map<Bytes, List<Wanted>> words = new HashMap<>();
  private final Map<Bytes, List<Wanted>> stems = new HashMap<>();
  private final List<WantedPattern> patterns = new ArrayList<>();
  private final Map<Bytes, List<Wanted>> sounds = new HashMap<>();

  /** The phrases with Chinese characters, by their first word. Each is marked only as a whole. */
  private final Map<Bytes, List<Sequence>> sequences = new HashMap<>();

  private int count;

  private record Sequence(Wanted wanted, List<Bytes> words) {}

  /** A query word's number, and the offset in the text at which it ends. */
  record Found(int number, int end) {}

  private record Wanted(int number, @Nullable BitSet fields) {}

  private record WantedPattern(Wanted wanted, Predicate<byte[]> test) {}

  WantedWords(
      Query query,
      TextFields fields,
      StopWords stopWords,
      Language language,
      boolean chinese,
      Meter meter) {
    this.chinese = chinese;
    this.fields = fields;
    this.stopWords = stopWords;
    this.language = language;
    this.meter = meter;
    QueryWords.forEachWanted(query, this::add);
  }

  private void add(Query.TextQuery query) {
    BitSet scope = fields.select(query.fields());
    switch (query) {
      case Query.Word word -> addForms(word, scope);
      case Query.Phrase phrase -> addPhrase(QueryWords.ofPhrase(phrase, stopWords), scope);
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

  private void addForms(Query.Word query, @Nullable BitSet scope) {
    Bytes word = CaseFolding.fold(query.word());
    if (stopWords.contains(word)) {
      return;
    }
    Wanted wanted = next(scope);
    put(words, word, wanted);
    if (!query.verbatim()) {
      put(
          stems,
          Stemming.queryStem(word, language, fields.options),
          new Wanted(wanted.number(), fields.stemmedAmong(scope)));
    }
    Bytes code = fields.phoneticCode(query, scope);
    if (code != null) {
      put(sounds, code, wanted);
    }
    for (Bytes synonym : query.synonyms()) {
      meter.reserve(WORD_BYTES);
      put(words, synonym, wanted);
    }
  }

  private void addPhrase(List<Bytes> phrase, @Nullable BitSet scope) {
    if (phrase.stream().anyMatch(Chinese::isCharacter) && chinese) {
      put(sequences, phrase.getFirst(), new Sequence(next(scope), phrase));
    } else {
      phrase.forEach(word -> put(words, word, next(scope)));
    }
  }

  private static <T> void put(Map<Bytes, List<T>> map, Bytes key, T value) {
    map.computeIfAbsent(key, _ -> new ArrayList<>()).add(value);
  }

  /** Finds the longest Chinese phrase that starts with a tokenizer's current word. */
  @Nullable Found findSequence(Bytes foldedWord, Tokenizer at, int ordinal) {
    Found longest = null;
    for (Sequence sequence : sequences.getOrDefault(foldedWord, List.of())) {
      meter.step(1);
      int end =
          TextFields.includes(sequence.wanted().fields(), ordinal) ? endOf(sequence, at) : NONE;
      if (end > (longest == null ? NONE : longest.end())) {
        longest = new Found(sequence.wanted().number(), end);
      }
    }
    return longest;
  }

  private int endOf(Sequence sequence, Tokenizer at) {
    Tokenizer rest = at.rest();
    int matched = 1;
    while (matched < sequence.words().size() && rest.next()) {
      meter.step(rest.end() - rest.start());
      Bytes word = rest.word();
      if (!stopWords.contains(word) && !word.equals(sequence.words().get(matched++))) {
        return NONE;
      }
    }
    return matched == sequence.words().size() ? rest.end() : NONE;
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
      Bytes stem =
          found == NONE ? Stemming.indexedStem(foldedWord, language, fields.options) : null;
      found = stem == null ? found : first(stems.get(stem), ordinal);
    }
    if (found == NONE && !sounds.isEmpty() && fields.isPhonetic(ordinal)) {
      Bytes code = Phonetics.indexedCode(foldedWord);
      found = code == null ? NONE : first(sounds.get(code), ordinal);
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
