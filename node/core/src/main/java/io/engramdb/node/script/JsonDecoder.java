package io.engramdb.node.script;

import io.engramdb.node.script.CjsonLibrary.InvalidNumbers;
import io.engramdb.node.script.LuaLibrary.Failure;
import java.nio.charset.StandardCharsets;

/**
 * Reads a JSON text and pushes what it says; errors are worded as lua-cjson words them. The text is
 * read in place and, as in lua-cjson, ends at its first zero byte.
 */
final class JsonDecoder {

  private static final int PLACES_PER_LEVEL = 6;

  /** The first elements of a container wait on the stack, so that its table is allocated once. */
  private static final int MAX_WAITING_ELEMENTS = 32;

  /** No elements wait in deeper containers, which leaves the stack to their nesting. */
  private static final int MAX_WAITING_DEPTH = 16;

  /** A double holds any integer of that many digits. */
  private static final int MAX_EXACT_DIGITS = 15;

  private enum Token {
    OBJECT_BEGIN("T_OBJ_BEGIN"),
    OBJECT_END("T_OBJ_END"),
    ARRAY_BEGIN("T_ARR_BEGIN"),
    ARRAY_END("T_ARR_END"),
    STRING("T_STRING"),
    NUMBER("T_NUMBER"),
    BOOLEAN("T_BOOLEAN"),
    NULL("T_NULL"),
    COLON("T_COLON"),
    COMMA("T_COMMA"),
    END("T_END"),
    ERROR("T_ERROR");

    final String wireName;

    Token(String wireName) {
      this.wireName = wireName;
    }
  }

  private final Lua lua;
  private final CjsonLibrary settings;
  private final long stack;
  private final long textAddress;
  private final long textLength;
  private int at;

  // The token that was read last.
  private Token token = Token.END;
  private int tokenStart;
  private final ByteSink string;
  private boolean hasEscapes;
  private double number;
  private String problem = "";

  /** A decoder for the string at index 1. */
  JsonDecoder(Lua lua, CjsonLibrary settings, long stack) {
    this.lua = lua;
    this.settings = settings;
    this.stack = stack;
    textAddress = lua.stringAddress(stack, 1);
    textLength = lua.nativeLength();
    string = new ByteSink(lua);
  }

  void decode() {
    if (textLength >= 2 && (byteAt(0) == 0 || byteAt(1) == 0)) {
      throw new Failure("JSON parser does not support UTF-16 or UTF-32");
    }
    read();
    value(0);
    read();
    if (token != Token.END) {
      throw unexpected("the end");
    }
  }

  private Failure unexpected(String expected) {
    String found = token == Token.ERROR ? problem : token.wireName;
    return new Failure(
        "Expected " + expected + " but found " + found + " at character " + (tokenStart + 1));
  }

  private void value(int depth) {
    lua.limits().check(stack);
    switch (token) {
      case STRING -> pushString();
      case NUMBER -> lua.push(stack, number);
      case BOOLEAN -> lua.push(stack, byteAt(tokenStart) == 't');
      case NULL -> lua.pushNullPointer(stack);
      case OBJECT_BEGIN, ARRAY_BEGIN -> container(depth + 1);
      default -> throw unexpected("value");
    }
  }

  /** Pushes the object or array that begins here. */
  private void container(int depth) {
    int waiting = depth <= MAX_WAITING_DEPTH ? MAX_WAITING_ELEMENTS : 0;
    if (depth > settings.decodeDepth || !lua.reserve(stack, PLACES_PER_LEVEL + 2 * waiting)) {
      throw new Failure("Found too many nested data structures (" + depth + ") at character " + at);
    }
    boolean array = token == Token.ARRAY_BEGIN;
    Token end = array ? Token.ARRAY_END : Token.OBJECT_END;
    int elements = 0;
    read();
    for (boolean more = token != end; more; more = hasNextElement(end)) {
      if (elements == waiting) {
        moveIntoTable(array, elements);
      }
      if (!array) {
        key();
      }
      value(depth);
      if (++elements > waiting) {
        store(array, elements);
      }
    }
    if (elements <= waiting) {
      moveIntoTable(array, elements);
    }
  }

