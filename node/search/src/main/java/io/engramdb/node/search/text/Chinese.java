package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Chinese is indexed by single characters, and a word is sought as a phrase of them. A dictionary
 * splits the same characters differently in different sentences, so it only divides queries. A
 * document is therefore found by any part of its text.
 */
public final class Chinese {
  /** Nothing below General Punctuation is specific to Chinese text, except the middle dot. */
  private static final int FIRST_SYMBOL = 0x2000;

  private static final int MIDDLE_DOT = 0xb7;

  /** Shorter runs are one word, and longer ones are no query that anybody has typed. */
  private static final int MIN_DIVIDED = 3;

  private static final int MAX_DIVIDED = 1024;

  private Chinese() {}

  /** Whether a result of {@link Utf8#characterAt} is a word by itself. */
  static boolean standsAlone(int character) {
    return character >= FIRST_SYMBOL
        && (Character.isIdeographic(character)
            || Character.getType(character) == Character.OTHER_SYMBOL);
  }

  /** Whether it stands alone, or is a space or punctuation beyond ASCII. */
  static boolean endsWord(int character) {
    if (character < FIRST_SYMBOL) {
      return character == MIDDLE_DOT;
    }
    return standsAlone(character) || !Character.isLetterOrDigit(character);
  }

  /** Whether Chinese text has other words in place of this one. */
  public static boolean splits(Bytes word) {
    return hasAny(word, Chinese::endsWord);
  }

  public static boolean hasIdeograph(Bytes text) {
    return hasAny(
        text, character -> character >= FIRST_SYMBOL && Character.isIdeographic(character));
  }

  private static boolean hasAny(Bytes word, IntPredicate test) {
    byte[] text = word.array();
    int offset = 0;
    while (offset < text.length) {
      int character = Utf8.characterAt(text, offset);
      if (test.test(character)) {
        return true;
      }
      offset += Utf8.width(character);
    }
    return false;
  }

  /** Whether a token is one character that stands alone. */
  public static boolean isCharacter(Bytes token) {
    return token.length() > 0 && standsAlone(Utf8.characterAt(token.array(), 0));
  }

  /**
   * Splits an unescaped word of a query as a document is split. Separators within a token stay,
   * because they were escaped.
   *
   * @param onToken runs for each token, and may throw
   */
  public static List<Bytes> tokens(Bytes word, Separators separators, Runnable onToken) {
    List<Bytes> tokens = new ArrayList<>();
    byte[] text = word.array();
    int start = 0;
    int offset = 0;
    while (offset <= text.length) {
      int character = offset == text.length ? ' ' : Utf8.characterAt(text, offset);
      int next = offset + Utf8.width(character);
      if (character == ' ' || endsWord(character)) {
        Bytes before = trimmed(text, start, offset, separators);
        if (before.length() > 0) {
          onToken.run();
          tokens.add(before);
        }
        if (standsAlone(character)) {
          onToken.run();
          tokens.add(Bytes.copy(text, offset, next - offset));
        }
        start = next;
      }
      offset = next;
    }
    return tokens;
  }

  private static Bytes trimmed(byte[] text, int from, int to, Separators separators) {
    int start = from;
    int end = to;
    while (start < end && separators.contains(text[start])) {
      start++;
    }
    while (end > start && separators.contains(text[end - 1])) {
      end--;
    }
    return Bytes.copy(text, start, end - start);
  }

  /** Groups tokens into the words of the dictionary. */
  public static List<List<Bytes>> words(List<Bytes> tokens) {
    List<List<Bytes>> words = new ArrayList<>();
    int start = 0;
    while (start < tokens.size()) {
      int end = start + 1;
      while (end < tokens.size()
          && isCharacter(tokens.get(start))
          && isCharacter(tokens.get(end))) {
        end++;
      }
      List<Bytes> run = tokens.subList(start, end);
      if (run.size() < MIN_DIVIDED || run.size() > MAX_DIVIDED) {
        words.add(run);
      } else {
        int first = 0;
        for (int last : ChineseDictionary.wordEnds(join(run).toString())) {
          words.add(run.subList(first, last));
          first = last;
        }
      }
      start = end;
    }
    return words;
  }

  public static Bytes join(List<Bytes> tokens) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    tokens.forEach(token -> text.writeBytes(token.array()));
    return Bytes.wrap(text.toByteArray());
  }
}
