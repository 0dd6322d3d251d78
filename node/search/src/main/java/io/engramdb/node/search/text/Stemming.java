package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Language;
import io.engramdb.node.search.model.TextOptions;
import org.jspecify.annotations.Nullable;

/** Snowball stems, with a cache of about 2 MB that all indexes share. Thread-safe. */
public final class Stemming {

  /** Anything longer is no word of a language, and some stemmers need quadratic time. */
  private static final int LONGEST_BYTES = 256;

  private static final int LONGEST_CACHED_BYTES = 28;
  private static final int CACHE_BITS = 14;

  /** Entries are immutable, so a race can only cause a miss. */
  private static final @Nullable Entry[] CACHE = new Entry[1 << CACHE_BITS];

  private record Entry(Language language, Bytes word, Bytes stem) {}

  private Stemming() {}

  /** Returns the stem, which may equal the word. */
  public static Bytes stem(Bytes foldedWord, Language language) {
    if (foldedWord.length() > LONGEST_CACHED_BYTES) {
      return compute(foldedWord, language);
    }
    int slot = (foldedWord.hashCode() * 0x9e3779b9) >>> (Integer.SIZE - CACHE_BITS);
    Entry entry = CACHE[slot];
    if (entry == null || entry.language() != language || !entry.word().equals(foldedWord)) {
      entry = new Entry(language, foldedWord, compute(foldedWord, language));
      CACHE[slot] = entry;
    }
    return entry.stem();
  }

  /** Returns the stem under which a word of a document is indexed as well, if there is one. */
  static @Nullable Bytes indexedStem(Bytes foldedWord, Language language, TextOptions options) {
    if (foldedWord.length() < options.minStemBytes()) {
      return null;
    }
    Bytes stem = stem(foldedWord, language);
    return stem.equals(foldedWord) ? null : stem;
  }

  /** Up to the default MINSTEMSIZE, a query stems every word, so that "fry" finds "fries". */
  public static Bytes queryStem(Bytes foldedWord, Language language, TextOptions options) {
    boolean tooShort =
        options.minStemBytes() > TextOptions.DEFAULT.minStemBytes()
            && foldedWord.length() < options.minStemBytes();
    return tooShort ? foldedWord : stem(foldedWord, language);
  }

  private static Bytes compute(Bytes word, Language language) {
    if (language == Language.CHINESE
        || word.length() > LONGEST_BYTES
        || !Utf8.isValid(word.array())) {
      return word;
    }
    String text = word.toString();
    String stem = Snowball.stem(text, language);
    return stem.isEmpty() || stem.equals(text) ? word : Bytes.utf8(stem);
  }
}