  /** Replaces the waiting elements by a table that holds them. */
  private void moveIntoTable(boolean array, int elements) {
    int first = lua.top(stack) + 1 - (array ? elements : 2 * elements);
    if (array) {
      lua.newArray(stack, elements);
      settings.markDecodedArray(stack);
    } else {
      lua.newTable(stack, 0, elements);
    }
    int source = first;
    for (int i = 1; i <= elements; i++) {
      if (!array) {
        lua.pushCopy(stack, source++);
      }
      lua.pushCopy(stack, source++);
      store(array, i);
    }
    lua.insert(stack, first);
    lua.top(stack, first);
  }

  private void store(boolean array, int index) {
    if (array) {
      lua.rawSet(stack, -2, index);
    } else {
      lua.rawSet(stack, -3);
    }
  }

  private boolean hasNextElement(Token end) {
    read();
    if (token == end) {
      return false;
    }
    if (token != Token.COMMA) {
      throw unexpected(end == Token.ARRAY_END ? "comma or array end" : "comma or object end");
    }
    read();
    return true;
  }

  private void pushString() {
    if (hasEscapes) {
      string.push(stack);
    } else {
      lua.pushSlice(stack, textAddress + tokenStart + 1, textAddress + at - 1);
    }
  }

  private void key() {
    if (token != Token.STRING) {
      throw unexpected("object key string");
    }
    pushString();
    read();
    if (token != Token.COLON) {
      throw unexpected("colon");
    }
    read();
  }

  // --- tokens

  /** Callers read no further than the first zero byte. */
  private int byteAt(int offset) {
    return LuaApi.byteAt(textAddress + offset);
  }

  private int peek(int ahead) {
    return byteAt(at + ahead);
  }

  private void read() {
    int next = peek(0);
    while (next == ' ' || next == '\t' || next == '\n' || next == '\r') {
      at++;
      next = peek(0);
    }
    tokenStart = at;
    switch (next) {
      case 0 -> token = Token.END;
      case '{' -> single(Token.OBJECT_BEGIN);
      case '}' -> single(Token.OBJECT_END);
      case '[' -> single(Token.ARRAY_BEGIN);
      case ']' -> single(Token.ARRAY_END);
      case ',' -> single(Token.COMMA);
      case ':' -> single(Token.COLON);
      case '"' -> readString();
      case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> {
        if (settings.decodeInvalid == InvalidNumbers.REFUSED && isInvalidNumber()) {
          error("invalid number");
        } else if (!readShortDecimal()) {
          readNumber();
        }
      }
      default -> readWord();
    }
  }

  private void single(Token found) {
    token = found;
    at++;
  }

  private void error(String what) {
    token = Token.ERROR;
    problem = what;
  }

