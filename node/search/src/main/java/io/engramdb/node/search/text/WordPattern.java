package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.model.Query;
import io.engramdb.node.search.model.QueryBudget;
import java.util.Arrays;

/** A compiled {@link Query.Pattern}. It compares bytes, so the caller folds case on both sides. */
public final class WordPattern {
  /** Elements of the pattern besides literal bytes. */
  private static final short ANY_CHARACTER = 256;

  private static final short ANY_TEXT = 257;

  private static final int STEPS_PER_CHECK = 1 << 16;

  private final short[] elements;
  private final Bytes literalPrefix;

  /** The literal bytes after the last wildcard, which reject most words without a scan. */
  private final byte[] literalSuffix;

  private WordPattern(short[] elements) {
    this.elements = elements;
    int first = 0;
    while (first < elements.length && elements[first] < ANY_CHARACTER) {
      first++;
    }
    int last = elements.length;
    while (last > first && elements[last - 1] < ANY_CHARACTER) {
      last--;
    }
    literalPrefix = Bytes.wrap(literal(elements, 0, first));
    literalSuffix = literal(elements, last, elements.length);
  }

  public static WordPattern of(Query.Pattern pattern) {
    Query.Pattern.Kind kind = pattern.kind();
    byte[] text = pattern.text().array();
    short[] elements = new short[text.length + 2];
    int count = 0;
    if (kind == Query.Pattern.Kind.SUFFIX || kind == Query.Pattern.Kind.INFIX) {
      elements[count++] = ANY_TEXT;
    }
    boolean wildcards = kind == Query.Pattern.Kind.WILDCARD;
    int offset = 0;
    while (offset < text.length) {
      byte b = text[offset++];
      if (wildcards && b == '\\' && offset < text.length) {
        elements[count++] = (short) (text[offset++] & 0xff);
      } else if (wildcards && b == '?') {
        elements[count++] = ANY_CHARACTER;
      } else if (!wildcards || b != '*') {
        elements[count++] = (short) (b & 0xff);
      } else if (count == 0 || elements[count - 1] != ANY_TEXT) {
        elements[count++] = ANY_TEXT;
      }
    }
    if (kind == Query.Pattern.Kind.PREFIX || kind == Query.Pattern.Kind.INFIX) {
      elements[count++] = ANY_TEXT;
    }
    return new WordPattern(Arrays.copyOf(elements, count));
  }

  private static byte[] literal(short[] elements, int from, int to) {
    byte[] bytes = new byte[to - from];
    for (int i = from; i < to; i++) {
      bytes[i - from] = (byte) elements[i];
    }
    return bytes;
  }

  /** The bytes with which every match starts. */
  public Bytes literalPrefix() {
    return literalPrefix;
  }

  /** Checks the time only within a long comparison; the caller checks it between words. */
  public boolean matches(byte[] word, QueryBudget budget) {
    int suffixStart = word.length - literalSuffix.length;
    if (suffixStart < literalPrefix.length()
        || !Arrays.equals(word, suffixStart, word.length, literalSuffix, 0, literalSuffix.length)) {
      return false;
    }
    int element = 0;
    int offset = 0;
    // After a mismatch, the last star takes one more character.
    int retryElement = -1;
    int retryOffset = 0;
    for (int steps = 1; offset < word.length; steps++) {
      if (steps % STEPS_PER_CHECK == 0) {
        budget.checkTime();
      }
      int expected = element < elements.length ? elements[element++] : -1;
      if (expected == (word[offset] & 0xff)) {
        offset++;
      } else if (expected == ANY_CHARACTER) {
        offset += Utf8.width(Utf8.characterAt(word, offset));
      } else if (expected == ANY_TEXT) {
        if (element == elements.length) {
          return true;
        }
        retryElement = element;
        retryOffset = offset;
      } else if (retryElement < 0) {
        return false;
      } else {
        retryOffset += Utf8.width(Utf8.characterAt(word, retryOffset));
        element = retryElement;
        offset = retryOffset;
      }
    }
    while (element < elements.length && elements[element] == ANY_TEXT) {
      element++;
    }
    return element == elements.length;
  }
}
