package io.engramdb.node.search.spelling;

import static io.engramdb.node.search.spelling.StoredDictionary.END;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.text.SortedWords;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;

/** The words of a dictionary at one moment. It searches the pages in place. Thread-safe. */
public final class WordList implements SortedWords<String> {
  private static final int PAGE_BYTES = 64;

  /** Receives a word as a range of an array. */
  @FunctionalInterface
  public interface Visitor {
    void word(byte[] array, int offset, int length);
  }

  private final List<String> starts;
  private final List<String> pages;

  WordList(List<String> starts, List<String> pages) {
    this.starts = starts;
    this.pages = pages;
  }

  boolean isEmpty() {
    return pages.isEmpty();
  }

  /** Without the pages, which belong to the catalog. */
  long heapBytes() {
    return starts.stream().mapToLong(start -> (long) PAGE_BYTES + start.length()).sum();
  }

  public int count() {
    return pages.stream().mapToInt(page -> (int) page.chars().filter(c -> c == END).count()).sum();
  }

  /** Passes the words in their order. */
  public void forEach(Visitor visitor) {
    for (String page : pages) {
      byte[] bytes = Word.bytesOf(page);
      for (int start = 0; start < bytes.length; ) {
        int end = page.indexOf(END, start);
        visitor.word(bytes, start, end - start);
        start = end + 1;
      }
    }
  }

  /** Whether a word is equal to this one after folding. */
  boolean contains(Bytes folded) {
    if (isEmpty()) {
      return false;
    }
    String key = Word.textOf(folded.array());
    String page = pages.get(pageOf(key));
    int offset = seek(page, key);
    return offset < page.length() && wordAt(page, offset).key().equals(key);
  }

  @Override
  public void visitFrom(byte[] from, BiPredicate<byte[], String> visitor) {
    String key = Word.textOf(from);
    int first = pageOf(key);
    for (int index = first; index < pages.size(); index++) {
      String page = pages.get(index);
      for (int offset = index == first ? seek(page, key) : 0; offset < page.length(); ) {
        Word word = wordAt(page, offset);
        if (!visitor.test(Word.bytesOf(word.key()), word.text())) {
          return;
        }
        offset += word.text().length() + 1;
      }
    }
  }

  private int pageOf(String key) {
    int found = Collections.binarySearch(starts, key);
    return found >= 0 ? found : Math.max(0, -found - 2);
  }

  /** Returns the offset of the first word whose key is not less, or the page's length. */
  private static int seek(String page, String key) {
    int low = 0;
    int high = page.length();
    while (low < high) {
      int start = page.lastIndexOf(END, ((low + high) >>> 1) - 1) + 1;
      Word word = wordAt(page, start);
      if (word.key().compareTo(key) < 0) {
        low = start + word.text().length() + 1;
      } else {
        high = start;
      }
    }
    return low;
  }

  private static Word wordAt(String page, int offset) {
    return Word.of(page.substring(offset, page.indexOf(END, offset)));
  }
}
