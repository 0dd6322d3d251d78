package io.engramdb.node.search.spelling;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.search.text.CaseFolding;

/**
 * A word of a dictionary. Its strings have one character for each byte, so they sort like bytes.
 *
 * @param key the folded text, by which words are ordered first
 */
record Word(String text, String key) implements Comparable<Word> {
  static Word of(String text) {
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (each >= 0x80 || (each >= 'A' && each <= 'Z')) {
        return new Word(text, textOf(CaseFolding.fold(Bytes.wrap(bytesOf(text))).array()));
      }
    }
    return new Word(text, text);
  }

  static String textOf(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  static byte[] bytesOf(String text) {
    return text.getBytes(ISO_8859_1);
  }

  @Override
  public int compareTo(Word other) {
    int order = key.compareTo(other.key);
    return order != 0 ? order : text.compareTo(other.text);
  }
}
