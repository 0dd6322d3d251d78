package io.engramdb.node.json;

/** Converts between the content of strings and their canonical text. */
final class JsonStrings {
  private static final String ESCAPED = "\"\\\b\f\n\r\t";
  private static final String LETTERS = "\"\\bfnrt";

  /** The length of an escape with four hexadecimal digits. */
  private static final int LONG_ESCAPE_BYTES = 6;

  private JsonStrings() {}

  /** The character that a backslash and this letter stand for, or -1. */
  static int unescape(int letter) {
    int index = LETTERS.indexOf(letter);
    return index >= 0 ? ESCAPED.charAt(index) : letter == '/' ? '/' : -1;
  }

  /** Writes one character in its canonical form, and returns the offset after it. */
  static int write(int codePoint, byte[] target, int offset) {
    int at = offset;
    if (codePoint >= 0x80) {
      int following = codePoint < 0x800 ? 1 : codePoint < 0x10000 ? 2 : 3;
      target[at++] = (byte) ((0xFF80 >> following) | (codePoint >> (6 * following)));
      while (following-- > 0) {
        target[at++] = (byte) (0x80 | ((codePoint >> (6 * following)) & 0x3F));
      }
    } else if (!needsEscape(codePoint)) {
      target[at++] = (byte) codePoint;
    } else if (ESCAPED.indexOf(codePoint) >= 0) {
      target[at++] = '\\';
      target[at++] = (byte) LETTERS.charAt(ESCAPED.indexOf(codePoint));
    } else {
      target[at++] = '\\';
      target[at++] = 'u';
      for (int shift = 12; shift >= 0; shift -= 4) {
        target[at++] = (byte) Character.forDigit((codePoint >> shift) & 0xF, 16);
      }
    }
    return at;
  }

  private static boolean needsEscape(int unit) {
    return (unit >= 0 && unit < ' ') || unit == '"' || unit == '\\';
  }

  /** Returns the string with this content. It is canonical if the content is valid UTF-8. */
  static JsonText quote(byte[] content, int from, int to, Budget budget) {
    long length = 2L + to - from;
    for (int i = from; i < to; i++) {
      if (needsEscape(content[i])) {
        length += ESCAPED.indexOf(content[i]) >= 0 ? 1 : LONG_ESCAPE_BYTES - 1;
      }
    }
    byte[] text = budget.allocate(length);
    int at = 0;
    text[at++] = '"';
    for (int i = from; i < to; i++) {
      if (needsEscape(content[i])) {
        at = write(content[i], text, at);
      } else {
        text[at++] = content[i];
      }
    }
    text[at] = '"';
    return new JsonText(text);
  }

  /** The length of a string's content in UTF-8. */
  static int contentBytes(JsonText string) {
    int length = 0;
    for (int at = string.from + 1; at < string.to - 1; at += unitBytes(string.bytes, at)) {
      length++;
    }
    return length;
  }

  /** The number of characters of a string. */
  static int codePoints(JsonText string) {
    int count = 0;
    for (int at = string.from + 1; at < string.to - 1; at += unitBytes(string.bytes, at)) {
      count += (string.bytes[at] & 0xC0) == 0x80 ? 0 : 1;
    }
    return count;
  }

  static byte[] decode(JsonText string) {
    byte[] content = new byte[contentBytes(string)];
    int at = string.from + 1;
    for (int i = 0; i < content.length; i++) {
      content[i] = (byte) unit(string.bytes, at);
      at += unitBytes(string.bytes, at);
    }
    return content;
  }

  /** Orders strings by their code points. */
  static int compare(JsonText left, JsonText right) {
    int i = left.from + 1;
    int j = right.from + 1;
    while (i < left.to - 1 && j < right.to - 1) {
      int order = unit(left.bytes, i) - unit(right.bytes, j);
      if (order != 0) {
        return order;
      }
      i += unitBytes(left.bytes, i);
      j += unitBytes(right.bytes, j);
    }
    return (left.to - i) - (right.to - j);
  }

  /** The character at that offset of a canonical string. */
  static int codePointAt(byte[] text, int at) {
    if (text[at] >= 0) {
      return unit(text, at);
    }
    int length = codePointBytes(text, at);
    int codePoint = text[at] & (0x7F >> length);
    for (int i = 1; i < length; i++) {
      codePoint = (codePoint << 6) | (text[at + i] & 0x3F);
    }
    return codePoint;
  }

  /** The length of the text of that character. */
  static int codePointBytes(byte[] text, int at) {
    int lead = text[at] & 0xFF;
    return lead < 0x80 ? unitBytes(text, at) : lead < 0xE0 ? 2 : lead < 0xF0 ? 3 : 4;
  }

  /** The length of the text that stands for one byte of content. */
  private static int unitBytes(byte[] text, int at) {
    return text[at] != '\\' ? 1 : text[at + 1] == 'u' ? LONG_ESCAPE_BYTES : 2;
  }

  /** The byte of content at that offset, unsigned. */
  private static int unit(byte[] text, int at) {
    if (text[at] != '\\') {
      return text[at] & 0xFF;
    }
    return text[at + 1] == 'u'
        ? Character.digit(text[at + 4], 16) * 16 + Character.digit(text[at + 5], 16)
        : unescape(text[at + 1]);
  }
}
