package io.engramdb.node.search.text;

/**
 * The encoding of a document's text as ints: each value starts with a marker that names its field,
 * and each word is followed by its phonetic code and its stem, if those are indexed. A code counts
 * as a stem. Stop words are left out.
 */
final class Tokens {
  /** The distance between the values of a document, which keeps phrases within one value. */
  static final int VALUE_GAP = 100;

  private static final int STEM = 1;

  private Tokens() {}

  static int marker(int fieldOrdinal) {
    return ~fieldOrdinal;
  }

  static boolean isMarker(int token) {
    return token < 0;
  }

  static int fieldOrdinal(int marker) {
    return ~marker;
  }

  static int of(int termId, boolean stem) {
    return (termId << 1) | (stem ? STEM : 0);
  }

  /** Must not be applied to a marker. */
  static boolean isStem(int token) {
    return (token & STEM) != 0;
  }

  static int termId(int token) {
    return token >> 1;
  }

  /** Returns the position of a token, given that of the token before it. */
  static int position(int token, int previous) {
    if (isMarker(token)) {
      // Saturates far enough from the end that a document's words still fit.
      return previous < 1 << 30 ? previous + VALUE_GAP : previous + 1;
    }
    return isStem(token) ? previous : previous + 1;
  }
}
