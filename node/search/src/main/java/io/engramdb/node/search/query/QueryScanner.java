package io.engramdb.node.search.query;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.text.Separators;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A position in a query string, and the lexical rules: words, escapes, quotes and separators. */
final class QueryScanner {
  static final int END = -1;

  /** Outside brackets and braces, all other punctuation only separates words. */
  private static final String OPERATORS = "\"|(){}[]:;-~*%";

  /** These keep their meaning within a word, whatever the index's punctuation. */
  private static final String WORD_ENDS = "\"|()*%";

  private final byte[] text;

  /** Null unless the index has a PUNCTUATION of its own. */
  private final @Nullable Separators separators;

  private int position;

  QueryScanner(Bytes text, @Nullable Separators separators) {
    this.separators = separators;
    this.text = text.array();
  }

  int position() {
    return position;
  }

  void moveTo(int offset) {
    position = offset;
  }

  int at(int offset) {
    return offset >= 0 && offset < text.length ? text[offset] & 0xff : END;
  }

  /** Skips white space, and returns the next byte. */
  int peek() {
    position = afterSpaces(position);
    return at(position);
  }

  int afterSpaces(int offset) {
    int at = offset;
    while (isSpace(at(at))) {
      at++;
    }
    return at;
  }

  boolean accept(char c) {
    boolean found = peek() == c;
    if (found) {
      position++;
    }
    return found;
  }

  void expect(char c) {
    if (!accept(c)) {
      throw syntaxError();
    }
  }

  /** Consumes the next word if it is this keyword, in any case. */
  boolean acceptKeyword(String upperCase) {
    int start = afterSpaces(position);
    for (int i = 0; i < upperCase.length(); i++) {
      int c = at(start + i);
      if ((c >= 'a' && c <= 'z' ? c - 'a' + 'A' : c) != upperCase.charAt(i)) {
        return false;
      }
    }
    if (isWordAt(start + upperCase.length())) {
      return false;
    }
    position = start + upperCase.length();
    return true;
  }

  /** Consumes {@code =>} and the given bracket, if both follow. */
  boolean acceptArrow(char bracket) {
    if (peek() != '=' || at(position + 1) != '>' || at(afterSpaces(position + 2)) != bracket) {
      return false;
    }
    position = afterSpaces(position + 2) + 1;
    return true;
  }

  /**
   * Skips whatever only separates words, and returns the next byte.
   *
   * @param singleQuotes whether they can enclose a phrase
   */
  int peekToken(boolean singleQuotes) {
    while (position < text.length && !isTokenAt(position, singleQuotes)) {
      position++;
    }
    return at(position);
  }

  private boolean isTokenAt(int offset, boolean singleQuotes) {
    int c = at(offset);
    return startsTextAt(offset)
        || switch (c) {
          case ' ' -> false;
          case '@', '$' -> isWordAt(offset + 1);
          case '=' -> at(offset + 1) == '>';
          // An apostrophe within or after a word opens no phrase.
          case '\'' -> singleQuotes && !isWordByte(at(offset - 1)) && closingQuote(offset) != END;
          default -> OPERATORS.indexOf(c) >= 0;
        };
  }

  boolean isWordAt(int offset) {
    int c = at(offset);
    return isWordByte(c) || (c == '\\' && offset + 1 < text.length);
  }

  /** Whether a word of text starts here. Unlike a name, it follows the index's punctuation. */
  boolean startsTextAt(int offset) {
    if (separators == null) {
      return isWordAt(offset);
    }
    int c = at(offset);
    boolean isSyntax =
        OPERATORS.indexOf(c) >= 0 || c == '\'' || ((c == '@' || c == '$') && isWordAt(offset + 1));
    return !isSyntax && isTextAt(offset, false);
  }

  /** Within quotes, only the index's punctuation ends a word. */
  boolean isTextAt(int offset, boolean quoted) {
    int c = at(offset);
    if (separators == null || c == END) {
      return isWordAt(offset);
    }
    int next = at(offset + 1);
    if (c == '\\') {
      return next != END
          && !(separators.contains((byte) c)
              && isWordByte(next)
              && !separators.contains((byte) next));
    }
    boolean isSyntax = WORD_ENDS.indexOf(c) >= 0 || (c == '=' && next == '>');
    return !separators.contains((byte) c) && (quoted || !isSyntax);
  }

