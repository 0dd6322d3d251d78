package io.engramdb.node.search.text;

import static io.engramdb.node.search.text.TextFixture.bytes;
import static io.engramdb.node.search.text.TextFixture.fuzzy;
import static io.engramdb.node.search.text.TextFixture.pattern;
import static io.engramdb.node.search.text.TextFixture.phrase;
import static io.engramdb.node.search.text.TextFixture.word;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.Query.Pattern.Kind;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.QueryMemory;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.node.search.model.SearchErrors;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

class TextIndexTest {
  private final TextFixture texts = new TextFixture("SCHEMA t TEXT u TEXT");

  private static List<Bytes> tokenize(Bytes text) {
    List<Bytes> words = new ArrayList<>();
    Tokenizer tokenizer = new Tokenizer(text);
    while (tokenizer.next()) {
      words.add(tokenizer.word());
    }
    return words;
  }

  private static Bytes hex(String digits) {
    return Bytes.wrap(HexFormat.of().parseHex(digits));
  }

  @Test
  void splitsAtPunctuationUnlessItIsEscaped() {
    assertEquals(
        bytes("a", "b_c", "d-e", "f g", "h\\", "i", "j", "école", "k"),
        tokenize(Bytes.utf8(" A,b_c\td\\-e.f\\ g;h\\\\ i\r\nj\nÉCOLE k\\")));
  }

  @Test
  void foldsCaseInAnyScript() {
    assertEquals(
        Bytes.utf8("привет οδοσ οδοσ ß ı ⱥⱥⱥ k 𐐨"),
        CaseFolding.fold(Bytes.utf8("ПриВЕТ ΟΔΟΣ οδος ẞ ı ȺȺȺ K 𐐀")));
    Bytes folded = Bytes.utf8("déjà");
    assertSame(folded, CaseFolding.fold(folded));
  }

  @Test
  void passesInvalidUtf8Through() {
    // A stray continuation, an overlong A, a surrogate, a code point too high and a cut character.
    String invalid = "80c181eda080f4908080ffe282";
    assertEquals(hex("61" + invalid), CaseFolding.fold(hex("41" + invalid)));
    assertEquals(List.of(hex("61" + invalid), hex("62")), tokenize(hex("41" + invalid + "2042")));
    texts.index.put(0, texts.index.analyze(_ -> List.of(hex("41" + invalid)), Language.ENGLISH));
    assertEquals(List.of(0), texts.find(new Query.Word(null, hex("61" + invalid), false)));
    assertEquals(List.of(0), texts.find(new Query.Fuzzy(null, hex("62" + invalid), 1)));
  }

  @Test
  void dropsStopWordsFromDocumentsAndQueries() {
    texts.put(0, "The dogs of war");
    assertEquals(List.of(0), texts.find(phrase("dogs", "war")));
    assertEquals(List.of(0), texts.find(phrase("Dogs", "OF", "war")));
    assertTrue(texts.search(null).drops(word("The")));
    assertTrue(texts.search(null).drops(phrase("of", "the")));
    assertFalse(texts.search(null).drops(word("unknown")));

    TextFixture none = new TextFixture("STOPWORDS 0 SCHEMA t TEXT");
    none.put(0, "The dogs of war");
    assertEquals(List.of(0), none.find(word("the")));
    assertEquals(List.of(), none.find(phrase("dogs", "war")));
  }

  @Test
  void stemsOnlyPlainWords() {
    texts.put(0, "cities running");
    assertEquals(List.of(0), texts.find(word("city")));
    assertEquals(List.of(0), texts.find(word("run")));
    assertEquals(List.of(), texts.find(new Query.Word(null, Bytes.utf8("run"), true)));
    assertEquals(List.of(), texts.find(phrase("run")));
    assertEquals(List.of(), texts.find(fuzzy("rux", 1)));
    assertEquals(List.of(), texts.find(pattern(Kind.SUFFIX, "iti")));
  }

  @Test
  void stemsEachDocumentInItsLanguage() {
    texts.put(0, "Häuser");
    texts.index.put(1, texts.index.analyze(_ -> bytes("Häuser"), Language.GERMAN));
    assertEquals(List.of(1), texts.find(word("haus")));
    for (Language language : Language.values()) {
      assertEquals(Bytes.utf8("12345"), Stemming.stem(Bytes.utf8("12345"), language));
    }
  }

  @Test
  void restrictsToAnyOfManyFields() {
    TextFixture wide =
        new TextFixture(
            IntStream.range(0, 200)
                .mapToObj(i -> "f" + i + " TEXT")
                .collect(Collectors.joining(" ", "SCHEMA ", "")));
    for (int document = 0; document < 5; document++) {
      int lacking = 195 + document;
      wide.put(
          4 - document,
          IntStream.range(0, 200).mapToObj(i -> i == lacking ? "y" : "x x").toArray(String[]::new));
    }
    Query.Word query =
        new Query.Word(List.of(wide.definition.field("f197")), Bytes.utf8("x"), false);
    assertEquals(List.of(0, 1, 3, 4), wide.find(query));
  }

  @Test
  void indexesEmptyValuesOnlyOnRequest() {
    TextFixture flags = new TextFixture("SCHEMA t TEXT INDEXEMPTY u TEXT v TEXT NOINDEX");
    flags.put(0, "", "x");
    flags.put(1, "x", "", "hidden");
    assertEquals(List.of(0), flags.find(phrase()));
    assertEquals(List.of(0), flags.find(word("")));
    assertEquals(List.of(), flags.find(word("hidden")));
  }

