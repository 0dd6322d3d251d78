package io.engramdb.node.script;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Rewrites Lua 5.1 source so that LuaJIT reads it as Redis does. Line numbers stay the same.
 *
 * <ul>
 *   <li>An escape that 5.1 does not know loses its backslash.
 *   <li>A vararg function that mentions {@code arg} gets that local variable.
 *   <li>{@code return redis.call(...)} and its like become ordinary calls. LuaJIT would drop the
 *       caller's frame, and an error could not name its line. Other tail calls stay.
 *   <li>A short list such as {@code {...}} is built by a function that gives it the length of 5.1
 *       even if it contains nil.
 *   <li>A loop over {@code pairs} that never mentions its variables skips the ordering of keys.
 *   <li>Literals such as {@code 1LL} and {@code 1i} become malformed: they would load the FFI.
 * </ul>
 */
final class Lua51Source {

  /** Texts to insert, in this order where positions are equal. The sandbox defines the helpers. */
  private enum Insertion {
    /** Keeps LuaJIT from skipping a first line with '#', which this class reads as code. */
    LEADING_SPACE(" "),
    BAD_SUFFIX("_"),
    END_OF_CALL(")"),
    START_OF_CALL(" __lua51_results("),
    END_OF_LIST(")"),
    END_OF_ARGUMENTS(")"),
    ANY_ORDER(" __lua51_any_order("),
    START_OF_LIST(" __lua51_list("),
    ARG_TABLE(" local arg = __lua51_arg(...);"),
    ARG_NIL(" local arg;");

    private final String text;

    Insertion(String text) {
      this.text = text;
    }
  }

  /** Beyond the nesting that the parser accepts. */
  private static final int MAX_DEPTH = 250;

  private static final int MAX_LIBRARY_NAMES = 1000;
  private static final int MAX_LOOP_VARIABLES = 2;
  private static final int MAX_LIST_COMMAS = 15;
  private static final int PIECE_BYTES = 4096;
  private static final Set<String> CLOSERS = Set.of("end", ")", "]", "}");
  private static final Set<String> BEFORE_LIST = Set.of("=", "(", ",", "#", "return");
  private static final Set<String> NOT_IN_LIST = Set.of("=", ";", "{");
  private static final Set<String> AFTER_RETURN = Set.of("end", "else", "elseif", "until", ";");
  private static final Set<String> STRING_METHODS =
      Set.of("byte", "find", "format", "gmatch", "gsub", "match", "rep", "sub");
  private static final List<String> LIBRARY_GLOBALS =
      List.of(
          ("assert bit cjson cmsgpack coroutine error getmetatable ipairs load loadstring math"
                  + " next pairs rawget rawset redis select server setmetatable string struct table"
                  + " tonumber tostring type unpack")
              .split(" ", -1));

  /**
   * The globals that the sandbox copies into the environment of a chunk that assigns none of them.
   */
  static final Set<String> CACHED_GLOBALS =
      Set.of(
          ("ARGV KEYS __lua51_any_order __lua51_list __lua51_results cjson cmsgpack ipairs math"
                  + " pairs redis server string table tonumber tostring unpack")
              .split(" ", -1));

  private final byte[] code;
  private final Lua51Lexer lexer;
  private final Map<Insertion, BitSet> insertions = new EnumMap<>(Insertion.class);
  private final BitSet deletions = new BitSet();
  private final BitSet anyInsertion = new BitSet();

  /** The library's globals, and variables assigned from them: {@code local call = redis.call}. */
  private final Set<String> libraryNames = new HashSet<>(LIBRARY_GLOBALS);

  /** Where each variable of a loop over {@code pairs} was last mentioned. */
  private final Map<String, Integer> lastMentions = new HashMap<>();

  private String previous = "";
  private int length;
  private int position;
  private int depth;
  private int functionDepth;
  private int argMentions;
  private boolean usesVarargs;
  private boolean unclosed;
  private boolean mayAssignCachedGlobal;

