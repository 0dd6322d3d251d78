package io.engramdb.node.search.suggest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares the tree and its lookups with brute force, and bounds their work. */
class CompletionTest {
  private static final String LETTERS = "abcABéÉ語";
  private static final float[] SCORES = {1, 1, 1, 2, 0, -3, 1e-40f, Float.POSITIVE_INFINITY};

  private final Random random = new Random(66);

  private String word(int maxLength) {
    StringBuilder word = new StringBuilder();
    for (int left = 1 + random.nextInt(maxLength); left > 0; left--) {
      word.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return word.toString();
  }

  private static Suggestion entry(String text, float score) {
    return new Suggestion(text.getBytes(UTF_8), score, Suggestion.NO_PAYLOAD);
  }

  private static List<Suggestion> entriesOf(SuggestionValue value) {
    List<Suggestion> entries = new ArrayList<>();
    Node root = value.root();
    if (root != null) {
      root.forEach(entries::add);
    }
    return entries;
  }

  @Test
  void lookupsEqualBruteForceWhileTheTreeGrowsAndShrinks() {
    SuggestionValue value = new SuggestionValue();
    long emptyBytes = value.sizeBytes();
    Map<String, Suggestion> model = new HashMap<>();
    for (int step = 1; step <= 2000; step++) {
      String text = word(6) + (step % 9 == 0 ? "a".repeat(random.nextInt(99)) : "");
      boolean special = step % 1000 < 20;
      float score = special ? SCORES[random.nextInt(SCORES.length)] : random.nextInt(40) - 30;
      Suggestion entry = entry(text, score);
      value.put(entry, value.find(entry));
      model.put(text, entry);
      if (step % 200 == 0) {
        check(value, model);
      }
    }
    SuggestionValue copy = value.copy();
    List<Suggestion> all = entriesOf(value);
    for (String text : List.copyOf(model.keySet())) {
      value.remove(requireNonNull(model.remove(text)));
      if (model.size() % 200 == 1) {
        check(value, model);
      }
    }
    assertEquals(List.of(), entriesOf(value));
    assertEquals(emptyBytes, value.sizeBytes());
    assertEquals(all, entriesOf(copy));
  }

  private void check(SuggestionValue value, Map<String, Suggestion> model) {
    List<Suggestion> sorted = model.values().stream().sorted(Suggestion::compare).toList();
    assertEquals(sorted, entriesOf(value));
    assertEquals(sorted.size(), value.count());
    for (int i = 0; i < 8; i++) {
      String text = i == 0 ? "" : word(4);
      boolean fuzzy = random.nextBoolean();
      int limit = 1 + random.nextInt(random.nextBoolean() ? 5 : 200);
      Suggestion prefix = entry(text, 0);
      Completion completion = new Completion(requireNonNull(value.root()), prefix, limit, _ -> {});
      if (fuzzy) {
        completion.includeOneEdit();
      }
      List<Completion.Candidate> expected = new ArrayList<>();
      Ranking[] rankings = {new Ranking(prefix, false), new Ranking(prefix, true)};
      for (Suggestion each : sorted) {
        int edits = edits(new String(prefix.key, UTF_8), new String(each.key, UTF_8));
        if (edits <= (fuzzy ? 1 : 0)) {
          expected.add(new Completion.Candidate(each, rankings[edits].of(each)));
        }
      }
      assertEquals(
          expected.stream().sorted().limit(limit).toList(), List.copyOf(completion.result()), text);
    }
  }

  /** The least Levenshtein distance between the prefix and any start of the word. */
  private static int edits(String prefix, String word) {
    int[] row = IntStream.rangeClosed(0, prefix.length()).toArray();
    int least = prefix.length();
    for (int i = 0; i < word.length(); i++) {
      int diagonal = row[0]++;
      for (int j = 1; j < row.length; j++) {
        int substituted = diagonal + (word.charAt(i) == prefix.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(substituted, 1 + Math.min(row[j], row[j - 1]));
      }
      least = Math.min(least, row[prefix.length()]);
    }
    return least;
  }

  @Test
  void aLookupRanksFewOfTheEntriesThatMatch() {
    checkWork(i -> entry("item" + (100_000 + i), 1));
    checkWork(i -> entry("item" + i, -1));
    checkWork(i -> entry("item" + i + "x".repeat(i % 20), random.nextFloat()));
    checkWork(i -> entry("item" + (100_000 + i) + "x".repeat(i % 20), 100 + i % 20));
  }

  private static void checkWork(IntFunction<Suggestion> entries) {
    List<Suggestion> all =
        IntStream.range(0, 15_000).mapToObj(entries).sorted(Suggestion::compare).toList();
    Node root = requireNonNull(Node.of(all));
    for (String prefix : List.of("", "it", "item1", "itme")) {
      Completion completion = new Completion(root, entry(prefix, 0), 5, _ -> {});
      completion.includeOneEdit();
      assertEquals(5, completion.result().size());
      assertTrue(completion.ranked() < 3000, prefix + ": " + completion.ranked());
    }
  }

  @Test
  void theDifferenceNamesOnlyWhatHasChanged() {
    SuggestionValue older = new SuggestionValue();
    for (int i = 0; i < 2000; i++) {
      older.put(entry(String.format(Locale.ROOT, "w%04d", i), 1), null);
    }
    SuggestionValue newer = older.copy();
    newer.remove(requireNonNull(newer.find(entry("w0007", 0))));
    for (Suggestion each : List.of(entry("w1000", 0), entry("w1001", 1), entry("z", 2.5f))) {
      newer.put(each, newer.find(each));
    }
    List<String> commands = new ArrayList<>();
    for (byte[][] command : requireNonNull(newer.commandsFrom(new byte[] {'k'}, older))) {
      StringBuilder line = new StringBuilder();
      List.of(command).forEach(word -> line.append(new String(word, UTF_8)).append(' '));
      commands.add(line.toString().strip());
    }
    assertEquals(
        List.of(
            "FT.SUGADD k w1000 1 PAYLOAD",
            "FT.SUGADD k w1000 -1 INCR PAYLOAD",
            "FT.SUGADD k z 2.5 PAYLOAD",
            "FT.SUGDEL k w0007"),
        commands);
  }
}
