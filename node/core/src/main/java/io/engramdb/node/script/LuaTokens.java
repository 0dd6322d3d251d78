package io.engramdb.node.script;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The tokens of a short Lua source, by position. The source need not be valid. */
@NullMarked
final class LuaTokens {
  /** The text of every string literal. */
  static final String STRING = "'";

  private static final Set<String> OPENERS = Set.of("(", "[", "{");
  private static final Set<String> CLOSERS = Set.of(")", "]", "}");
  private static final Set<String> TERMINATORS = Set.of(",", ")", "}", ";");

  private record Token(Lua51Lexer.Kind kind, String text) {}

  private final List<Token> tokens = new ArrayList<>();
  private final Map<String, List<Integer>> mentions = new HashMap<>();

  LuaTokens(byte[] code) {
    Lua51Lexer lexer = new Lua51Lexer(code, new BitSet());
    for (lexer.advance(); lexer.kind() != Lua51Lexer.Kind.END; lexer.advance()) {
      if (lexer.kind() == Lua51Lexer.Kind.NAME) {
        mentions.computeIfAbsent(lexer.text(), _ -> new ArrayList<>()).add(tokens.size());
      }
      String text =
          new String(code, lexer.start(), lexer.end() - lexer.start(), StandardCharsets.ISO_8859_1);
      tokens.add(new Token(lexer.kind(), text));
    }
  }

  List<Integer> mentions(String name) {
    return mentions.getOrDefault(name, List.of());
  }

  private Lua51Lexer.Kind kind(int at) {
    return at >= 0 && at < tokens.size() ? tokens.get(at).kind() : Lua51Lexer.Kind.END;
  }

  /** Empty outside the source. */
  String text(int at) {
    return switch (kind(at)) {
      case END -> "";
      case STRING -> STRING;
      default -> tokens.get(at).text();
    };
  }

  /** A string literal that another token follows, without its quotes. Escapes remain. */
  String literal(int at) {
    String quoted = tokens.get(at).text();
    return quoted.substring(1, quoted.length() - 1);
  }

  boolean isName(int at) {
    return kind(at) == Lua51Lexer.Kind.NAME;
  }

  boolean matches(int from, String... texts) {
    return IntStream.range(0, texts.length).allMatch(i -> text(from + i).equals(texts[i]));
  }

  /** The position after a token, or after the brackets that it opens. */
  int skip(int from) {
    int at = from;
    int depth = 0;
    do {
      depth += OPENERS.contains(text(at)) ? 1 : CLOSERS.contains(text(at)) ? -1 : 0;
      at++;
    } while (depth > 0 && at < tokens.size());
    return at;
  }

  /** The position after a name or parenthesis with its fields, indexes and calls. */
  int skipSuffixed(int from) {
    int at = skip(from);
    while (true) {
      if (matches(at, ".") || matches(at, ":")) {
        at += 2;
      } else if (OPENERS.contains(text(at)) || matches(at, STRING)) {
        at = skip(at);
      } else {
        return at;
      }
    }
  }

  /** Whether this token cannot continue the expression before it. */
  boolean endsExpression(int at) {
    return isName(at) ? !matches(at, "and") && !matches(at, "or") : TERMINATORS.contains(text(at));
  }

  /** The position of the "=" or "in" that may assign to what begins here, or -1. */
  int assignmentOf(int target) {
    int at = skipSuffixed(target);
    while (matches(at, ",")) {
      at = skipSuffixed(at + 1);
    }
    return matches(at, "in") || (matches(at, "=") && !matches(at + 1, "=")) ? at : -1;
  }

  /** The first name of the comma-separated list of names that includes this one. */
  int firstInList(int name) {
    int at = name;
    while (matches(at - 1, ",") && isName(at - 2)) {
      at -= 2;
    }
    return at;
  }

  boolean isParameter(int name) {
    int open = firstInList(name) - 1;
    int at = open - 1;
    while (matches(at - 1, ".") || matches(at - 1, ":")) {
      at -= 2;
    }
    return matches(open, "(") && (matches(at, "function") || matches(at - 1, "function"));
  }
}
