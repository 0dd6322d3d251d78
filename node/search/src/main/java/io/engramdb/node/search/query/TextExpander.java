package io.engramdb.node.search.query;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.model.Synonyms;
import io.engramdb.node.search.text.CaseFolding;
import io.engramdb.node.search.text.Chinese;
import io.engramdb.node.search.text.Separators;
import io.engramdb.node.search.text.StopWords;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives words their synonyms, and turns Chinese text into phrases of {@linkplain Chinese
 * characters}.
 */
final class TextExpander {

  private final QueryContext context;
  private final IndexDefinition index;
  private final boolean asksChinese;
  private @Nullable StopWords stopWords;

  TextExpander(QueryContext context) {
    this.context = context;
    index = context.definition;
    asksChinese = context.options.language() == Language.CHINESE;
  }

  Query expand(Query query) {
    if (!(query instanceof Query.TextQuery text) || !context.options.expandsText()) {
      return query;
    }
    if (!isSplit(text)) {
      return text instanceof Query.Word word ? withSynonyms(word) : text;
    }
    if (text instanceof Query.Word word && tokens(word.word()).isEmpty()) {
      // Punctuation only separates. The evaluation drops an empty union, like a stop word.
      return new Query.Or(List.of());
    }
    Query split = split(text);
    boolean allChinese = index.language() == Language.CHINESE && index.languageField() == null;
    List<Query> forms = new ArrayList<>(List.of(split));
    if (!allChinese && !(split instanceof Query.Word word && word.word().equals(textOf(text)))) {
      // Documents of other languages have the text as one word.
      forms.add(
          text instanceof Query.Word word && !Chinese.hasIdeograph(word.word())
              ? withSynonyms(word)
              : text);
    }
    return anyOf(forms);
  }

  private boolean isSplit(Query.TextQuery query) {
    return query instanceof Query.Phrase phrase
        ? phrase.words().stream().anyMatch(this::splits)
        : splits(textOf(query));
  }

  /** In other languages, a symbol such as that of a currency stays a part of its word. */
  private boolean splits(Bytes word) {
    return asksChinese
        ? Chinese.splits(word)
        : index.mayHaveChinese() && Chinese.hasIdeograph(word);
  }

  private static Bytes textOf(Query.TextQuery query) {
    return switch (query) {
      case Query.Word word -> word.word();
      case Query.Phrase phrase -> Chinese.join(phrase.words());
      case Query.Words words -> words.pattern().text();
      case Query.Fuzzy fuzzy -> fuzzy.word();
    };
  }

  private Query split(Query.TextQuery query) {
    List<Field> fields = query.fields();
    return switch (query) {
      case Query.Word word ->
          word.verbatim() || !(asksChinese || Chinese.hasIdeograph(word.word()))
              ? sequence(fields, tokens(word.word()))
              : divide(word);
      case Query.Phrase phrase ->
          sequence(fields, phrase.words().stream().flatMap(word -> tokens(word).stream()).toList());
      case Query.Words words -> pattern(fields, words.pattern());
      case Query.Fuzzy fuzzy -> {
        if (index.language() == Language.CHINESE || (asksChinese && index.mayHaveChinese())) {
          throw SearchErrors.of("ERR Fuzzy matching of Chinese text is not supported");
        }
        yield sequence(fields, tokens(fuzzy.word()));
      }
    };
  }

  /** All words of the text must occur. Its own synonyms count, even if it has several words. */
  private Query divide(Query.Word text) {
    List<Bytes> tokens = tokens(text.word());
    List<List<Bytes>> words = Chinese.words(tokens);
    List<Query> parts = new ArrayList<>();
    for (List<Bytes> word : words) {
      Bytes joined = Chinese.join(word);
      if (isStopWord(joined) || !Chinese.splits(joined)) {
        parts.add(withSynonyms(new Query.Word(text.fields(), joined, false)));
      } else {
        parts.add(orSynonyms(sequence(text.fields(), word), text.fields(), synonymsOf(joined)));
      }
    }
    Query all = allOf(parts, context.options.slop(), context.options.inOrder());
    return words.size() > 1 ? orSynonyms(all, text.fields(), synonymsOf(text.word())) : all;
  }

