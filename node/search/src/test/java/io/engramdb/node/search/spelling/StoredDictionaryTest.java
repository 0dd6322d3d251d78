package io.engramdb.node.search.spelling;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CatalogDraft;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.engine.CatalogTable;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.search.model.Meter;
import io.engramdb.node.search.model.QueryBudget;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Dictionaries as catalog entries. */
class StoredDictionaryTest {
  private static final String LETTERS = "abcdeAÉé";

  private final CatalogTable table = new Keyspaces(1, null).catalog();
  private final Random random = new Random(66);
  private long loggedBytes;

  private int change(String name, boolean adds, List<String> words) {
    Args args = Args.of(Stream.concat(Stream.of("", name), words.stream()).toArray(String[]::new));
    CatalogDraft draft = new CatalogDraft(table);
    int count = DictionaryChange.parse(args, adds).applyTo(draft);
    loggedBytes = 0;
    for (CatalogRow row : draft.rows()) {
      loggedBytes += row.encode().length;
      table.apply(row.encode());
    }
    return count;
  }

  private WordList words() {
    return new StoredDictionary(table::get, "d").words();
  }

  private List<String> dump() {
    List<String> words = new ArrayList<>();
    words().forEach((array, offset, length) -> words.add(new String(array, offset, length, UTF_8)));
    return words;
  }

  private String word() {
    return random
        .ints(2 + random.nextInt(8), 0, LETTERS.length())
        .mapToObj(i -> LETTERS.substring(i, i + 1))
        .collect(Collectors.joining());
  }

  @Test
  void behavesAsASetWhilePagesSplitAndVanish() {
    Set<String> model = new HashSet<>();
    for (int round = 0; round < 12; round++) {
      List<String> added = Stream.generate(this::word).limit(1L << round).toList();
      assertEquals(added.stream().filter(model::add).count(), change("d", true, added));
      String start = word().substring(0, 1);
      List<String> removed =
          Stream.concat(
                  Stream.generate(this::word).limit(50),
                  dump().stream().filter(word -> fold(word).startsWith(start)))
              .toList();
      check(model);
      assertEquals(removed.stream().filter(model::remove).count(), change("d", false, removed));
      check(model);
    }
    assertEquals(model.size(), change("d", false, dump()));
    assertEquals(List.of(), table.saveRows());
  }

  private static String fold(String word) {
    return word.toLowerCase(Locale.ROOT);
  }

  private void check(Set<String> model) {
    assertEquals(model, new HashSet<>(dump()));
    assertEquals(model.size(), words().count());
    for (int i = 0; i < 5; i++) {
      String sought = fold(word());
      assertEquals(
          model.stream().anyMatch(word -> fold(word).equals(sought)),
          words().contains(Bytes.utf8(sought)));
      Set<String> similar = new HashSet<>();
      words()
          .forEachSimilar(
              Bytes.utf8(sought),
              1,
              new Meter(QueryBudget.unlimited()),
              word -> similar.add(new String(Word.bytesOf(word), UTF_8)));
      assertEquals(
          model.stream().filter(word -> isNear(fold(word), sought)).collect(Collectors.toSet()),
          similar);
    }
  }

  /** Whether at most one character of each lies between their common start and end. */
  private static boolean isNear(String a, String b) {
    int shorter = Math.min(a.length(), b.length());
    int start = 0;
    while (start < shorter && a.charAt(start) == b.charAt(start)) {
      start++;
    }
    int end = 0;
    while (start + end < shorter
        && a.charAt(a.length() - 1 - end) == b.charAt(b.length() - 1 - end)) {
      end++;
    }
    return Math.max(a.length(), b.length()) - start - end <= 1;
  }

  @Test
  void oneWordLogsOnePage() {
    change("d", true, IntStream.range(0, 50_000).mapToObj(i -> "word" + i).toList());
    assertTrue(loggedBytes > 400_000);
    for (boolean adds : List.of(true, false)) {
      assertEquals(1, change("d", adds, List.of("word2000x")));
      assertTrue(loggedBytes < 10_000, () -> "" + loggedBytes);
    }
  }

  @Test
  void theStoredFormStaysReadable() {
    table.apply(CatalogRow.unordered("search-dictionary", "d", "14\0").encode());
    String part = "search-dictionary-part";
    table.apply(CatalogRow.unordered(part, "pages:d", "1\0\0" + "0\0c\0").encode());
    table.apply(CatalogRow.unordered(part, "1:d", "ant\0Bee\0").encode());
    table.apply(CatalogRow.unordered(part, "0:d", "caf\303\251\0").encode());
    assertEquals(List.of("ant", "Bee", "café"), dump());
    assertEquals(1, change("d", true, List.of("café", "dog")));
    assertEquals("18\0", table.get(StoredDictionary.HEADS, "d"));
  }

  @Test
  void limitsRefuseAWholeChange() {
    change("d", true, List.of("first"));
    assertRefused("d", List.of("a", "b".repeat(1025)), "word may not exceed 1024 bytes");
    assertRefused("d", List.of("a\0b"), "or contain NUL");
    assertRefused("n".repeat(1025), List.of("a"), "name may not exceed 1024 bytes");
    // Only the heads count towards the limits.
    String full = DictionaryChange.MAX_BYTES + "\0";
    for (String name : List.of("full", "fuller")) {
      table.apply(CatalogRow.unordered("search-dictionary", name, full).encode());
    }
    assertRefused("full", List.of("a"), "A dictionary may not exceed 32 MiB");
    assertRefused("d", List.of("a"), "All dictionaries together may not exceed 64 MiB");
    assertEquals(List.of("first"), dump());
    assertEquals(1, change("d", false, List.of("first")));
  }

  private void assertRefused(String name, List<String> words, String reason) {
    CommandError error = assertThrows(CommandError.class, () -> change(name, true, words));
    assertTrue(String.valueOf(error.getMessage()).contains(reason), error::getMessage);
  }
}
