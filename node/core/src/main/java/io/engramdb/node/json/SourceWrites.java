package io.engramdb.node.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.feature.Feature.SourceModules;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Translates the writes that RedisJSON and valkey-json replicate. Both send the client's request
 * unchanged, and only if it has succeeded. What depends on the document is left to the target's
 * {@link SourceRules}, by marking the write with its {@link Dialect}.
 */
final class SourceWrites {
  private static final String PREFIX = "JSON.";
  private static final Set<String> WRITES =
      Set.of(
          ("SET MSET MERGE DEL FORGET CLEAR TOGGLE NUMINCRBY NUMMULTBY STRAPPEND"
                  + " ARRAPPEND ARRINSERT ARRPOP ARRTRIM")
              .split(" "));
  private static final int REDIS_JSON_8_2 = 80200;
  private static final int PATH = Dialect.PATH_WORD;

  private SourceWrites() {}

  /** Returns nothing for a command that needs no translation. */
  static List<byte[][]> translate(byte[][] words, SourceModules modules) throws IOException {
    if (words.length < 2 || words[0].length <= PREFIX.length() || words[0][4] != '.') {
      return List.of();
    }
    String fullName = text(words[0]).toUpperCase(Locale.ROOT);
    String name = fullName.substring(PREFIX.length());
    if (!fullName.startsWith(PREFIX) || !WRITES.contains(name)) {
      return List.of();
    }
    if (name.equals("MSET")) {
      return words.length % 3 == 1 ? multiSet(words, modules) : List.of();
    }
    return modules.isEngram() ? List.of() : write(name, words, dialectOf(modules));
  }

  private static Dialect dialectOf(SourceModules modules) throws IOException {
    if (modules.contains("json")) {
      return Dialect.VALKEY_JSON;
    }
    return modules.version("ReJSON") < REDIS_JSON_8_2 ? Dialect.OLD_REDIS_JSON : Dialect.REDIS_JSON;
  }

  private static List<byte[][]> write(String name, byte[][] request, Dialect dialect) {
    List<byte[]> list = new ArrayList<>(Arrays.asList(request));
    if (request.length == (name.equals("STRAPPEND") ? PATH + 1 : PATH)) {
      list.add(PATH, bytes("."));
    }
    byte[][] words = list.toArray(byte[][]::new);
    byte[] path = words[PATH];
    boolean root = PathParser.isRoot(path, 0, path.length);
    if (root && words.length == PATH + 1 && (name.equals("DEL") || name.equals("FORGET"))) {
      return List.<byte[][]>of(request);
    }
    boolean setsRoot = root && name.equals("SET") && words.length >= 4;
    if (dialect != Dialect.VALKEY_JSON) {
      // Of the options, only FPHA with its type needs the dialect.
      return List.<byte[][]>of(setsRoot && words.length <= 5 ? words : dialect.mark(words));
    } else if (setsRoot) {
      // valkey-json drops the expiry time.
      return List.of(new byte[][] {bytes("UNLINK"), words[1]}, Arrays.copyOf(words, 4));
    } else if (name.equals("ARRTRIM") && words.length == 5) {
      // A negative stop leaves nothing, and a negative start is 0.
      boolean empties = isNegative(words[4]);
      words[3] = empties ? bytes("1") : isNegative(words[3]) ? bytes("0") : words[3];
      words[4] = empties ? bytes("0") : words[4];
    }
    // valkey-json reads $a as $.a, which is a legacy name here.
    boolean ambiguous = text(path).startsWith("$") && PathParser.isLegacy(path, 0, path.length);
    return List.<byte[][]>of((ambiguous ? Dialect.UNKNOWN : dialect).mark(words));
  }

  /** RedisJSON skips an entry without a parent, and the keys may have different slots here. */
  private static List<byte[][]> multiSet(byte[][] words, SourceModules modules) throws IOException {
    Dialect dialect = dialectOf(modules);
    Map<String, NavigableSet<String>> changedByKey = new HashMap<>();
    List<byte[][]> sets = new ArrayList<>();
    for (int key = 1; key < words.length; key += 3) {
      byte[][] one = {bytes("JSON.SET"), words[key], words[key + 1], words[key + 2]};
      if (modules.isEngram()) {
        sets.add(one);
        continue;
      }
      NavigableSet<String> changed =
          changedByKey.computeIfAbsent(text(one[1]), _ -> new TreeSet<>());
      // RedisJSON resolves all paths before it sets the first.
      boolean known = dialect == Dialect.VALKEY_JSON || addIndependent(one[PATH], changed);
      sets.addAll(write("SET", one, known ? dialect : Dialect.UNKNOWN));
    }
    return sets;
  }

  /** Adds the path's fixed part. Returns whether no earlier write can affect what it matches. */
  private static boolean addIndependent(byte[] path, NavigableSet<String> changed) {
    if (PathParser.isRoot(path, 0, path.length)) {
      changed.clear();
    }
    String fixed = fixedPart(path);
    String before = changed.floor(fixed);
    String after = changed.ceiling(fixed);
    changed.add(fixed);
    return (before == null || !fixed.startsWith(before))
        && (after == null || !after.startsWith(fixed));
  }

  /** The leading names and indexes, outside of which the path neither reads nor matches. */
  private static String fixedPart(byte[] text) {
    JsonPath path;
    try {
      path = JsonPath.compile(text);
    } catch (CommandError invalid) {
      // The target refuses it.
      return "";
    }
    StringBuilder fixed = new StringBuilder();
    for (int i = 0; i < path.segments.size() && path.constants.isEmpty(); i++) {
      Selector selector = path.segments.get(i).onlySelector();
      if (selector instanceof Selector.Name(JsonText name)) {
        fixed.append(name);
      } else if (selector instanceof Selector.Index(long index) && index >= 0) {
        fixed.append(index).append(',');
      } else {
        break;
      }
    }
    return fixed.toString();
  }

  private static boolean isNegative(byte[] integer) {
    return integer.length > 0 && integer[0] == '-';
  }

  private static String text(byte[] word) {
    return new String(word, ISO_8859_1);
  }

  private static byte[] bytes(String word) {
    return word.getBytes(ISO_8859_1);
  }
}