  /** Consecutive tokens. */
  private Query sequence(@Nullable List<Field> fields, List<Bytes> tokens) {
    if (tokens.isEmpty()) {
      return new Query.None();
    }
    Query split =
        tokens.size() == 1
            ? new Query.Word(fields, tokens.getFirst(), true)
            : new Query.Phrase(fields, tokens);
    if (index.mayHaveChinese()) {
      return split;
    }
    // Only the query is Chinese, so its words lie within the long words of the documents.
    return new Query.Or(
        List.of(split, matching(fields, Query.Pattern.Kind.INFIX, Chinese.join(tokens))));
  }

  /**
   * Characters match anywhere, so a star next to one has no effect. Within a wildcard pattern, it
   * stands for any number of characters, and a question mark for at most one.
   */
  private Query pattern(@Nullable List<Field> fields, Query.Pattern pattern) {
    String text = pattern.text().toString();
    String literal = text.replaceAll("[*?\\\\]", "\\\\$0");
    String wildcard =
        switch (pattern.kind()) {
          case PREFIX -> literal + "*";
          case SUFFIX -> "*" + literal;
          case INFIX -> "*" + literal + "*";
          case EXACT -> literal;
          case WILDCARD -> text;
        };
    List<Query> parts = new ArrayList<>();
    List<Bytes> run = new ArrayList<>();
    int slop = 0;
    List<Bytes> tokens =
        Chinese.tokens(Bytes.utf8(wildcard), Separators.SPACES, context::countTerm);
    for (int i = 0; i < tokens.size(); i++) {
      Bytes token = tokens.get(i);
      if (Chinese.isCharacter(token)) {
        run.add(token);
        continue;
      }
      endRun(fields, run, parts);
      String gap = token.toString();
      boolean inner = i > 0 && i + 1 < tokens.size();
      if (!gap.chars().allMatch(c -> c == '*' || c == '?')) {
        parts.add(matching(fields, Query.Pattern.Kind.WILDCARD, token));
      } else if (inner) {
        slop = slop < 0 || gap.contains("*") ? -1 : slop + gap.length();
      }
    }
    endRun(fields, run, parts);
    return allOf(parts, slop, true);
  }

  private Query matching(@Nullable List<Field> fields, Query.Pattern.Kind kind, Bytes text) {
    return new Query.Words(fields, new Query.Pattern(kind, text, context.limits().maxExpansions()));
  }

  private void endRun(@Nullable List<Field> fields, List<Bytes> run, List<Query> parts) {
    if (!run.isEmpty()) {
      parts.add(sequence(fields, List.copyOf(run)));
      run.clear();
    }
  }

  private Query withSynonyms(Query.Word word) {
    List<Bytes> synonyms = word.verbatim() ? List.of() : synonymsOf(word.word());
    Expander expander = context.options.expander();
    if (synonyms.isEmpty()) {
      return expander.restrict(word);
    }
    Query whole =
        expander.restrict(
            new Query.Word(word.fields(), word.word(), false, word.phonetic(), synonyms));
    return orSynonyms(whole, word.fields(), synonyms.stream().filter(this::splits).toList());
  }

  private Query orSynonyms(Query query, @Nullable List<Field> fields, List<Bytes> synonyms) {
    List<Query> forms = new ArrayList<>(List.of(query));
    for (Bytes synonym : synonyms) {
      forms.add(new Query.Weighted(sequence(fields, tokens(synonym)), Synonyms.WEIGHT));
    }
    return anyOf(forms);
  }

  private List<Bytes> synonymsOf(Bytes word) {
    return index.synonyms().isEmpty()
            || !context.options.expander().usesSynonyms()
            || isStopWord(word)
        ? List.of()
        : index.synonyms().find(CaseFolding.fold(word), context::countTerm);
  }

  private boolean isStopWord(Bytes word) {
    if (stopWords == null) {
      stopWords = new StopWords(index);
    }
    return stopWords.contains(CaseFolding.fold(word));
  }

  private List<Bytes> tokens(Bytes word) {
    return Chinese.tokens(word, Separators.of(index), context::countTerm);
  }

  private static Query anyOf(List<Query> forms) {
    return forms.size() == 1 ? forms.getFirst() : new Query.Or(forms);
  }

  private static Query allOf(List<Query> parts, int slop, boolean inOrder) {
    return switch (parts.size()) {
      case 0 -> new Query.None();
      case 1 -> parts.getFirst();
      default -> new Query.And(parts, slop, inOrder);
    };
  }
}
