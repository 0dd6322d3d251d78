package io.engramdb.node.regex;

import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** The named character sets of regular expressions. */
final class CharacterSets {
  /** The general categories in the order of {@link Character#getType}; 17 is not assigned. */
  private static final List<String> CATEGORIES =
      List.of(
          ("Cn Lu Ll Lt Lm Lo Mn Me Mc Nd Nl No Zs Zl Zp Cc Cf - Co Cs"
                  + " Pd Ps Pe Pc Po Sm Sc Sk So Pi Pf")
              .split(" "));

  /** Each class as pairs of its ranges' first and last characters. */
  private static final Map<String, String> POSIX =
      Map.ofEntries(
          Map.entry("alnum", "09AZaz"),
          Map.entry("alpha", "AZaz"),
          Map.entry("ascii", "\0\177"),
          Map.entry("blank", "  \t\t"),
          Map.entry("cntrl", "\0\037\177\177"),
          Map.entry("digit", "09"),
          Map.entry("graph", "!~"),
          Map.entry("lower", "az"),
          Map.entry("print", " ~"),
          Map.entry("punct", "!/:@[`{~"),
          Map.entry("space", "  \t\r"),
          Map.entry("upper", "AZ"),
          Map.entry("word", "09AZ__az"),
          Map.entry("xdigit", "09AFaf"));

  private static final int WORD_CATEGORIES = categories("M") | categories("Nd") | categories("Pc");
  private static final int NEXT_LINE = 0x85;

  private CharacterSets() {}

  /** A general category or a script; null if there is none of that name. */
  static @Nullable IntPredicate property(String name) {
    int mask = categories(name);
    if (mask != 0) {
      return c -> isIn(mask, c);
    }
    try {
      Character.UnicodeScript script = Character.UnicodeScript.forName(name);
      return c -> Character.UnicodeScript.of(c) == script;
    } catch (IllegalArgumentException unknown) {
      return null;
    }
  }

  static @Nullable IntPredicate posix(String name) {
    String ranges = POSIX.get(name);
    if (ranges == null) {
      return null;
    }
    return c -> {
      for (int i = 0; i < ranges.length(); i += 2) {
        if (c >= ranges.charAt(i) && c <= ranges.charAt(i + 1)) {
          return true;
        }
      }
      return false;
    };
  }

  static IntPredicate union(List<IntPredicate> sets) {
    return c -> {
      for (int i = 0; i < sets.size(); i++) {
        if (sets.get(i).test(c)) {
          return true;
        }
      }
      return false;
    };
  }

  static IntPredicate ignoringCase(IntPredicate set) {
    return c -> {
      int upper = Character.toUpperCase(c);
      return set.test(c) || set.test(upper) || set.test(Character.toLowerCase(upper));
    };
  }

  static boolean isWord(int c) {
    return c != Regex.NONE && (Character.isAlphabetic(c) || isIn(WORD_CATEGORIES, c));
  }

  static boolean isSpace(int c) {
    return (c >= '\t' && c <= '\r') || c == NEXT_LINE || Character.isSpaceChar(c);
  }

  private static boolean isIn(int categories, int c) {
    return ((categories >> Character.getType(c)) & 1) != 0;
  }

  private static int categories(String name) {
    int mask = 0;
    for (int type = 0; type < CATEGORIES.size(); type++) {
      mask |= !name.isEmpty() && CATEGORIES.get(type).startsWith(name) ? 1 << type : 0;
    }
    return mask;
  }
}