  private Lua51Source(byte[] code) {
    this.code = code;
    lexer = new Lua51Lexer(code, deletions);
    length = code.length;
  }

  /** Source that was written for LuaJIT. */
  static Lua51Source verbatim(byte[] code) {
    return new Lua51Source(code);
  }

  /** A user's source. Syntax errors are left for the parser to report. */
  static Lua51Source translated(byte[] code) {
    Lua51Source source = new Lua51Source(code);
    source.insert(Insertion.LEADING_SPACE, 0);
    source.lexer.advance();
    while (source.lexer.kind() != Lua51Lexer.Kind.END) {
      source.scanElement();
    }
    return source;
  }

  /** False only if translated source certainly assigns none of {@link #CACHED_GLOBALS}. */
  boolean mayAssignCachedGlobal() {
    return mayAssignCachedGlobal;
  }

  /** Writes the next piece into a buffer of at least 8 KiB; returns its size, 0 at the end. */
  int read(MemorySegment buffer) {
    int size = 0;
    for (; position <= length && size < PIECE_BYTES; position++) {
      if (anyInsertion.get(position)) {
        for (var insertion : insertions.entrySet()) {
          if (insertion.getValue().get(position)) {
            buffer.setString(size, insertion.getKey().text);
            size += insertion.getKey().text.length();
          }
        }
      }
      if (position < length && !deletions.get(position)) {
        buffer.set(ValueLayout.JAVA_BYTE, size++, code[position]);
      }
    }
    return size;
  }

  private void insert(Insertion insertion, int at) {
    insertions.computeIfAbsent(insertion, _ -> new BitSet()).set(at);
    anyInsertion.set(at);
  }

  private void scanElement() {
    switch (lexer.text()) {
      case "do", "if", "(", "[" -> scanNested();
      case "{" -> scanTable();
      case "function" -> scanFunction();
      case "return" -> scanReturn();
      case "for" -> scanFor();
      default -> scanToken();
    }
  }

  /** Scans from an opening token to the one that closes it. */
  private void scanNested() {
    advance();
    if (depth == MAX_DEPTH) {
      length = Math.min(length, lexer.start());
      return;
    }
    depth++;
    while (lexer.kind() != Lua51Lexer.Kind.END && !CLOSERS.contains(lexer.text())) {
      scanElement();
    }
    depth--;
    advance();
  }

  private void scanTable() {
    if (depth == MAX_DEPTH || !BEFORE_LIST.contains(previous)) {
      scanNested();
      return;
    }
    int start = lexer.start();
    int commas = 0;
    boolean isList = true;
    advance();
    depth++;
    while (lexer.kind() != Lua51Lexer.Kind.END && !CLOSERS.contains(lexer.text())) {
      commas += at(",") ? 1 : 0;
      isList &= !NOT_IN_LIST.contains(lexer.text());
      scanElement();
      isList &= !previous.equals("=");
    }
    depth--;
    isList &= at("}") && !previous.equals(",") && commas <= MAX_LIST_COMMAS;
    boolean mayHaveHoles = commas >= 2 || previous.equals("...") || previous.equals(")");
    int end = lexer.start();
    advance();
    if (isList && mayHaveHoles && !at("(")) {
      deletions.set(start);
      insert(Insertion.START_OF_LIST, start);
      deletions.set(end);
      insert(Insertion.END_OF_LIST, end);
    }
  }

  private void scanToken() {
    String text = lexer.text();
    boolean isName = lexer.kind() == Lua51Lexer.Kind.NAME;
    advance();
    if (isName && at("=")) {
      advance();
      if (libraryNames.contains(lexer.text()) && libraryNames.size() < MAX_LIBRARY_NAMES) {
        libraryNames.add(text);
      }
    }
  }

