package io.engramdb.node.search.text;

/** Reads UTF-8 that may be invalid. A byte outside a valid sequence is a character of its own. */
final class Utf8 {
  private Utf8() {}

  /** Returns the code point at an offset, or the (negative) byte if no valid sequence starts. */
  static int characterAt(byte[] text, int offset) {
    int lead = text[offset];
    if (lead >= 0) {
      return lead;
    }
    int length = Integer.numberOfLeadingZeros(~lead << 24);
    if (length < 2 || length > 4 || length > text.length - offset) {
      return lead;
    }
    int codePoint = lead & (0x7f >> length);
    for (int i = 1; i < length; i++) {
      if ((text[offset + i] & 0xc0) != 0x80) {
        return lead;
      }
      codePoint = (codePoint << 6) | (text[offset + i] & 0x3f);
    }
    boolean surrogate = codePoint >= 0xd800 && codePoint <= 0xdfff;
    boolean valid = width(codePoint) == length && codePoint <= 0x10ffff && !surrogate;
    return valid ? codePoint : lead;
  }

  /** The number of bytes of a result of {@link #characterAt}. */
  static int width(int character) {
    if (character < 0x80) {
      return 1;
    }
    if (character < 0x800) {
      return 2;
    }
    return character < 0x10000 ? 3 : 4;
  }

  /** Writes a result of {@link #characterAt}, and returns the offset after it. */
  static int write(int character, byte[] target, int offset) {
    int width = width(character);
    if (width == 1) {
      target[offset] = (byte) character;
      return offset + 1;
    }
    target[offset] = (byte) ((0xff00 >> width) | (character >> (6 * (width - 1))));
    for (int i = 1; i < width; i++) {
      target[offset + i] = (byte) (0x80 | ((character >> (6 * (width - 1 - i))) & 0x3f));
    }
    return offset + width;
  }

  static boolean isValid(byte[] text) {
    int offset = 0;
    while (offset < text.length) {
      int character = characterAt(text, offset);
      if (character < 0) {
        return false;
      }
      offset += width(character);
    }
    return true;
  }
}
