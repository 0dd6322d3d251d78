package io.engramdb.node.json;

import io.engramdb.node.command.CommandError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Parses RFC 9535's grammar with the leniencies of RedisJSON and valkey-json. */
final class PathParser {
  static final int END = -1;

  /** Integers saturate here, far beyond any array and far from an overflow. */
  private static final long FAR = 1L << 53;

  /** The heap of a selector or operand with its lists. */
  static final int ELEMENT_BYTES = 128;

  private static final int STEPS_PER_BYTE = 8;

  private static final String NOT_IN_NAMES = ".[]()<>=!'\"|&* \t\r\n";
  private static final boolean[] ENDS_NAME = new boolean[256];

  static {
    NOT_IN_NAMES.chars().forEach(each -> ENDS_NAME[each] = true);
  }

  final Budget budget;
  private final byte[] text;
  private final int start;
  private final int end;
  private int at;
  private @Nullable FilterParser filters;

  private PathParser(byte[] text, int offset, int length, Budget budget) {
    this.text = text;
    this.budget = budget;
    start = offset;
    end = offset + length;
    at = offset;
  }

  static boolean isLegacy(byte[] text, int offset, int length) {
    if (length == 0 || text[offset] != '$') {
      return true;
    }
    return length > 1
        && text[offset + 1] != '.'
        && text[offset + 1] != '['
        && !Scan.isBlank(text[offset + 1]);
  }

  /** Whether the path is {@code $} or {@code .} alone. */
  static boolean isRoot(byte[] text, int offset, int length) {
    return length == 1 && (text[offset] == '$' || text[offset] == '.');
  }

  /** The result keeps no reference to the text. */
  static JsonPath parse(byte[] text, int offset, int length, Budget budget) {
    boolean legacy = isLegacy(text, offset, length);
    if (isRoot(text, offset, length)) {
      return legacy ? JsonPath.LEGACY_ROOT : JsonPath.ROOT;
    }
    budget.step((long) STEPS_PER_BYTE * length);
    return new PathParser(text, offset, length, budget).path(legacy);
  }

  private JsonPath path(boolean legacy) {
    List<Segment> segments = new ArrayList<>(4);
    if (!legacy) {
      at++;
    } else if (peek() != '.' && peek() != '[') {
      segments.add(new Segment(Segment.Scope.CHILDREN, dotted(false)));
    }
    segments(segments, false);
    if (token() != END) {
      throw error("expected '.' or '['");
    }
    return new JsonPath(segments, filters == null ? List.of() : filters.constants, legacy);
  }

  /** Adds segments to the list for as long as they follow. */
  void segments(List<Segment> segments, boolean inFilter) {
    while (token() == '.' || peek() == '[') {
      boolean dot = skip('.');
      Segment.Scope scope = dot && skip('.') ? Segment.Scope.DESCENDANTS : Segment.Scope.CHILDREN;
      boolean wildcard = peek() == '*';
      List<Selector> selectors = skip('[') ? bracketed() : dotted(inFilter);
      if (wildcard && scope == Segment.Scope.CHILDREN && follows(".[?")) {
        scope = Segment.Scope.CHILDREN_UNLESS_ARRAY;
      }
      segments.add(new Segment(scope, selectors));
    }
  }

  private List<Selector> dotted(boolean inFilter) {
    budget.reserve(ELEMENT_BYTES);
    if (skip('*')) {
      return List.of(Selector.WILDCARD);
    }
    int from = at;
    int allBits = 0;
    while (at < end && !ENDS_NAME[text[at] & 0xFF] && !(inFilter && text[at] == ',')) {
      allBits |= text[at++];
    }
    if (at == from) {
      throw error("expected a name");
    }
    JsonText name = JsonStrings.quote(text, from, at, budget);
    return List.of(new Selector.Name(allBits < 0 ? value(name.bytes, 0, name.to) : name));
  }

  private List<Selector> bracketed() {
    List<Selector> selectors = new ArrayList<>(1);
    do {
      budget.reserve(ELEMENT_BYTES);
      selectors.add(selector());
    } while (accept(","));
    expect("]");
    return selectors;
  }

  private Selector selector() {
    int next = token();
    if (next == '"' || next == '\'') {
      return new Selector.Name(string());
    } else if (skip('*')) {
      return Selector.WILDCARD;
    } else if (skip('?')) {
      FilterParser parser = filters == null ? new FilterParser(this) : filters;
      filters = parser;
      return new Selector.Where(parser.expression());
    }
    Long first = integer();
    if (!accept(":")) {
      if (first == null) {
        throw error("expected a selector");
      }
      return new Selector.Index(first);
    }
    Long last = integer();
    long step = Objects.requireNonNullElse(accept(":") ? integer() : null, 1L);
    long far = step < 0 ? -FAR : FAR;
    return new Selector.Slice(first == null ? -far : first, last == null ? far : last, step);
  }

  private @Nullable Long integer() {
    boolean negative = token() == '-';
    boolean signed = skip('-') || skip('+');
    int from = at;
    long value = 0;
    while (peek() >= '0' && peek() <= '9') {
      value = Math.min(FAR, value * 10 + (text[at++] - '0'));
    }
    if (at > from) {
      return negative ? -value : value;
    } else if (signed) {
      throw error("expected a digit");
    }
    return null;
  }

  /** Rewrites a literal in either quotes as a JSON string, which the JSON parser then checks. */
  JsonText string() {
    byte quote = text[at++];
    int from = at;
    long length = 2;
    while (peek() != quote) {
      if (peek() == END) {
        throw error("unterminated string");
      }
      length += peek() < ' ' ? 6 : peek() == '"' || peek() == '\\' ? 2 : 1;
      at += peek() == '\\' ? 2 : 1;
    }
    byte[] json = budget.allocate(length);
    int written = 0;
    json[written++] = '"';
    for (int i = from; i < at; i++) {
      if (text[i] == '\\') {
        if (text[++i] != '\'') {
          json[written++] = '\\';
        }
        json[written++] = text[i];
      } else if (text[i] < 0) {
        json[written++] = text[i];
      } else {
        written = JsonStrings.write(text[i], json, written);
      }
    }
    json[written++] = '"';
    at++;
    return value(json, 0, written);
  }

  JsonText number() {
    int from = at;
    while ("+-.eE0123456789".indexOf(peek()) >= 0) {
      at++;
    }
    return value(text, from, at - from);
  }

  private JsonText value(byte[] json, int offset, int length) {
    try {
      return new JsonParser(json, offset, length, 0, budget).parse();
    } catch (CommandError invalid) {
      throw invalid.code().equals("LIMIT") ? invalid : error("malformed name, string or number");
    }
  }

  int peek() {
    return at < end ? text[at] & 0xFF : END;
  }

  /** Skips blanks, and returns the next byte. */
  int token() {
    while (Scan.isBlank(peek())) {
      at++;
    }
    return peek();
  }

  private boolean skip(char wanted) {
    boolean found = peek() == wanted;
    at += found ? 1 : 0;
    return found;
  }

  private boolean follows(String wanted) {
    for (int i = 0; i < wanted.length(); i++) {
      if (at + i >= end || text[at + i] != wanted.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /** Skips blanks, and then the given text if it follows. */
  boolean accept(String wanted) {
    boolean found = token() != END && follows(wanted);
    at += found ? wanted.length() : 0;
    return found;
  }

  void expect(String wanted) {
    if (!accept(wanted)) {
      throw error("expected '" + wanted + "'");
    }
  }

  CommandError error(String problem) {
    return JsonErrors.syntax("invalid path: " + problem + " at offset " + (at - start));
  }
}
