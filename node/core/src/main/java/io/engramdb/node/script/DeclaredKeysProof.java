package io.engramdb.node.script;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Proves from its source that a script stays in the slots of the declared keys. Each call must name
 * its command with a literal, and each key as {@code KEYS[i]} or as a local variable that holds
 * nothing else. If the declared keys have hash tags, a key may also get a suffix, which keeps its
 * slot. Any other source counts as unproven.
 */
@NullMarked
public final class DeclaredKeysProof {
  /** Bounds the work, which is quadratic in the length of a list. */
  public static final int MAX_SOURCE_BYTES = 8 << 10;

  private static final List<String> REFLECTION =
      List.of("_G", "getfenv", "setfenv", "load", "loadstring", "setmetatable");

  private final LuaTokens tokens;
  private final Function<Args, @Nullable CommandSpec> commands;
  private final Map<String, Boolean> keyVariables = new HashMap<>();
  private final boolean hasTags;

  /** Whether KEYS always stands for the unchanged table of declared keys. */
  private final boolean onlyReadsKeys;

  private DeclaredKeysProof(
      Bytes source, Function<Args, @Nullable CommandSpec> commands, boolean hasTags) {
    this.hasTags = hasTags;
    tokens = new LuaTokens(source.array());
    this.commands = commands;
    onlyReadsKeys = tokens.mentions("KEYS").stream().allMatch(this::isRead);
  }

  public static boolean holdsForScript(
      Bytes source, boolean hasTags, Function<Args, @Nullable CommandSpec> commands) {
    return source.length() <= MAX_SOURCE_BYTES
        && new DeclaredKeysProof(source, commands, hasTags).holds();
  }

  private boolean holds() {
    return REFLECTION.stream().allMatch(name -> tokens.mentions(name).isEmpty())
        && Stream.of("redis", "server")
            .flatMap(name -> tokens.mentions(name).stream())
            .allMatch(this::isProvenUse);
  }

  private boolean isProvenUse(int api) {
    if (!tokens.matches(api + 1, ".", "call") && !tokens.matches(api + 1, ".", "pcall")) {
      return tokens.matches(api + 1, ".");
    }
    int end = api + 5;
    if (!tokens.matches(api + 3, "(", LuaTokens.STRING) || !tokens.endsExpression(end)) {
      return false;
    }
    CommandSpec spec = commands.apply(Args.of(tokens.literal(api + 4)));
    if (spec == null || spec.mayLeaveSlot()) {
      return false;
    }
    if (spec.keys().isEmpty()) {
      return spec.has(CommandFlag.PUBLISHES) || spec.name().equals("time");
    }
    int keys = 0;
    for (; tokens.matches(end, ",") && isKey(end + 1); keys++) {
      end = skipAppended(tokens.skipSuffixed(end + 1));
    }
    return tokens.matches(end, ")")
        || (spec.hasOneSlot() && spec.keys().getFirst().begin() <= keys);
  }

  /** Whether the expression that begins here is a declared key. */
  private boolean isKey(int at) {
    boolean isVariable = tokens.isName(at) && tokens.endsExpression(skipAppended(at + 1));
    return isVariable
        ? keyVariables.computeIfAbsent(tokens.text(at), this::holdsOnlyKeys)
        : isElementOfKeys(at);
  }

  private boolean isElementOfKeys(int at) {
    return onlyReadsKeys
        && tokens.matches(at, "KEYS", "[")
        && tokens.endsExpression(skipAppended(tokens.skip(at + 1)));
  }

  private int skipAppended(int from) {
    int at = from;
    while (hasTags && tokens.matches(at, "..")) {
      at = tokens.skipSuffixed(at + 1);
    }
    return at;
  }

  private boolean holdsOnlyKeys(String name) {
    List<Integer> bindings =
        tokens.mentions(name).stream()
            .filter(at -> tokens.isParameter(at) || tokens.assignmentOf(at) >= 0)
            .toList();
    return !bindings.isEmpty() && bindings.stream().allMatch(this::isDeclaredAsKey);
  }

  /** Matches {@code local a, name = KEYS[1], KEYS[2]}. */
  private boolean isDeclaredAsKey(int name) {
    int first = tokens.firstInList(name);
    int value = tokens.assignmentOf(name) + 1;
    for (int at = first; at < name; at += 2) {
      value = tokens.skipSuffixed(value) + 1;
      if (!tokens.matches(value - 1, ",")) {
        return false;
      }
    }
    return tokens.matches(first - 1, "local") && isElementOfKeys(value);
  }

  private boolean isRead(int table) {
    return tokens.matches(table - 1, "#")
        || (tokens.matches(table + 1, "[") && tokens.assignmentOf(table) < 0);
  }
}