  private void scanFunction() {
    boolean outerUsesVarargs = usesVarargs;
    usesVarargs = false;
    advance();
    libraryNames.remove(lexer.text());
    while (lexer.kind() != Lua51Lexer.Kind.END && !at(")")) {
      advance();
    }
    boolean takesVarargs = usesVarargs;
    int body = lexer.end();
    int mentionsBefore = argMentions;
    usesVarargs = false;
    functionDepth++;
    scanNested();
    functionDepth--;
    if (takesVarargs && argMentions > mentionsBefore) {
      insert(usesVarargs ? Insertion.ARG_NIL : Insertion.ARG_TABLE, body);
    }
    usesVarargs = outerUsesVarargs;
  }

  /** Scans {@code for names in pairs(...) do ... end}, or as much of it as is there. */
  private void scanFor() {
    List<String> names = new ArrayList<>();
    do {
      advance();
      if (lexer.kind() != Lua51Lexer.Kind.NAME) {
        return;
      }
      names.add(lexer.text());
      advance();
    } while (at(",") && names.size() < MAX_LOOP_VARIABLES);
    if (!skip("in") || !skip("pairs") || !at("(")) {
      return;
    }
    int start = lexer.end();
    scanNested();
    if (!previous.equals(")") || !at("do") || lastMentions.size() > MAX_LIBRARY_NAMES) {
      return;
    }
    int end = lexer.previousEnd() - 1;
    names.forEach(name -> lastMentions.putIfAbsent(name, 0));
    scanNested();
    if (!unclosed
        && start < end
        && names.stream().allMatch(name -> lastMentions.getOrDefault(name, 0) < end)) {
      insert(Insertion.ANY_ORDER, start);
      insert(Insertion.END_OF_ARGUMENTS, end);
    }
  }

  private boolean skip(String text) {
    boolean present = at(text);
    if (present) {
      advance();
    }
    return present;
  }

  private void scanReturn() {
    advance();
    int start = lexer.start();
    boolean keepsFrame = functionDepth == 0 || libraryNames.contains(lexer.text());
    if (at("(")) {
      scanNested();
    } else if (lexer.kind() == Lua51Lexer.Kind.NAME && !at("function") && !atEndOfBlock()) {
      advance();
    } else {
      return;
    }
    boolean isCall = false;
    while (true) {
      if (at(".") || at(":")) {
        boolean isMethod = at(":");
        advance();
        keepsFrame |= isMethod && STRING_METHODS.contains(lexer.text());
        advance();
        isCall = false;
      } else if (at("(") || at("{") || at("[")) {
        isCall = !at("[");
        scanNested();
      } else if (lexer.kind() == Lua51Lexer.Kind.STRING) {
        isCall = true;
        advance();
      } else {
        break;
      }
    }
    if (isCall && keepsFrame && atEndOfBlock() && !unclosed) {
      insert(Insertion.START_OF_CALL, start);
      insert(Insertion.END_OF_CALL, lexer.previousEnd());
    }
  }

  private void advance() {
    boolean cached =
        CACHED_GLOBALS.contains(lexer.text()) && !previous.equals(".") && !previous.equals("local");
    boolean namesFunction = previous.equals("function");
    previous = lexer.text();
    unclosed |= lexer.kind() == Lua51Lexer.Kind.END;
    usesVarargs |= at("...");
    argMentions += at("arg") ? 1 : 0;
    if (lastMentions.containsKey(lexer.text())) {
      lastMentions.put(lexer.text(), lexer.start());
    }
    if (lexer.kind() == Lua51Lexer.Kind.NUMBER && "iIlLuU".indexOf(code[lexer.end() - 1]) >= 0) {
      insert(Insertion.BAD_SUFFIX, lexer.end());
    }
    lexer.advance();
    mayAssignCachedGlobal |= cached && (namesFunction || at("=") || at(","));
  }

  private boolean atEndOfBlock() {
    return lexer.kind() == Lua51Lexer.Kind.END || AFTER_RETURN.contains(lexer.text());
  }

  private boolean at(String text) {
    return lexer.text().equals(text);
  }
}
