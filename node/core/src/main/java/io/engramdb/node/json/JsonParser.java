package io.engramdb.node.json;

import io.engramdb.node.command.CommandError;
import org.jspecify.annotations.Nullable;

/**
 * Validates JSON (RFC 8259) and makes it {@linkplain JsonText canonical}. Canonical text is never
 * longer than its source, so the parser compacts one copy in place and moves nothing for input that
 * is canonical already.
 */
final class JsonParser {
  /** The highest value of {@code json.max-path-limit}. It bounds every recursion over a value. */
  static final int MAX_DEPTH = 512;

  private static final int END = -1;

  /** With a two-digit exponent, a number of at most this length is a finite double. */
  private static final int SURELY_FINITE_BYTES = 200;

  private final Budget budget;
  private final byte[] text;
  private final int maxDepth;
  private @Nullable MemberStack members;
  private int deepest;

  // written <= unmoved <= at. The output is [0, written) followed by [unmoved, at).
  private int written;
  private int unmoved;
  private int at;

  JsonParser(byte[] source, int offset, int length, int maxDepth, Budget budget) {
    this.budget = budget;
    this.maxDepth = maxDepth;
    text = budget.copy(source, offset, offset + length);
  }

  /**
   * Returns the canonical text, whatever its length.
   *
   * @throws CommandError SYNTAXERR, or LIMIT if it is nested too deeply
   */
  JsonText parse() {
    value(0);
    if (token() != END) {
      throw error("trailing characters");
    }
    flush();
    return new JsonText(text, 0, written);
  }

  /** The nesting of the parsed value; 0 for a scalar. */
  int depth() {
    return deepest;
  }

  private void value(int depth) {
    switch (token()) {
      case '"' -> string();
      case '{' -> object(enter(depth));
      case '[' -> array(enter(depth));
      case 't' -> literal(JsonText.TRUE);
      case 'f' -> literal(JsonText.FALSE);
      case 'n' -> literal(JsonText.NULL);
      default -> number();
    }
  }

  private int enter(int depth) {
    if (depth >= maxDepth) {
      throw JsonErrors.TOO_DEEP;
    }
    at++;
    deepest = Math.max(deepest, depth + 1);
    return depth + 1;
  }

  private void array(int depth) {
    if (accept(']')) {
      return;
    }
    do {
      value(depth);
    } while (accept(','));
    expect(']', "expected ',' or ']'");
  }

  private void object(int depth) {
    if (accept('}')) {
      return;
    }
    MemberStack stack = members == null ? new MemberStack(budget) : members;
    members = stack;
    int mark = stack.size();
    do {
      if (token() != '"') {
        throw error("key must be a string");
      }
      int start = outputOffset();
      string();
      stack.push(start, outputOffset());
      expect(':', "expected ':'");
      value(depth);
    } while (accept(','));
    expect('}', "expected ',' or '}'");
    flush();
    written = stack.popObject(mark, text, written);
  }

  private void literal(JsonText word) {
    if (!word.hasText(text, at, Math.min(at + word.length(), text.length))) {
      throw error("expected value");
    }
    at += word.length();
  }

  private void number() {
    int start = at;
    at += peek() == '-' ? 1 : 0;
    if (peek() == '0') {
      at++;
    } else {
      digits(at == start ? "expected value" : "invalid number");
    }
    if (peek() == '.') {
      at++;
      digits("invalid number");
    }
    int exponentDigits = 0;
    if (peek() == 'e' || peek() == 'E') {
      at++;
      at += peek() == '+' || peek() == '-' ? 1 : 0;
      exponentDigits = digits("invalid number");
    }
    if ((exponentDigits > 2 || at - start > SURELY_FINITE_BYTES)
        && Double.isInfinite(JsonNumbers.toDouble(new JsonText(text, start, at)))) {
      throw error("number out of range");
    }
  }

  private int digits(String otherwise) {
    int end = at;
    while (end < text.length && text[end] >= '0' && text[end] <= '9') {
      end++;
    }
    int count = end - at;
    if (count == 0) {
      throw error(otherwise);
    }
    at = end;
    return count;
  }

  private void string() {
    at++;
    while (true) {
      at = Scan.plainEnd(text, at);
      int next = peek();
      if (next == '"') {
        at++;
        return;
      } else if (next == '\\') {
        escape();
      } else if (next >= 0x80) {
        multibyte(next);
      } else {
        throw error(next == END ? "unterminated string" : "control character in a string");
      }
    }
  }

  /** Refuses overlong forms, surrogates and code points above U+10FFFF (RFC 3629). */
  private void multibyte(int lead) {
    if (lead < 0xC2 || lead > 0xF4) {
      throw error("invalid UTF-8");
    }
    int low = lead == 0xE0 ? 0xA0 : lead == 0xF0 ? 0x90 : 0x80;
    int high = lead == 0xED ? 0x9F : lead == 0xF4 ? 0x8F : 0xBF;
    at++;
    for (int left = lead < 0xE0 ? 1 : lead < 0xF0 ? 2 : 3; left > 0; left--) {
      if (peek() < low || peek() > high) {
        throw error("invalid UTF-8");
      }
      at++;
      low = 0x80;
      high = 0xBF;
    }
  }

  private void escape() {
    flush();
    at++;
    int codePoint = peek() == 'u' ? unicodeEscape() : JsonStrings.unescape(peek());
    if (codePoint < 0) {
      throw error("invalid escape");
    }
    unmoved = ++at;
    written = JsonStrings.write(codePoint, text, written);
  }

  /** Stops at the last digit. Returns -1 for a lone surrogate. */
  private int unicodeEscape() {
    char first = hexUnit();
    if (!Character.isSurrogate(first)) {
      return first;
    }
    if (at + 2 >= text.length || text[at + 1] != '\\' || text[at + 2] != 'u') {
      return -1;
    }
    at += 2;
    char second = hexUnit();
    return Character.isSurrogatePair(first, second) ? Character.toCodePoint(first, second) : -1;
  }

  private char hexUnit() {
    int unit = 0;
    for (int i = 0; i < 4; i++) {
      at++;
      int digit = Character.digit(peek(), 16);
      if (digit < 0) {
        throw error("invalid escape");
      }
      unit = unit * 16 + digit;
    }
    return (char) unit;
  }

  private int peek() {
    return at < text.length ? text[at] & 0xFF : END;
  }

  /** Drops whitespace, and returns the next byte. */
  private int token() {
    int next = peek();
    return next > ' ' ? next : dropBlanks();
  }

  private int dropBlanks() {
    flush();
    while (Scan.isBlank(peek())) {
      at++;
    }
    unmoved = at;
    return peek();
  }

  private boolean accept(char wanted) {
    if (token() != wanted) {
      return false;
    }
    at++;
    return true;
  }

  private void expect(char wanted, String otherwise) {
    if (!accept(wanted)) {
      throw error(otherwise);
    }
  }

  private int outputOffset() {
    return written + at - unmoved;
  }

  private void flush() {
    if (written != unmoved) {
      System.arraycopy(text, unmoved, text, written, at - unmoved);
    }
    written = outputOffset();
    unmoved = at;
  }

  private CommandError error(String problem) {
    return JsonErrors.syntax("invalid JSON: " + problem + " at offset " + at);
  }
}
