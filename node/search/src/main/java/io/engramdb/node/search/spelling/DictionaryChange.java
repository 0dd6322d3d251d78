package io.engramdb.node.search.spelling;

import static io.engramdb.node.search.spelling.StoredDictionary.END;
import static io.engramdb.node.search.spelling.StoredDictionary.HEADS;
import static io.engramdb.node.search.spelling.StoredDictionary.PARTS;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CatalogDraft;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.engine.CatalogRow;
import io.engramdb.node.search.spelling.StoredDictionary.Page;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A parsed FT.DICTADD or FT.DICTDEL. It writes only the pages that change, and is immutable. */
public final class DictionaryChange {
  /** Counts each word with one further byte. */
  public static final long MAX_BYTES = 32 << 20;

  /** A new shard receives the whole catalog in one message. */
  private static final long MAX_TOTAL_BYTES = 64 << 20;

  private static final int MAX_DICTIONARIES = 10_000;
  private static final int MAX_WORD_BYTES = 1024;
  private static final int PAGE_BYTES = 8 << 10;

  private final String name;
  private final boolean adds;

  /** Distinct and in order. */
  private final List<Word> words;

  private DictionaryChange(String name, boolean adds, List<Word> words) {
    this.name = name;
    this.adds = adds;
    this.words = words;
  }

  /**
   * Parses {@code COMMAND name word...}. As in RediSearch, an empty word is ignored.
   *
   * @throws CommandError if the name or the words could not be stored
   */
  public static DictionaryChange parse(Args args, boolean adds) {
    if (args.length(1) > MAX_WORD_BYTES) {
      throw CommandError.err("A dictionary's name may not exceed " + MAX_WORD_BYTES + " bytes");
    }
    if (args.sizeBytes() - args.length(0) - args.length(1) + args.count() - 2 > MAX_BYTES) {
      throw tooLarge();
    }
    List<Word> words = new ArrayList<>(args.count());
    for (int i = 2; i < args.count(); i++) {
      String text = args.text(i);
      if (adds && (text.length() > MAX_WORD_BYTES || text.indexOf(END) >= 0)) {
        throw CommandError.err(
            "A dictionary's word may not exceed " + MAX_WORD_BYTES + " bytes, or contain NUL");
      }
      if (!text.isEmpty()) {
        words.add(Word.of(text));
      }
    }
    return new DictionaryChange(args.text(1), adds, words.stream().sorted().distinct().toList());
  }

  public static CommandError tooLarge() {
    return CommandError.err("A dictionary may not exceed " + (MAX_BYTES >> 20) + " MiB");
  }

  /** Returns how many words were added or removed. */
  public int applyTo(CatalogDraft draft) {
    StoredDictionary stored = new StoredDictionary(draft::get, name);
    Rewrite rewrite = new Rewrite(stored);
    if (rewrite.sizeBytes > stored.sizeBytes()) {
      checkLimits(draft, rewrite.sizeBytes);
    }
    rewrite.parts.forEach((part, text) -> draft.put(PARTS, part, text));
    draft.put(HEADS, name, rewrite.head());
    return rewrite.changedWords;
  }

  /** Returns the entries of a new dictionary with these words. */
  public List<CatalogRow> rows() {
    Rewrite rewrite = new Rewrite(new StoredDictionary((_, _) -> "", name));
    List<CatalogRow> rows = new ArrayList<>();
    rewrite.parts.forEach((part, text) -> rows.add(CatalogRow.unordered(PARTS.name(), part, text)));
    rows.add(CatalogRow.unordered(HEADS.name(), name, rewrite.head()));
    return rows;
  }

  private void checkLimits(CatalogDraft draft, long sizeBytes) {
    if (sizeBytes > MAX_BYTES) {
      throw tooLarge();
    }
    Set<String> others = draft.names(HEADS);
    others.remove(name);
    if (others.size() >= MAX_DICTIONARIES) {
      throw CommandError.err("There may be at most " + MAX_DICTIONARIES + " dictionaries");
    }
    long otherBytes =
        others.stream().mapToLong(each -> new StoredDictionary(draft::get, each).sizeBytes()).sum();
    if (otherBytes + sizeBytes > MAX_TOTAL_BYTES) {
      throw CommandError.err(
          "All dictionaries together may not exceed " + (MAX_TOTAL_BYTES >> 20) + " MiB");
    }
  }

