package io.engramdb.node.regex;

import io.engramdb.node.regex.Regex.Anchor;
import io.engramdb.node.regex.Regex.Term;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Parses I-Regexp (RFC 9485) with the common additions that RedisJSON accepts: anchors, {@code \d
 * \s \w \b}, hexadecimal escapes, POSIX classes, scripts, named and non-capturing groups, lazy
 * quantifiers, and the flags {@code i}, {@code m} and {@code s}.
 *
 * <p>POSIX extended expressions have the same additions. They differ mainly in that a backslash in
 * brackets is an ordinary character.
 */
final class RegexParser {
  private static final int NAMED_SET_COST = 3;
  private static final int MAX_NESTING = 64;
  private static final int MAX_COUNT = 1_000_000;
  private static final int END = -1;

  private static final String FLAGS = "ims";
  private static final int IGNORE_CASE = 1;
  private static final int MULTILINE = 2;
  private static final int DOT_ALL = 4;

  /** Stands for every syntax error, because no message reaches the client. */
  private static final class Malformed extends Exception {
    private static final long serialVersionUID = 1L;

    Malformed() {
      super(null, null, false, false);
    }
  }

  private final String source;
  private final boolean dotMatchesReturn;
  private final boolean posix;
  private final RegexBudget budget;
  private int at;
  private int flags;

  private RegexParser(String source, boolean dotMatchesReturn, boolean posix, RegexBudget budget) {
    this.source = source;
    this.dotMatchesReturn = dotMatchesReturn;
    this.posix = posix;
    this.budget = budget;
  }

  /** Returns null if the pattern is malformed. */
  static @Nullable Term parse(String source, boolean dotMatchesReturn, RegexBudget budget) {
    return new RegexParser(source, dotMatchesReturn, false, budget).whole();
  }

  /** As {@link #parse}, for a pattern in the code points of {@link ByteEncoding}. */
  static @Nullable Term parsePosix(String source, boolean ignoresCase, RegexBudget budget) {
    RegexParser parser = new RegexParser(source, true, true, budget);
    parser.flags = DOT_ALL | (ignoresCase ? IGNORE_CASE : 0);
    return parser.whole();
  }

  private @Nullable Term whole() {
    try {
      Term term = choice(0);
      return peek() == END ? term : null;
    } catch (Malformed e) {
      return null;
    }
  }

  private Term choice(int nesting) throws Malformed {
    if (nesting > MAX_NESTING) {
      throw budget.regexTooLarge();
    }
    List<Term> options = new ArrayList<>();
    do {
      List<Term> terms = new ArrayList<>();
      if (posix && "*+?".indexOf(peek()) >= 0) {
        // It repeats the empty text.
        at++;
      }
      while (peek() != END && peek() != '|' && (peek() != ')' || (posix && nesting == 0))) {
        terms.add(quantified(atom(nesting)));
      }
      options.add(new Regex.Sequence(terms));
    } while (accept("|"));
    return new Regex.Choice(options);
  }

  private Term quantified(Term atom) throws Malformed {
    int min = peek() == '+' ? 1 : 0;
    int max = peek() == '?' ? 1 : -1;
    if (accept("{")) {
      min = posix && peek() == ',' ? 0 : count();
      max = !accept(",") ? min : peek() == '}' ? -1 : count();
      require(accept("}") && (max < 0 || min <= max));
    } else if (!accept("*") && !accept("+") && !accept("?")) {
      return atom;
    }
    // Laziness changes which text matches, but not whether any does.
    accept("?");
    return new Regex.Repeat(atom, min, max);
  }

  private int count() throws Malformed {
    int from = at;
    int count = 0;
    while (peek() >= '0' && peek() <= '9') {
      count = Math.min(MAX_COUNT, count * 10 + (read() - '0'));
    }
    require(at > from);
    return count;
  }

  private Term atom(int nesting) throws Malformed {
    Anchor anchor = anchor();
    if (anchor != null) {
      return anchor;
    } else if (accept("(")) {
      return group(nesting);
    } else if (accept("[")) {
      return characterClass();
    } else if (accept(".")) {
      boolean all = (flags & DOT_ALL) != 0;
      return new Regex.Characters(c -> all || (c != '\n' && (dotMatchesReturn || c != '\r')), 0);
    }
    require("*+?{".indexOf(peek()) < 0);
    IntPredicate named = namedSet();
    if (named != null) {
      return new Regex.Characters(named, NAMED_SET_COST);
    }
    int wanted = character();
    return new Regex.Characters(folded(c -> c == wanted), flags & IGNORE_CASE);
  }

  private @Nullable Anchor anchor() {
    boolean lines = (flags & MULTILINE) != 0;
    if (accept("^")) {
      return (before, _) -> before == Regex.NONE || (lines && before == '\n');
    } else if (accept("$")) {
      return (_, after) -> after == Regex.NONE || (lines && after == '\n');
    } else if (accept("\\A")) {
      return (before, _) -> before == Regex.NONE;
    } else if (accept("\\z")) {
      return (_, after) -> after == Regex.NONE;
    } else if (accept("\\b")) {
      return (before, after) -> CharacterSets.isWord(before) != CharacterSets.isWord(after);
    } else if (accept("\\B")) {
      return (before, after) -> CharacterSets.isWord(before) == CharacterSets.isWord(after);
    } else if (posix && accept("\\<")) {
      return (before, after) -> !CharacterSets.isWord(before) && CharacterSets.isWord(after);
    } else if (posix && accept("\\>")) {
      return (before, after) -> CharacterSets.isWord(before) && !CharacterSets.isWord(after);
    }
    return null;
  }

