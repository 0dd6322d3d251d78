package io.engramdb.node.search.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.Match;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.Scorer;
import io.engramdb.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/** Compares the index and its structures with brute force, under seeded random changes. */
class TextIndexPropertyTest {
  private static final String[] ENDINGS = {"", "", "", "s", "ing", "ed"};
  private static final String LETTERS = "abdéo";

  private final Random random = new Random(Seeds.or(1));
  private final TextFixture fixture =
      new TextFixture("STOPWORDS 1 the SCHEMA n NUMERIC a TEXT b TEXT WEIGHT 2.5 c TEXT NOSTEM");
  private final List<Field> fields = fixture.definition.fields().subList(1, 4);
  private final TextIndex index = fixture.index;
  private final TextModel model = new TextModel();

  @Test
  void matchesAndScoresEqualBruteForce() {
    long emptyBytes = index.heapBytes();
    int matches = 0;
    // The index grows, shrinks and grows again.
    for (int removalPercent : new int[] {5, 30, 90, 10}) {
      for (int change = 0; change < 700; change++) {
        int document = id(random.nextInt(400));
        if (random.nextInt(100) < removalPercent) {
          index.remove(document);
          model.remove(document);
        } else {
          put(document);
        }
        if (change % 10 == 0) {
          matches += compare(query());
        }
      }
      assertEquals(model.termCount(), index.termCount());
      assertEquals(model.recordCount(), index.recordCount());
    }
    assertTrue(matches > 1000, "the queries find too little to test much: " + matches);
    IntStream.range(0, 400).forEach(number -> index.remove(id(number)));
    assertEquals(0, index.termCount());
    assertEquals(emptyBytes, index.heapBytes());
  }

  /** Some ids lie far apart. */
  private static int id(int number) {
    return number < 380 ? number : number * number;
  }

  private void put(int document) {
    List<TextModel.Value> values = new ArrayList<>();
    for (Field field : fields) {
      for (int count = random.nextInt(3); count > 0; count--) {
        values.add(new TextModel.Value(field, words(random.nextInt(8))));
      }
    }
    model.put(document, values);
    AnalyzedText text =
        index.analyze(
            number ->
                values.stream()
                    .filter(value -> value.field().number() == number)
                    .map(value -> Bytes.utf8(String.join(", ", value.words())))
                    .toList(),
            Language.ENGLISH);
    for (int times = 1 + random.nextInt(2); times > 0; times--) {
      index.put(document, text);
    }
  }

  private List<String> words(int count) {
    return Stream.generate(this::word).limit(count).toList();
  }

  private String word() {
    return switch (random.nextInt(8)) {
      case 0 -> "the";
      case 1, 2, 3 -> (random.nextBoolean() ? "bond" : "load") + ENDINGS[random.nextInt(6)];
      case 4 -> "abodeabode" + letters(LETTERS, 2);
      default -> letters(LETTERS, 1 + random.nextInt(4)) + ENDINGS[random.nextInt(6)];
    };
  }

  private String letters(String alphabet, int count) {
    StringBuilder text = new StringBuilder();
    random.ints(count, 0, alphabet.length()).forEach(i -> text.append(alphabet.charAt(i)));
    return text.toString();
  }

  private Query.TextQuery query() {
    List<Field> scope =
        random.nextBoolean() ? null : fields.stream().filter(_ -> random.nextBoolean()).toList();
    Query.Pattern.Kind kind = List.of(Query.Pattern.Kind.values()).get(random.nextInt(5));
    String pattern =
        kind == Query.Pattern.Kind.WILDCARD ? letters(LETTERS + "?**", 4) : letters(LETTERS, 2);
    return switch (random.nextInt(4)) {
      case 0 -> new Query.Word(scope, Bytes.utf8(word()), random.nextInt(4) == 0);
      case 1 ->
          new Query.Phrase(scope, words(1 + random.nextInt(3)).stream().map(Bytes::utf8).toList());
      case 2 -> new Query.Words(scope, new Query.Pattern(kind, Bytes.utf8(pattern)));
      default -> new Query.Fuzzy(scope, Bytes.utf8(word()), 1 + random.nextInt(3));
    };
  }

  private int compare(Query.TextQuery query) {
    SortedMap<Integer, Double> expected = model.search(query);
    TextSearch search =
        index.search(Scorer.BM25STD, Language.ENGLISH, model.size(), QueryBudget.unlimited());
    assertTrue(search.cost(query) >= expected.size(), query::toString);
    compare(expected, search.match(query, null), query);
    RoaringBitmap candidates = new RoaringBitmap();
    random.ints(1 << random.nextInt(9), 0, 400).forEach(number -> candidates.add(id(number)));
    expected.keySet().removeIf(document -> !candidates.contains(document));
    compare(expected, search.match(query, candidates), query);
    return expected.size();
  }