  /** The change, evaluated for one state of the dictionary. */
  private final class Rewrite {
    final Map<String, String> parts = new LinkedHashMap<>();
    long sizeBytes;
    int changedWords;
    private final StoredDictionary stored;
    private final List<Page> directory = new ArrayList<>();
    private final BitSet usedNumbers = new BitSet();

    Rewrite(StoredDictionary stored) {
      this.stored = stored;
      sizeBytes = stored.sizeBytes();
      List<Page> old = stored.directory();
      old.forEach(page -> usedNumbers.set(page.number()));
      if (old.isEmpty() && adds && !words.isEmpty()) {
        changedWords = words.size();
        write(newPage(""), words);
      }
      int from = 0;
      for (int i = 0; i < old.size(); i++) {
        int to = from;
        while (to < words.size()
            && (i + 1 == old.size() || words.get(to).key().compareTo(old.get(i + 1).start()) < 0)) {
          to++;
        }
        change(old.get(i), words.subList(from, to));
        from = to;
      }
      if (!directory.equals(old)) {
        StringBuilder text = new StringBuilder();
        directory.forEach(
            page -> text.append(page.number()).append(END).append(page.start()).append(END));
        parts.put(stored.directoryName(), text.toString());
      }
    }

    String head() {
      return directory.isEmpty() ? "" : Long.toString(sizeBytes) + END;
    }

    private void change(Page page, List<Word> given) {
      String text = given.isEmpty() ? "" : stored.textOf(page);
      List<Word> before = StoredDictionary.fields(text).stream().map(Word::of).toList();
      List<Word> after = merge(before, given);
      if (after.size() == before.size()) {
        list(page);
        return;
      }
      changedWords += Math.abs(after.size() - before.size());
      sizeBytes -= text.length();
      write(page, after);
    }

    private List<Word> merge(List<Word> present, List<Word> given) {
      List<Word> merged = new ArrayList<>(present.size() + (adds ? given.size() : 0));
      int next = 0;
      for (Word word : given) {
        while (next < present.size() && present.get(next).compareTo(word) < 0) {
          merged.add(present.get(next++));
        }
        if (next < present.size() && present.get(next).equals(word)) {
          next++;
        }
        if (adds) {
          merged.add(word);
        }
      }
      merged.addAll(present.subList(next, present.size()));
      return merged;
    }

    /** Divides the words evenly among as few pages as they need. */
    private void write(Page first, List<Word> content) {
      long bytes = content.stream().mapToLong(word -> word.text().length() + 1L).sum();
      sizeBytes += bytes;
      long targetBytes = Math.ceilDiv(bytes, Math.max(1, Math.ceilDiv(bytes, PAGE_BYTES)));
      Page page = first;
      StringBuilder text = new StringBuilder();
      String lastKey = "";
      for (Word word : content) {
        if (text.length() >= targetBytes && !word.key().equals(lastKey)) {
          put(page, text.toString());
          text.setLength(0);
          page = newPage(shortestAbove(lastKey, word.key()));
        }
        text.append(word.text()).append(END);
        lastKey = word.key();
      }
      put(page, text.toString());
    }

    private void put(Page page, String text) {
      parts.put(stored.nameOf(page), text);
      if (!text.isEmpty()) {
        list(page);
      }
    }

    private void list(Page page) {
      directory.add(directory.isEmpty() ? new Page(page.number(), "") : page);
    }

    private Page newPage(String start) {
      int number = usedNumbers.nextClearBit(0);
      usedNumbers.set(number);
      return new Page(number, start);
    }
  }

  /** Returns the shortest prefix of a key that is greater than a lesser key. */
  private static String shortestAbove(String lesser, String key) {
    int common = 0;
    while (common < lesser.length() && lesser.charAt(common) == key.charAt(common)) {
      common++;
    }
    return key.substring(0, common + 1);
  }
}
