package io.engramdb.node.search.vectorset;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.node.command.DecimalText;
import io.engramdb.node.engine.value.ByteRange;
import java.io.ByteArrayOutputStream;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Reads the literals that filters and JSON attributes have in common. */
final class TextCursor {
  private static final int UNICODE_ESCAPE_BYTES = 6;
  private static final String ESCAPES = "bfnrt";
  private static final String ESCAPED = "\b\f\n\r\t";

  final byte[] text;
  int at;

  TextCursor(byte[] text, int at) {
    this.text = text;
    this.at = at;
  }

  /** Skips white space, and returns the next byte without taking it; -1 at the end. */
  int peek() {
    while (at < text.length && (text[at] == ' ' || (text[at] >= '\t' && text[at] <= '\r'))) {
      at++;
    }
    return at < text.length ? Byte.toUnsignedInt(text[at]) : -1;
  }

  boolean take(char expected) {
    boolean found = peek() == expected;
    at += found ? 1 : 0;
    return found;
  }

  boolean take(String word) {
    if (peek() < 0 || text.length - at < word.length()) {
      return false;
    }
    for (int i = 0; i < word.length(); i++) {
      if (text[at + i] != word.charAt(i)) {
        return false;
      }
    }
    at += word.length();
    return true;
  }

  /** Reads a string, a number, a boolean or null as an {@link Operator}'s value, if one is next. */
  @Nullable Object literal() {
    int next = peek();
    if (next == '"' || next == '\'') {
      return string();
    }
    if (next == '-' || isDigit(next)) {
      return number();
    }
    if (take("true")) {
      return Operator.TRUE;
    }
    if (take("false")) {
      return Operator.FALSE;
    }
    return take("null") ? Operator.NULL : null;
  }

  private static boolean isDigit(int character) {
    return character >= '0' && character <= '9';
  }

  private @Nullable Double number() {
    int from = at++;
    while (at < text.length
        && (isDigit(text[at]) || text[at] == '.' || isExponent(at) || isExponent(at - 1))) {
      at++;
    }
    double number = DecimalText.parse(text, from, at);
    return Double.isNaN(number) ? null : number;
  }

  private boolean isExponent(int index) {
    return text[index] == 'e' || text[index] == 'E';
  }

  /** Passes the string that begins here, and returns whether it has an end. */
  boolean skipString() {
    byte quote = text[at++];
    while (at < text.length && text[at] != quote) {
      at += text[at] == '\\' ? 2 : 1;
    }
    boolean ends = at < text.length;
    at = Math.min(at + 1, text.length);
    return ends;
  }

  /** Reads the string that begins here; null if it has no end. */
  @Nullable ByteRange string() {
    int from = at + 1;
    if (!skipString()) {
      return null;
    }
    int to = at - 1;
    for (int i = from; i < to; i++) {
      if (text[i] == '\\') {
        return ByteRange.of(unescape(from, to));
      }
    }
    return new ByteRange(text, from, to - from);
  }

  /** A backslash before an unknown character stands for nothing. */
  private byte[] unescape(int from, int to) {
    ByteArrayOutputStream plain = new ByteArrayOutputStream(to - from);
    int index = from;
    while (index < to) {
      if (isUnicodeEscape(index, to)) {
        // Two of them may form one character.
        StringBuilder units = new StringBuilder();
        for (; isUnicodeEscape(index, to); index += UNICODE_ESCAPE_BYTES) {
          units.append((char) HexFormat.fromHexDigits(new String(text, index + 2, 4, US_ASCII)));
        }
        plain.writeBytes(units.toString().getBytes(UTF_8));
      } else if (text[index] == '\\') {
        int known = ESCAPES.indexOf(text[index + 1]);
        plain.write(known < 0 ? text[index + 1] : ESCAPED.charAt(known));
        index += 2;
      } else {
        plain.write(text[index++]);
      }
    }
    return plain.toByteArray();
  }

  private boolean isUnicodeEscape(int index, int to) {
    boolean is =
        index + UNICODE_ESCAPE_BYTES <= to && text[index] == '\\' && text[index + 1] == 'u';
    for (int i = 2; is && i < UNICODE_ESCAPE_BYTES; i++) {
      is = HexFormat.isHexDigit(text[index + i]);
    }
    return is;
  }
}
