package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import java.util.Arrays;

/** Folds case one code point at a time, in any script. Bytes that are not UTF-8 stay unchanged. */
public final class CaseFolding {
  /** A letter of its own in Turkish, although its capital is the ASCII one. */
  private static final int DOTLESS_I = 0x131;

  private CaseFolding() {}

  /** Returns the argument itself if nothing changes. */
  public static Bytes fold(Bytes text) {
    byte[] source = text.array();
    int read = 0;
    while (read < source.length) {
      int character = Utf8.characterAt(source, read);
      if (fold(character) != character) {
        break;
      }
      read += Utf8.width(character);
    }
    if (read == source.length) {
      return text;
    }
    byte[] folded = source.clone();
    int length = read;
    while (read < source.length) {
      int character = Utf8.characterAt(source, read);
      read += Utf8.width(character);
      int lower = fold(character);
      if (length + Utf8.width(lower) > folded.length) {
        folded = Arrays.copyOf(folded, length + (length >> 1) + 4);
      }
      length = Utf8.write(lower, folded, length);
    }
    return Bytes.wrap(length == folded.length ? folded : Arrays.copyOf(folded, length));
  }

  /** Folds a result of {@link Utf8#characterAt}. */
  static int fold(int character) {
    if (character < 0x80) {
      return character >= 'A' && character <= 'Z' ? character + ('a' - 'A') : character;
    }
    // The detour unites letters with two lower-case forms, such as sigma.
    return character == DOTLESS_I
        ? character
        : Character.toLowerCase(Character.toUpperCase(character));
  }
}