  private boolean follows(String word) {
    for (int i = 0; i < word.length(); i++) {
      if (peek(i) != word.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  private void readWord() {
    if (follows("true") || follows("false")) {
      token = Token.BOOLEAN;
      at += peek(0) == 't' ? 4 : 5;
    } else if (follows("null")) {
      token = Token.NULL;
      at += 4;
    } else if (settings.decodeInvalid != InvalidNumbers.REFUSED && isInvalidNumber()) {
      readNumber();
    } else {
      error("invalid token");
    }
  }

  /**
   * Whether {@code decode_invalid_numbers} governs what follows: a plus sign, a leading zero,
   * hexadecimal, infinity or nan. It does not govern {@code 1.} and {@code -.5}.
   */
  private boolean isInvalidNumber() {
    int bare = peek(0) == '-' ? at + 1 : at;
    if (byteAt(bare) == '0') {
      return Character.isDigit(byteAt(bare + 1)) || (byteAt(bare + 1) | 0x20) == 'x';
    }
    return peek(0) == '+'
        || CNumber.startsWith(textAddress + bare, "inf")
        || CNumber.startsWith(textAddress + bare, "nan");
  }

  /**
   * Reads a decimal number of few digits without an exponent. The digits and the power of ten are
   * exact doubles, so their quotient is correctly rounded.
   */
  private boolean readShortDecimal() {
    boolean negative = peek(0) == '-';
    int start = negative ? at + 1 : at;
    int point = -1;
    long digits = 0;
    int end = start;
    int next = byteAt(end);
    for (; (next >= '0' && next <= '9') || (next == '.' && point < 0); next = byteAt(++end)) {
      if (next == '.') {
        point = end;
      } else {
        digits = 10 * digits + (next - '0');
      }
    }
    int whole = (point < 0 ? end : point) - start;
    int decimals = point < 0 ? 0 : end - point - 1;
    boolean continues = (next | 0x20) == 'e' || (next | 0x20) == 'x';
    if (whole == 0 || continues || whole + decimals > MAX_EXACT_DIGITS) {
      return false;
    }
    double size = (double) digits / CNumber.powerOfTen(decimals);
    number = negative ? -size : size;
    token = Token.NUMBER;
    at = end;
    return true;
  }

  private void readNumber() {
    long start = textAddress + at;
    int length = (int) (CNumber.end(start) - start);
    if (length == 0) {
      error("invalid number");
      return;
    }
    lua.memory().require(4L * length);
    byte[] word = new byte[length];
    Lua.copyString(start, word, 0, length);
    number = CNumber.parse(new String(word, StandardCharsets.ISO_8859_1));
    token = Token.NUMBER;
    at += length;
  }

  private void readString() {
    ByteSink out = string;
    out.clear();
    int from = at + 1;
    int i = from;
    for (int next = byteAt(i); next != '"'; next = byteAt(i)) {
      if (next == 0) {
        tokenStart = i;
        error("unexpected end of string");
        return;
      }
      if (next != '\\') {
        i++;
        continue;
      }
      out.writeNative(textAddress + from, textAddress + i);
      tokenStart = i;
      int used = escape(i + 1, out);
      if (used == 0) {
        return;
      }
      i += 1 + used;
      from = i;
    }
    hasEscapes = from != at + 1;
    if (hasEscapes) {
      out.writeNative(textAddress + from, textAddress + i);
    }
    token = Token.STRING;
    at = i + 1;
  }

  /** Reads what stands behind a backslash; 0 if it is wrong. */
  private int escape(int place, ByteSink out) {
    int letter = byteAt(place);
    switch (letter) {
      case '"', '\\', '/' -> out.write(letter);
      case 'b' -> out.write('\b');
      case 'f' -> out.write('\f');
      case 'n' -> out.write('\n');
      case 'r' -> out.write('\r');
      case 't' -> out.write('\t');
      case 'u' -> {
        return unicode(place + 1, out);
      }
      default -> {
        error("invalid escape code");
        return 0;
      }
    }
    return 1;
  }

  private int unicode(int place, ByteSink out) {
    int unit = hexadecimal(place);
    int used = 5;
    if (unit >= 0xD800 && unit <= 0xDBFF) {
      boolean pair = byteAt(place + 4) == '\\' && byteAt(place + 5) == 'u';
      int low = pair ? hexadecimal(place + 6) : -1;
      if (low >= 0xDC00 && low <= 0xDFFF) {
        unit = Character.toCodePoint((char) unit, (char) low);
        used = 11;
      } else {
        unit = -1;
      }
    } else if (unit >= 0xDC00 && unit <= 0xDFFF) {
      unit = -1;
    }
    if (unit < 0) {
      error("invalid unicode escape code");
      return 0;
    }
    out.write(new String(Character.toChars(unit)).getBytes(StandardCharsets.UTF_8));
    return used;
  }

  private int hexadecimal(int place) {
    int value = 0;
    for (int i = place; i < place + 4; i++) {
      int digit = Character.digit(byteAt(i), 16);
      if (digit < 0) {
        return -1;
      }
      value = value << 4 | digit;
    }
    return value;
  }
}
