package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import java.nio.charset.StandardCharsets;
import org.apache.commons.codec.language.DoubleMetaphone;
import org.jspecify.annotations.Nullable;

/** The only class that refers to Commons Codec, which is loaded with the first PHONETIC field. */
final class Phonetics {
  /** As in RediSearch, because shorter words have the sound of too many others. */
  private static final int SHORTEST_INDEXED_BYTES = 3;

  /** A code has four letters, so the rest of a long word does not matter. */
  private static final int READ_BYTES = 64;

  /** No stem starts with it, so codes can be kept among the stems. */
  static final byte MARK = (byte) 0xff;

  private static final DoubleMetaphone ENCODER = new DoubleMetaphone();

  private Phonetics() {}

  /** Returns the primary code of a word as a term, or null if it has no Latin sounds. */
  static @Nullable Bytes code(Bytes word) {
    String text =
        new String(word.array(), 0, Math.min(word.length(), READ_BYTES), StandardCharsets.UTF_8);
    String code = ENCODER.doubleMetaphone(text);
    if (code == null || code.isBlank()) {
      return null;
    }
    byte[] term = ("<" + code).getBytes(StandardCharsets.US_ASCII);
    term[0] = MARK;
    return Bytes.wrap(term);
  }

  /** Returns the code under which a word of a document is indexed as well, if there is one. */
  static @Nullable Bytes indexedCode(Bytes word) {
    return word.length() < SHORTEST_INDEXED_BYTES ? null : code(word);
  }
}
