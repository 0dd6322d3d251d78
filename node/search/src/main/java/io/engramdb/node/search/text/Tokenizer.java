package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import java.util.Arrays;

/** Splits text into words, removes their escapes and folds their case. */
public final class Tokenizer {
  private static final boolean[] SEPARATORS = new boolean[256];

  static {
    for (char c : " \t\n\13\f\r!\"#$%&'()*+,-./:;<=>?@[]^`{|}~".toCharArray()) {
      SEPARATORS[c] = true;
    }
  }

  private final byte[] text;
  private byte[] word = new byte[32];
  private int length;
  private int start;
  private int end;

  public Tokenizer(Bytes text) {
    this.text = text.array();
  }

  static boolean isSeparator(byte b) {
    return SEPARATORS[b & 0xff];
  }

  /** Moves to the next word, if there is one. */
  public boolean next() {
    int offset = end;
    while (offset < text.length && isSeparator(text[offset])) {
      offset++;
    }
    start = offset;
    length = 0;
    while (offset < text.length && !isSeparator(text[offset])) {
      if (text[offset] == '\\' && ++offset == text.length) {
        break;
      }
      if (word.length - length < 4) {
        word = Arrays.copyOf(word, length + (length >> 1) + 4);
      }
      int character = Utf8.characterAt(text, offset);
      offset += Utf8.width(character);
      length = Utf8.write(CaseFolding.fold(character), word, length);
    }
    end = offset;
    return length > 0;
  }

  /** Returns a copy of the current word. */
  public Bytes word() {
    return Bytes.copy(word, 0, length);
  }

  /** The offset of the current word in the text. */
  int start() {
    return start;
  }

  /** The offset after the current word. */
  int end() {
    return end;
  }
}