  private void compare(SortedMap<Integer, Double> expected, Match match, Query query) {
    assertEquals(
        List.copyOf(expected.keySet()),
        match.documents().stream().boxed().toList(),
        query::toString);
    expected.forEach(
        (document, score) -> {
          if (random.nextInt(4) > 0) {
            assertEquals(score, match.score(document), 1e-9, query::toString);
          }
        });
  }

  @Test
  void postingsSurviveSplitsAndMerges() {
    Postings postings = new Postings();
    TreeSet<Integer> expected = new TreeSet<>();
    byte[] counts = {(byte) Postings.fieldCode(1, true, false), 7};
    for (int removalPercent : new int[] {0, 50, 97, 20, 100}) {
      for (int change = 0; change < 6000; change++) {
        int number = removalPercent == 0 && change < 3000 ? change : random.nextInt(4000);
        int document = number < 3900 ? number : number * 500_000;
        if (random.nextInt(100) >= removalPercent) {
          if (expected.add(document)) {
            postings.add(document, document % 3 == 0 ? counts : new byte[0]);
          }
        } else if (expected.ceiling(document) != null) {
          int present = expected.ceiling(document);
          expected.remove(present);
          postings.remove(present);
        }
        assertEquals(expected.isEmpty() ? -1 : expected.last(), postings.lastDocument());
        int target = random.nextInt(4000);
        Integer next = expected.ceiling(target);
        assertEquals(
            next == null ? PostingCursor.END : next,
            new PostingCursor(postings, null).advance(target));
      }
      PostingCursor cursor = new PostingCursor(postings, null);
      for (int document : expected) {
        assertEquals(document, cursor.advance(cursor.document + 1));
        assertEquals(document % 3 == 0, cursor.hasCounts());
      }
      assertTrue(postings.postingBytes() <= 64 + 8L * expected.size());
    }
  }

  @Test
  void dictionarySurvivesSplitsAndMerges() {
    TermTree tree = new TermTree();
    TreeMap<Bytes, Term> expected = new TreeMap<>();
    for (int removalPercent : new int[] {0, 50, 80}) {
      for (int change = 0; change < 12_000; change++) {
        Bytes text = Bytes.utf8(letters("\0aé", 3 + random.nextInt(9)));
        assertEquals(expected.get(text), tree.get(text.array()));
        if (random.nextInt(100) < removalPercent && expected.ceilingKey(text) != null) {
          tree.remove(expected.remove(expected.ceilingKey(text)));
        } else if (!expected.containsKey(text)) {
          expected.put(text, new Term(text.array(), 0));
          tree.add(expected.get(text));
        }
      }
      Bytes from = Bytes.utf8("a");
      List<Term> visited = new ArrayList<>();
      tree.visitFrom(from.array(), visited::add);
      assertEquals(List.copyOf(expected.tailMap(from).values()), visited);
      assertTrue(tree.heapBytes() < 2000 + 40L * expected.size());
    }
    expected.values().forEach(tree::remove);
    assertEquals(0, tree.heapBytes());
  }

  @Test
  void slopEqualsTheBestAssignmentOfDistinctWords() {
    TextFixture texts = new TextFixture("SCHEMA t TEXT");
    List<String> documents = Stream.generate(() -> letters("pqrst", 10)).limit(60).toList();
    for (int i = 0; i < documents.size(); i++) {
      texts.put(i, documents.get(i).replace("", " "));
    }
    for (int round = 0; round < 60; round++) {
      boolean inOrder = random.nextBoolean();
      int slop = random.nextInt(4);
      String wanted = letters("pqrst", 2 + random.nextInt(2));
      if (!inOrder && wanted.length() == 3 && wanted.chars().distinct().count() == 2) {
        continue; // Any other word of the query may stand in for the repeated one.
      }
      List<Query> children =
          wanted.chars().<Query>mapToObj(c -> TextFixture.word(Character.toString(c))).toList();
      RoaringBitmap candidates = new RoaringBitmap();
      RoaringBitmap expected = new RoaringBitmap();
      for (int i = 0; i < documents.size(); i++) {
        String document = documents.get(i);
        if (wanted.chars().allMatch(c -> document.indexOf(c) >= 0)) {
          candidates.add(i);
        }
        if (assigns(document, wanted, new TreeSet<>(), slop, inOrder)) {
          expected.add(i);
        }
      }
      Query.And query = new Query.And(children, slop, inOrder);
      assertEquals(expected, texts.search(null).proximity(query, candidates), query::toString);
    }
  }

  private static boolean assigns(
      String document, String wanted, SortedSet<Integer> taken, int slop, boolean inOrder) {
    if (taken.size() == wanted.length()) {
      return taken.last() - taken.first() + 1 - taken.size() <= slop;
    }
    for (int i = inOrder && !taken.isEmpty() ? taken.last() : 0; i < document.length(); i++) {
      if (document.charAt(i) == wanted.charAt(taken.size()) && taken.add(i)) {
        if (assigns(document, wanted, taken, slop, inOrder)) {
          return true;
        }
        taken.remove(i);
      }
    }
    return false;
  }
}
