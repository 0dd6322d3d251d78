package io.engramdb.node.script;

import java.nio.charset.StandardCharsets;
import java.util.BitSet;

/** Splits Lua source into tokens, just finely enough for {@link Lua51Source}. */
final class Lua51Lexer {

  /** The kinds of token. Keywords are names; each other character is a symbol. */
  enum Kind {
    NAME,
    NUMBER,
    STRING,
    SYMBOL,
    END
  }

  private static final int MAX_TEXT_CHARS = 128;

  private final byte[] code;
  private final BitSet redundantBackslashes;
  private Kind kind = Kind.END;
  private String text = "";
  private int start;
  private int position;
  private int previousEnd;

  /** Marks the backslashes that Lua 5.1 ignores, as in {@code "\."}, in the given set. */
  Lua51Lexer(byte[] code, BitSet redundantBackslashes) {
    this.redundantBackslashes = redundantBackslashes;
    this.code = code;
  }

  Kind kind() {
    return kind;
  }

  /** The text of a name or symbol; empty for other tokens. */
  String text() {
    return text;
  }

  int start() {
    return start;
  }

  int end() {
    return position;
  }

  int previousEnd() {
    return previousEnd;
  }

  void advance() {
    previousEnd = position;
    skipSpaceAndComments();
    start = position;
    text = "";
    int first = peek(0);
    if (first < 0) {
      kind = Kind.END;
    } else if (first == '"' || first == '\'') {
      kind = Kind.STRING;
      skipQuoted(first);
    } else if (skipLongBracket()) {
      kind = Kind.STRING;
    } else if (first >= '0' && first <= '9') {
      kind = Kind.NUMBER;
      while (isNamePart(peek(0)) || peek(0) == '.') {
        position++;
      }
    } else {
      kind = isNamePart(first) ? Kind.NAME : Kind.SYMBOL;
      do {
        position++;
      } while (kind == Kind.NAME ? isNamePart(peek(0)) : (first == '.' && peek(0) == '.'));
      text =
          new String(
              code, start, Math.min(position - start, MAX_TEXT_CHARS), StandardCharsets.ISO_8859_1);
    }
  }

  private void skipSpaceAndComments() {
    while (true) {
      if (peek(0) == ' ' || (peek(0) >= '\t' && peek(0) <= '\r')) {
        position++;
      } else if (peek(0) == '-' && peek(1) == '-') {
        position += 2;
        boolean toEndOfLine = !skipLongBracket();
        while (toEndOfLine && peek(0) >= 0 && peek(0) != '\n' && peek(0) != '\r') {
          position++;
        }
      } else {
        return;
      }
    }
  }

  private void skipQuoted(int quote) {
    for (position++; peek(0) >= 0 && peek(0) != quote; position++) {
      if (peek(0) == '\\' && peek(1) >= 0) {
        if ("abfnrtv\\\"'\n\r0123456789".indexOf(peek(1)) < 0) {
          redundantBackslashes.set(position);
        }
        position++;
      }
    }
    position = Math.min(position + 1, code.length);
  }

  private boolean skipLongBracket() {
    int length = bracketLength('[');
    if (length == 0) {
      return false;
    }
    position += length;
    while (peek(0) >= 0 && bracketLength(']') != length) {
      position++;
    }
    position = Math.min(position + length, code.length);
    return true;
  }

  /** The length of a delimiter such as {@code [==[} at this position, or 0. */
  private int bracketLength(char bracket) {
    if (peek(0) != bracket) {
      return 0;
    }
    int length = 1;
    while (peek(length) == '=') {
      length++;
    }
    return peek(length) == bracket ? length + 1 : 0;
  }

  private int peek(int ahead) {
    return position + ahead < code.length ? code[position + ahead] & 0xFF : -1;
  }

  private static boolean isNamePart(int c) {
    return c == '_' || c >= 0x80 || (c > 0 && Character.isLetterOrDigit(c));
  }
}
