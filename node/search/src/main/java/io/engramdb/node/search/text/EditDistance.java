package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import java.util.Arrays;

/** Tests words for a bounded Levenshtein distance from one word, in characters. Not thread-safe. */
final class EditDistance {
  static final int MATCH = 0;
  static final int NO_MATCH = -1;

  private final int[] target;
  private final int limit;

  /** The diagonal band of one row of the distance matrix, with one guard cell at its end. */
  private final int[] band;

  EditDistance(Bytes word, int limit) {
    int[] characters = new int[word.length()];
    int count = 0;
    int offset = 0;
    while (offset < word.length()) {
      characters[count] = Utf8.characterAt(word.array(), offset);
      offset += Utf8.width(characters[count++]);
    }
    target = Arrays.copyOf(characters, count);
    this.limit = limit;
    band = new int[2 * limit + 2];
  }

  /**
   * Returns {@link #MATCH}, {@link #NO_MATCH}, or the length of a prefix of the word with which no
   * match starts.
   */
  int test(byte[] word) {
    int tooFar = limit + 1;
    // Cell i of row r holds the distance between r characters and r + i - limit of the target.
    for (int i = 0; i < band.length; i++) {
      band[i] = i < limit ? tooFar : i - limit;
    }
    int row = 0;
    int offset = 0;
    while (offset < word.length) {
      int character = Utf8.characterAt(word, offset);
      offset += Utf8.width(character);
      if (advance(++row, character) > limit) {
        // An invalid byte may start a valid character in another word.
        return character < 0 ? NO_MATCH : offset;
      }
    }
    int cell = target.length - row + limit;
    return cell >= 0 && cell < band.length && band[cell] <= limit ? MATCH : NO_MATCH;
  }

  /** Computes the next row, and returns its minimum. */
  private int advance(int row, int character) {
    int left = limit + 1;
    int minimum = left;
    for (int i = 0; i < band.length - 1; i++) {
      int column = row + i - limit;
      if (column < 0 || column > target.length) {
        left = limit + 1;
      } else if (column == 0) {
        left = row;
      } else {
        int substituted = band[i] + (target[column - 1] == character ? 0 : 1);
        left = Math.min(substituted, Math.min(left, band[i + 1]) + 1);
      }
      band[i] = left;
      minimum = Math.min(minimum, left);
    }
    return minimum;
  }
}
