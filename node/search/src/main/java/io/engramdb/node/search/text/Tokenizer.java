package io.engramdb.node.search.text;

import io.engramdb.node.base.Bytes;
import java.util.Arrays;

/**
 * Splits text into words, removes their escapes and folds their case. In Chinese text, each
 * ideograph is a word, and punctuation beyond ASCII separates too.
 */
public final class Tokenizer {
  private final byte[] text;
  private final Separators separators;
  private final boolean chinese;
  private byte[] word = new byte[32];
  private int length;
  private int start;
  private int end;

  public Tokenizer(Bytes text) {
    this(text, Separators.DEFAULT, false);
  }

  public Tokenizer(Bytes text, Separators separators, boolean chinese) {
    this.text = text.array();
    this.separators = separators;
    this.chinese = chinese;
  }

  /** Moves to the next word, if there is one. */
  public boolean next() {
    do {
      readWord();
    } while (length == 0 && end < text.length);
    return length > 0;
  }

  private void readWord() {
    int offset = end;
    while (offset < text.length && separators.separatesAt(text, offset)) {
      offset++;
    }
    start = offset;
    length = 0;
    while (offset < text.length && !separators.separatesAt(text, offset)) {
      if (text[offset] == '\\' && ++offset == text.length) {
        break;
      }
      if (word.length - length < 4) {
        word = Arrays.copyOf(word, length + (length >> 1) + 4);
      }
      int character = Utf8.characterAt(text, offset);
      if (chinese && Chinese.endsWord(character)) {
        end = length > 0 ? offset : offset + Utf8.width(character);
        if (length == 0 && Chinese.standsAlone(character)) {
          length = Utf8.write(CaseFolding.fold(character), word, 0);
        }
        return;
      }
      offset += Utf8.width(character);
      length = Utf8.write(CaseFolding.fold(character), word, length);
    }
    end = offset;
  }

  /** Returns a copy of the current word. */
  public Bytes word() {
    return Bytes.copy(word, 0, length);
  }

  /** Returns a tokenizer of the text that follows the current word. */
  Tokenizer rest() {
    Tokenizer rest = new Tokenizer(Bytes.wrap(text), separators, chinese);
    rest.end = end;
    return rest;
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
