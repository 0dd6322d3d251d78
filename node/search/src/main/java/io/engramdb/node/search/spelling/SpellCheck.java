package io.engramdb.node.search.spelling;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldUse;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Selection;
import io.engramdb.node.search.query.ArgumentReader;
import io.engramdb.node.search.query.QueryDefaults;
import io.engramdb.node.search.query.QueryOptions;
import io.engramdb.node.search.query.QueryParser;
import io.engramdb.node.search.text.CaseFolding;
import io.engramdb.node.search.text.Chinese;
import io.engramdb.node.search.text.StopWords;
import io.engramdb.node.search.text.Vocabulary;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A parsed FT.SPELLCHECK. Each shard counts the documents of the words that resemble those of the
 * query. A word is correct if any shard has it. Any thread may use the object.
 */
public final class SpellCheck {
  private static final int QUERY = 2;
  private static final int MAX_DISTANCE = 4;

  /** A word in a map, without its bytes. */
  private static final int WORD_BYTES = 128;

  private static final List<String> OPTIONS =
      List.of("DISTANCE", "TERMS", "DIALECT", "PARAMS", "TIMEOUT");

  /** A folded word of the query, and the fields in which it is sought. */
  private record Term(Bytes word, @Nullable List<Field> fields) {}

  private final Map<String, WordList> included = new HashMap<>();
  private final Map<String, WordList> excluded = new HashMap<>();

  /** The distinct terms with their numbers, and the query as such numbers. */
  private final Map<Term, Integer> terms = new LinkedHashMap<>();

  private final List<Integer> sequence = new ArrayList<>();
  private final QueryOptions options;
  private final FieldUse fieldUse;

  /** The index has only single characters of such text, and no words to compare it with. */
  private final boolean skipsChinese;

  /** Release 0.4 counts only the documents that have a word in the queried fields. */
  private final boolean countsAllFields;

  private int distance = 1;

  /**
   * Parses a request, and takes its dictionaries from the catalog. Shard thread only.
   *
   * @throws CommandError if the request is invalid
   */
  public SpellCheck(
      Args args,
      IndexDefinition index,
      QueryDefaults defaults,
      BiFunction<CatalogKind, String, String> catalog,
      LongConsumer reserve) {
    ArgumentReader arguments = new ArgumentReader(args, QUERY, reserve);
    Bytes text = arguments.bytes("QUERY");
    options = new QueryOptions(index, defaults);
    options.keepWordsAsWritten();
    skipsChinese = index.mayHaveChinese();
    countsAllFields = defaults.version().supportsRedis8Forms();
    while (arguments.hasNext()) {
      if (!isAtOption(arguments)) {
        throw arguments.unknownArgument();
      } else if (arguments.accept("DISTANCE")) {
        distance = (int) arguments.integer("DISTANCE", 1, MAX_DISTANCE);
      } else if (arguments.accept("TERMS")) {
        readDictionary(arguments, catalog);
      } else {
        options.read(arguments);
      }
    }
    Query query = QueryParser.parse(text, index, options, reserve).filter();
    collect(query, new StopWords(index), reserve);
    fieldUse = FieldUse.of(new Selection(query, null, index.language(), null, null, 0), index);
  }

  private static boolean isAtOption(ArgumentReader arguments) {
    return OPTIONS.stream().anyMatch(arguments::nextIs);
  }

  private void readDictionary(
      ArgumentReader arguments, BiFunction<CatalogKind, String, String> catalog) {
    boolean includes = arguments.accept("INCLUDE");
    if (!includes && !arguments.accept("EXCLUDE")) {
      throw SearchErrors.of("bad format, TERMS needs INCLUDE or EXCLUDE, and a dictionary");
    }
    String name = Word.textOf(arguments.bytes("TERMS").array());
    Map<String, WordList> target = includes ? included : excluded;
    if (!target.containsKey(name)) {
      WordList words = new StoredDictionary(catalog, name).words();
      if (words.isEmpty()) {
        String shown = name.substring(0, Math.min(name.length(), 128));
        throw new CommandError("Dict", "does not exist: " + shown);
      }
      arguments.reserve(words.heapBytes());
      target.put(name, words);
    }
    // RediSearch's syntax allows further terms, which have no effect.
    while (arguments.hasNext() && !isAtOption(arguments)) {
      var _ = arguments.bytes("TERMS");
    }
  }