  private Term group(int nesting) throws Malformed {
    int outerFlags = flags;
    if (accept("?P<") || accept("?<")) {
      require(Character.isLetter(peek()) || peek() == '_');
      upTo(">");
    } else if (accept("?")) {
      boolean on = true;
      while (!accept(":")) {
        if (accept(")")) {
          // The flags hold until the end of the enclosing group.
          return new Regex.Sequence(List.of());
        }
        on &= !accept("-");
        int flag = FLAGS.indexOf(read());
        require(flag >= 0);
        flags = on ? flags | (1 << flag) : flags & ~(1 << flag);
      }
    }
    Term inner = choice(nesting + 1);
    require(accept(")"));
    flags = outerFlags;
    return inner;
  }

  private Term characterClass() throws Malformed {
    boolean negated = accept("^");
    List<IntPredicate> parts = new ArrayList<>();
    int cost = 0;
    do {
      IntPredicate named = namedSetInClass();
      parts.add(named != null ? named : range());
      cost += named != null ? 2 * NAMED_SET_COST : 1;
    } while (!accept("]"));
    IntPredicate set = folded(CharacterSets.union(parts));
    return new Regex.Characters(
        negated ? set.negate() : set, (flags & IGNORE_CASE) != 0 ? 1 + 3 * cost / 2 : cost / 2);
  }

  private @Nullable IntPredicate namedSetInClass() throws Malformed {
    if (accept("[:")) {
      return known(CharacterSets.posix(upTo(":]")));
    }
    // Collating elements and equivalence classes are not supported.
    require(!posix || !(accept("[.") || accept("[=")));
    return posix ? null : namedSet();
  }

  private IntPredicate range() throws Malformed {
    int low = characterInClass();
    int high = !source.startsWith("-]", at) && accept("-") ? characterInClass() : low;
    require(low <= high);
    return c -> c >= low && c <= high;
  }

  private int characterInClass() throws Malformed {
    return posix ? read() : character();
  }

  private IntPredicate folded(IntPredicate set) {
    return (flags & IGNORE_CASE) == 0 ? set : CharacterSets.ignoringCase(set);
  }

  /** Parses an escape that stands for a set, if one follows. */
  private @Nullable IntPredicate namedSet() throws Malformed {
    if (peek() != '\\' || at + 1 == source.length()) {
      return null;
    }
    char letter = source.charAt(at + 1);
    if ("dswpDSWP".indexOf(letter) < 0) {
      return null;
    }
    at += 2;
    IntPredicate set =
        switch (letter) {
          case 'd', 'D' -> Character::isDigit;
          case 's', 'S' -> CharacterSets::isSpace;
          case 'w', 'W' -> CharacterSets::isWord;
          default ->
              known(CharacterSets.property(accept("{") ? upTo("}") : Character.toString(read())));
        };
    return Character.isUpperCase(letter) ? set.negate() : set;
  }

  private int character() throws Malformed {
    if (!accept("\\")) {
      return read();
    }
    int letter = read();
    int control = "afnrtv".indexOf(letter);
    if (control >= 0) {
      return "\007\f\n\r\t\013".charAt(control);
    } else if (letter == 'x' || letter == 'u') {
      return hexadecimal(letter == 'x' ? 2 : 4);
    }
    require(letter < 0x80 && !Character.isLetterOrDigit(letter));
    return letter;
  }

  private int hexadecimal(int usualDigits) throws Malformed {
    boolean braced = accept("{");
    int value = 0;
    for (int count = 0; braced ? count == 0 || !accept("}") : count < usualDigits; count++) {
      int digit = Character.digit(read(), 16);
      value = value * 16 + digit;
      require(digit >= 0 && value <= Character.MAX_CODE_POINT);
    }
    return posix && value <= 0xFF ? ByteEncoding.codePointOf((byte) value) : value;
  }

  private String upTo(String terminator) throws Malformed {
    int end = source.indexOf(terminator, at);
    require(end >= 0);
    String text = source.substring(at, end);
    at = end + terminator.length();
    return text;
  }

  private int peek() {
    return at < source.length() ? source.codePointAt(at) : END;
  }

  private int read() throws Malformed {
    int next = peek();
    require(next != END);
    at += Character.charCount(next);
    return next;
  }

  private boolean accept(String wanted) {
    boolean found = source.startsWith(wanted, at);
    at += found ? wanted.length() : 0;
    return found;
  }

  private static IntPredicate known(@Nullable IntPredicate set) throws Malformed {
    if (set == null) {
      throw new Malformed();
    }
    return set;
  }

  private static void require(boolean condition) throws Malformed {
    if (!condition) {
      throw new Malformed();
    }
  }
}