  @Test
  void keepsLongWordsAndLongDocumentsWhole() {
    String word = "x".repeat(100_000);
    texts.put(0, word + "1 " + "filler ".repeat(40_000) + "last words");
    texts.put(1, word + "2 words last");
    assertEquals(List.of(1), texts.find(word(word + "2")));
    assertEquals(List.of(0, 1), texts.find(fuzzy(word, 1)));
    assertEquals(List.of(0), texts.find(phrase("filler", "filler", "last", "words")));
  }

  @Test
  void escapesWildcardsAndNeedsTwoBytesForAPrefix() {
    texts.put(0, "a\\*b");
    texts.put(1, "aéb");
    assertEquals(List.of(0), texts.find(pattern(Kind.WILDCARD, "A\\*b")));
    assertEquals(List.of(0, 1), texts.find(pattern(Kind.WILDCARD, "a?b")));
    assertEquals(List.of(0), texts.find(pattern(Kind.PREFIX, "a*")));
    assertEquals(List.of(), texts.find(pattern(Kind.PREFIX, "")));
  }

  private boolean near(int slop, boolean inOrder, Query... children) {
    Query.And query = new Query.And(List.of(children), slop, inOrder);
    return !texts.search(null).proximity(query, RoaringBitmap.bitmapOf(0)).isEmpty();
  }

  @Test
  void measuresSlopBetweenPhrasesUnionsAndPatterns() {
    texts.put(0, "red big apples of old trees", "green");
    assertTrue(near(0, true, word("red"), phrase("big", "apples"), word("the"), word("old")));
    assertTrue(near(0, false, word("old"), word("red"), phrase("big", "apples")));
    assertFalse(near(0, false, phrase("big", "apples"), word("tree")));
    assertTrue(near(1, false, word("tree"), phrase("big", "apples")));
    assertFalse(near(-1, true, word("tree"), pattern(Kind.PREFIX, "ap")));
    Query union = new Query.Or(List.of(word("red"), word("big")));
    assertTrue(near(0, false, union, word("red"), new Query.Not(word("blue"))));
    assertFalse(near(9, false, word("red"), word("red")));
    assertFalse(near(9, true, word("trees"), word("green")));
    assertTrue(near(-1, true, word("trees"), word("green")));
  }

  @Test
  void scoresLikeRediSearch() {
    texts.put(0, "The quick brown fox jumps over the lazy dog");
    texts.put(1, "quick b c d e f g h i j k l m quick");
    assertEquals(1.0, texts.score(Scorer.TFIDF, 1, "quick"));
    assertEquals(1.0 / 7, texts.score(Scorer.TFIDF_DOCNORM, 0, "quick"));
    assertEquals(0.22471909420069797, texts.score(Scorer.BM25, 1, "quick"));
    assertEquals(2.0, texts.score(Scorer.DISMAX, 1, "quick"));
    assertEquals(1.0, texts.score(Scorer.DISMAX, 0, "jumps"));
    assertEquals(1.0, texts.score(Scorer.DOCSCORE, 1, "quick"));
    assertEquals(0.2292042, texts.score(Scorer.BM25STD, 1, "quick"), 1e-6);
    // The words are two positions apart.
    assertEquals((1 + 1) / 2.0, texts.score(Scorer.TFIDF, 0, "quick", "fox"));
  }

  @Test
  void weightZeroScoresZero() {
    TextFixture weightless = new TextFixture("SCHEMA t TEXT WEIGHT 0");
    weightless.put(0, "word");
    for (Scorer scorer : List.of(Scorer.BM25STD, Scorer.BM25, Scorer.TFIDF, Scorer.TFIDF_DOCNORM)) {
      assertEquals(0, weightless.score(scorer, 0, "word"));
    }
  }

  private void putNumbered(int count) {
    for (int document = 0; document < count; document++) {
      texts.put(document, "common word" + document);
    }
  }

  @Test
  void rareWordsSpareThePostingsOfCommonOnes() {
    putNumbered(5000);
    TextSearch search = texts.search(Scorer.BM25STD);
    RoaringBitmap rare = search.match(word("word4321"), null).documents();
    assertTrue(search.match(word("common"), rare).score(4321) > 0);
    assertEquals(rare, search.match(phrase("common", "word4321"), null).documents());
    assertTrue(search.steps() < 200, "steps: " + search.steps());
  }

  @Test
  void unchangedTextKeepsItsTokens() {
    texts.put(0, "Running dogs");
    IntPages tokens = texts.index.documents.tokens(0);
    texts.put(0, "running, the dogs");
    assertSame(tokens, texts.index.documents.tokens(0));
    texts.put(0, null, "running dogs");
    Query.Word inFirstField =
        new Query.Word(List.of(texts.definition.field("t")), Bytes.utf8("dogs"), false);
    assertEquals(List.of(), texts.find(inFirstField));
  }

  @Test
  void expandsToAllWordsOrFails() {
    putNumbered(5000);
    Query.Words query = pattern(Kind.PREFIX, "word");
    assertEquals(5000, texts.find(query).size());

    QueryBudget small = new QueryBudget(new QueryMemory(20_000), 0);
    TextSearch search = texts.index.search(null, Language.ENGLISH, 5000, small);
    assertSame(
        CommandError.DOES_NOT_FIT, assertThrows(CommandError.class, () -> search.cost(query)));
    small.close();
    for (Query.TextQuery slow : List.of(pattern(Kind.INFIX, "none"), word("common"))) {
      TextSearch ended = texts.index.search(null, Language.ENGLISH, 5000, small);
      assertSame(
          SearchErrors.TIMEOUT, assertThrows(CommandError.class, () -> ended.match(slow, null)));
    }
  }
}
