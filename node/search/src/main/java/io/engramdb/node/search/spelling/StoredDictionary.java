package io.engramdb.node.search.spelling;

import io.engramdb.node.engine.CatalogKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Reads a dictionary's catalog entries. Every field of them ends in NUL.
 *
 * <ul>
 *   <li>The <em>head</em> has the dictionary's name, and holds the bytes of all pages. Every change
 *       writes it, so concurrent changes of a dictionary are evaluated one after the other.
 *   <li>The <em>directory</em>, {@code pages:NAME}, has each page's number and least possible key.
 *   <li>A <em>page</em>, {@code NUMBER:NAME}, has words in their order. Words with equal keys are
 *       on one page.
 * </ul>
 */
public final class StoredDictionary {
  static final CatalogKind HEADS = new CatalogKind("search-dictionary", true, false);
  static final CatalogKind PARTS = new CatalogKind("search-dictionary-part", true, false);

  /** The kinds that the feature must register. */
  public static final List<CatalogKind> KINDS = List.of(HEADS, PARTS);

  static final char END = '\0';

  /** A line of the directory. The first page's start is empty. */
  record Page(int number, String start) {}

  private final BiFunction<CatalogKind, String, String> entries;
  private final String name;

  /**
   * Refers to a dictionary that need not exist.
   *
   * @param name with one character for each byte
   */
  public StoredDictionary(BiFunction<CatalogKind, String, String> entries, String name) {
    this.entries = entries;
    this.name = name;
  }

  /** The length of all pages; 0 if the dictionary does not exist. */
  long sizeBytes() {
    String head = entries.apply(HEADS, name);
    return head.isEmpty() ? 0 : Long.parseLong(fields(head).getFirst());
  }

  String directoryName() {
    return "pages:" + name;
  }

  String nameOf(Page page) {
    return page.number() + ":" + name;
  }

  List<Page> directory() {
    List<String> fields = fields(sizeBytes() == 0 ? "" : entries.apply(PARTS, directoryName()));
    List<Page> pages = new ArrayList<>(fields.size() / 2);
    for (int i = 0; i < fields.size(); i += 2) {
      pages.add(new Page(Integer.parseInt(fields.get(i)), fields.get(i + 1)));
    }
    return pages;
  }

  String textOf(Page page) {
    return entries.apply(PARTS, nameOf(page));
  }

  /** Returns the words as they are now. It copies none of them. */
  public WordList words() {
    List<Page> pages = directory();
    return new WordList(
        pages.stream().map(Page::start).toList(), pages.stream().map(this::textOf).toList());
  }

  static List<String> fields(String text) {
    List<String> fields = new ArrayList<>();
    for (int start = 0; start < text.length(); ) {
      int end = text.indexOf(END, start);
      fields.add(text.substring(start, end));
      start = end + 1;
    }
    return fields;
  }
}