  private void collect(Query query, StopWords stopWords, LongConsumer reserve) {
    List<Query> children = List.of();
    List<Bytes> words = List.of();
    switch (query) {
      case Query.Word word -> words = List.of(word.word());
      case Query.Phrase phrase -> words = phrase.words();
      case Query.And and -> children = and.children();
      case Query.Or or -> children = or.children();
      case Query.Not not -> children = List.of(not.child());
      case Query.Optionally optional -> children = List.of(optional.child());
      case Query.Weighted weighted -> children = List.of(weighted.child());
      default -> {}
    }
    for (Bytes word : words) {
      reserve.accept((long) WORD_BYTES + word.length());
      Bytes folded = CaseFolding.fold(word);
      if (folded.length() > 0
          && !stopWords.contains(folded)
          && !(skipsChinese && Chinese.hasIdeograph(folded))) {
        Term term = new Term(folded, ((Query.TextQuery) query).fields());
        sequence.add(terms.computeIfAbsent(term, _ -> terms.size()));
      }
    }
    for (Query child : children) {
      collect(child, stopWords, reserve);
    }
  }

  /** 0 means none, and -1 the default. */
  public long timeoutMs() {
    return options.timeoutMs();
  }

  public FieldUse fieldUse() {
    return fieldUse;
  }

  /** Whether the merge searches dictionaries. */
  public boolean includesDictionaries() {
    return !included.isEmpty();
  }

  /** Computes a shard's part, whose memory stays reserved. */
  public SpellingPart check(Vocabulary vocabulary, Meter meter) {
    List<SpellingPart.Finding> findings = new ArrayList<>();
    for (Term term : terms.keySet()) {
      meter.step(1 + excluded.size());
      meter.budget.reserve(WORD_BYTES);
      boolean correct =
          vocabulary.contains(term.word())
              || excluded.values().stream().anyMatch(words -> words.contains(term.word()));
      Map<Bytes, Long> similar = new HashMap<>();
      if (!correct) {
        vocabulary.forEachSimilar(
            term.word(),
            distance,
            term.fields(),
            (word, inFields, anywhere) -> {
              if (inFields > 0 || countsAllFields) {
                meter.budget.reserve(WORD_BYTES);
                similar.put(word, countsAllFields ? signed(anywhere, inFields > 0) : inFields);
              }
            });
      }
      findings.add(new SpellingPart.Finding(correct, similar));
    }
    return new SpellingPart(vocabulary.documentCount(), findings);
  }

  private static long signed(long documents, boolean inQueriedFields) {
    return inQueriedFields ? documents : -documents;
  }

  public Corrections merge(List<SpellingPart> parts, QueryBudget budget) {
    long documents = parts.stream().mapToLong(SpellingPart::documents).sum();
    List<Corrections.@Nullable Misspelling> byTerm = new ArrayList<>();
    try (Meter meter = new Meter(budget)) {
      for (Term term : terms.keySet()) {
        int number = byTerm.size();
        List<SpellingPart.Finding> findings =
            parts.stream().map(part -> part.findings().get(number)).toList();
        boolean correct = findings.stream().anyMatch(SpellingPart.Finding::correct);
        byTerm.add(correct ? null : misspelling(term.word(), findings, documents, meter));
      }
    }
    List<Corrections.Misspelling> inOrder =
        sequence.stream().flatMap(number -> Stream.ofNullable(byTerm.get(number))).toList();
    // The reply repeats what the query repeats.
    inOrder.forEach(each -> budget.reserve((long) WORD_BYTES * each.alternatives().size()));
    return new Corrections(inOrder);
  }

  /** Adds two counts of a {@link SpellingPart.Finding}. */
  private static long sum(long first, long second) {
    return signed(Math.abs(first) + Math.abs(second), first > 0 || second > 0);
  }

  private Corrections.Misspelling misspelling(
      Bytes word, List<SpellingPart.Finding> findings, long documents, Meter meter) {
    Map<Bytes, Long> counts = new HashMap<>();
    for (SpellingPart.Finding finding : findings) {
      meter.step(1 + finding.similar().size());
      meter.reserve((long) WORD_BYTES * finding.similar().size());
      finding.similar().forEach((similar, count) -> counts.merge(similar, count, SpellCheck::sum));
    }
    counts.values().removeIf(count -> count < 0);
    for (WordList dictionary : included.values()) {
      dictionary.forEachSimilar(
          word,
          distance,
          meter,
          text -> {
            meter.reserve((long) WORD_BYTES + text.length());
            Bytes similar = Bytes.wrap(Word.bytesOf(text));
            counts.putIfAbsent(similar, counts.getOrDefault(CaseFolding.fold(similar), 0L));
          });
    }
    return Corrections.Misspelling.of(word, counts, documents);
  }
}
