package io.engramdb.node.search.index;

import io.engramdb.node.search.index.RandomSearches.Clause;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The text of {@link RandomSearches}: the field "title" is stemmed, and "body" is not. */
@NullMarked
final class RandomText {
  private static final List<String> WORDS =
      List.of("run", "running", "dog", "dogs", "cat", "car", "cart", "river", "stone", "école");
  private static final Set<String> STOP_WORDS = Set.of("the", "of");
  private static final Map<String, String> STEMS = Map.of("running", "run", "dogs", "dog");
  private static final List<String> PATTERNS =
      List.of("ca*", "run*", "*er", "*on*", "w'ca?'", "w'r*n*g'");
  private static final Map<String, Set<String>> ONE_EDIT_APART =
      Map.of("cat", Set.of("cat", "car", "cart"), "dig", Set.of("dog"), "stove", Set.of("stone"));

  private final Random random;

  RandomText(Random random) {
    this.random = random;
  }

  /** The meaning of a pattern as a query writes it. */
  static Predicate<String> glob(String pattern) {
    String bare = pattern.replaceAll("^w'|'$", "");
    return Pattern.compile(bare.replace("*", ".*").replace('?', '.')).asMatchPredicate();
  }

  String sentence(int maxWords) {
    return Stream.generate(this::written)
        .limit(1L + random.nextInt(maxWords))
        .collect(Collectors.joining(" "));
  }

  Clause clause() {
    String word = pick(WORDS);
    Predicate<SampleDocument> inTitle = any("title", each -> stem(each).equals(stem(word)));
    Predicate<SampleDocument> inBody = any("body", word::equals);
    return switch (random.nextInt(8)) {
      case 0, 1 -> new Clause(word, inTitle.or(inBody));
      case 2 -> new Clause("@title:" + word, inTitle);
      case 3 -> new Clause("@body:" + word.toUpperCase(Locale.ROOT), inBody);
      case 4 -> pattern(pick(PATTERNS));
      case 5 -> fuzzy(pick(ONE_EDIT_APART.keySet().stream().sorted().toList()));
      case 6 -> phrase(List.of(word, pick(WORDS)));
      default -> near(word, pick(WORDS.stream().filter(each -> !each.equals(word)).toList()));
    };
  }

  private static Clause pattern(String pattern) {
    return new Clause(pattern, any("title", glob(pattern)).or(any("body", glob(pattern))));
  }

  private static Clause fuzzy(String word) {
    return new Clause(
        "@body:%" + word + "%", any("body", ONE_EDIT_APART.getOrDefault(word, Set.of())::contains));
  }

  private static Clause phrase(List<String> phrase) {
    return new Clause(
        "@body:\"" + String.join(" ", phrase) + "\"",
        document -> Collections.indexOfSubList(words(document, "body"), phrase) >= 0);
  }

  private Clause near(String first, String second) {
    int slop = random.nextInt(3);
    boolean inOrder = random.nextBoolean();
    return new Clause(
        String.format(
            Locale.ROOT,
            "(@body:%s @body:%s)=>{$slop: %d; $inorder: %b}",
            first,
            second,
            slop,
            inOrder),
        document -> {
          List<String> words = words(document, "body");
          return follows(words, first, second, slop)
              || (!inOrder && follows(words, second, first, slop));
        });
  }

  private static boolean follows(List<String> words, String first, String second, int slop) {
    for (int i = 0; i < words.size(); i++) {
      if (words.get(i).equals(first)
          && words.subList(i + 1, Math.min(words.size(), i + 2 + slop)).contains(second)) {
        return true;
      }
    }
    return false;
  }

  private static Predicate<SampleDocument> any(String field, Predicate<String> test) {
    return document -> words(document, field).stream().anyMatch(test);
  }

  private static List<String> words(SampleDocument document, String field) {
    return document.values(field).stream()
        .flatMap(text -> Arrays.stream(text.toLowerCase(Locale.ROOT).split(" ")))
        .filter(word -> !STOP_WORDS.contains(word))
        .toList();
  }

  private static String stem(String word) {
    return STEMS.getOrDefault(word, word);
  }

  private String written() {
    return switch (random.nextInt(8)) {
      case 0 -> pick(List.of("the", "Of"));
      case 1 -> pick(WORDS).toUpperCase(Locale.ROOT);
      default -> pick(WORDS);
    };
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