  /** The end of an unquoted word of text. */
  int textEnd(int offset) {
    return textEnd(offset, text.length, false);
  }

  private int textEnd(int offset, int limit, boolean quoted) {
    int at = offset;
    while (at < limit && isTextAt(at, quoted)) {
      at += text[at] == '\\' ? 2 : 1;
    }
    return at;
  }

  /** Reads the word of text at the position, without its escapes. */
  Bytes text() {
    if (!startsTextAt(position)) {
      throw syntaxError();
    }
    int start = position;
    position = textEnd(start);
    return unescaped(start, position);
  }

  /** Reads a word of a phrase. */
  Bytes quotedText(int closingQuote) {
    int start = position;
    position = textEnd(start, closingQuote, true);
    return unescaped(start, position);
  }

  boolean isParameterAt(int offset) {
    return at(offset) == '$' && isWordAt(offset + 1);
  }

  int wordEnd(int offset) {
    int at = offset;
    while (isWordAt(at)) {
      at += text[at] == '\\' ? 2 : 1;
    }
    return at;
  }

  /** Reads the word at the position, without its escapes. */
  Bytes word() {
    if (!isWordAt(position)) {
      throw syntaxError();
    }
    int start = position;
    position = wordEnd(start);
    return unescaped(start, position);
  }

  /** Returns the offset of the unescaped quote that closes the one at this offset, or END. */
  int closingQuote(int offset) {
    for (int at = offset + 1; at < text.length; at += text[at] == '\\' ? 2 : 1) {
      if (text[at] == text[offset]) {
        return at;
      }
    }
    return END;
  }

  Bytes raw(int from, int to) {
    return Bytes.copy(text, from, to - from);
  }

  Bytes unescaped(int from, int to) {
    return unescape(text, from, to, false);
  }

  /** Unescapes a tag or a parameter, where a backslash before a letter or digit is literal. */
  static Bytes unescapeLiteral(Bytes literal) {
    return unescape(literal.array(), 0, literal.length(), true);
  }

  private static Bytes unescape(byte[] source, int from, int to, boolean punctuationOnly) {
    byte[] result = new byte[to - from];
    int length = 0;
    int at = from;
    while (at < to) {
      if (source[at] == '\\'
          && at + 1 < to
          && !(punctuationOnly && isLetterOrDigit(source[at + 1]))) {
        at++;
      }
      result[length++] = source[at++];
    }
    return Bytes.wrap(length == result.length ? result : Arrays.copyOf(result, length));
  }

  static boolean isSpace(int c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }

  static boolean isQuote(int c) {
    return c == '"' || c == '\'';
  }

  private static boolean isWordByte(int c) {
    return isLetterOrDigit(c) || c == '_' || c >= 0x80;
  }

  private static boolean isLetterOrDigit(int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  }

  CommandError syntaxError() {
    return error("Syntax error", afterSpaces(position));
  }

  /**
   * Names the offset and the word there, or else the word before it. As in RediSearch, an error at
   * the end of the query has the offset of the last token.
   */
  CommandError error(String problem, int offset) {
    int at = offset < text.length ? offset : lastToken();
    int start = at(at) == '@' || at(at) == '$' || isQuote(at(at)) ? at + 1 : at;
    int end = wordEnd(start);
    if (end == start) {
      end = at;
      while (end > 0 && !isWordByte(at(end - 1))) {
        end--;
      }
      start = wordStart(end);
    }
    return SearchErrors.of(
        problem + " at offset " + at + " near " + QueryErrors.excerpt(text, start, end));
  }

  private int lastToken() {
    int end = text.length;
    while (isSpace(at(end - 1))) {
      end--;
    }
    return Math.max(0, Math.min(wordStart(end), end - 1));
  }

  private int wordStart(int end) {
    int start = end;
    while (isWordByte(at(start - 1))) {
      start--;
    }
    return start;
  }
}
