package io.engramdb.node.script;

import static io.engramdb.node.script.LuaApi.byteAt;

import io.engramdb.node.script.LuaLibrary.Failure;
import java.lang.foreign.MemorySegment;

/**
 * Matches a Lua 5.1 pattern against a subject, arguments 2 and 1 of the running function. Unlike
 * the matcher in C, it checks the time limit while it backtracks. Both strings are read in place,
 * so all positions are addresses. As in 5.1, a pattern ends at its first zero byte.
 */
final class LuaPattern {

  private static final long NO_MATCH = -1;

  private static final int MAX_CAPTURES = 32;
  private static final int MAX_DEPTH = 400;
  private static final int STEPS_PER_CHECK = 1024;

  // In place of the end of a capture.
  private static final long OPEN = -1;
  private static final long POSITION = -2;

  private final Lua lua;
  private final long[] captureStarts = new long[MAX_CAPTURES];
  private final long[] captureEnds = new long[MAX_CAPTURES];
  private long stack;
  private long subject;
  private long subjectEnd;
  private long pattern;
  private long patternLength;
  private boolean anchored;
  private int captures;
  private long matchStart;
  private long matchEnd;
  private long steps;

  LuaPattern(Lua lua) {
    this.lua = lua;
  }

  /** Takes the two strings; {@code gmatch} reads a leading '^' as an ordinary character. */
  void bind(long newStack, boolean mayAnchor) {
    stack = newStack;
    subject = lua.stringAddress(stack, 1);
    subjectEnd = subject + lua.nativeLength();
    pattern = lua.stringAddress(stack, 2);
    patternLength = lua.nativeLength();
    anchored = mayAnchor && byteAt(pattern) == '^';
    captures = 0;
  }

  long subject() {
    return subject;
  }

  long subjectEnd() {
    return subjectEnd;
  }

  long matchStart() {
    return matchStart;
  }

  long matchEnd() {
    return matchEnd;
  }

  boolean isAnchored() {
    return anchored;
  }

  boolean hasMagicCharacters() {
    for (long p = pattern; byteAt(p) != 0; p++) {
      if ("^$*+?.([%-".indexOf(byteAt(p)) >= 0) {
        return true;
      }
    }
    return false;
  }

  /** Searches for the pattern as plain text. */
  boolean findPlain(long from) {
    int first = byteAt(pattern);
    long lastStart = subjectEnd - patternLength;
    for (long s = from; s <= lastStart; s++) {
      if (patternLength > 0 && byteAt(s) != first) {
        s = LuaApi.findByte(s, lastStart + 1, first);
        if (s == 0) {
          return false;
        }
      }
      if (isEqual(s, pattern, patternLength)) {
        matchStart = s;
        matchEnd = s + patternLength;
        return true;
      }
    }
    return false;
  }

  /** Searches for the first match at or after a position. */
  boolean find(long from) {
    for (matchStart = from; matchStart <= subjectEnd; matchStart++) {
      captures = 0;
      matchEnd = match(matchStart, anchored ? pattern + 1 : pattern, 0);
      if (matchEnd != NO_MATCH || anchored) {
        return matchEnd != NO_MATCH;
      }
    }
    return false;
  }

  /** Pushes the captures, or if there are none, optionally the whole match; returns how many. */
  int pushCaptures(boolean orWholeMatch) {
    int count = captures == 0 && orWholeMatch ? 1 : captures;
    if (count > 8 && !lua.reserve(stack, count + 4)) {
      throw new Failure("stack overflow (too many captures)");
    }
    for (int i = 0; i < count; i++) {
      pushCapture(i);
    }
    return count;
  }

  void pushCapture(int index) {
    if (index == 0 && captures == 0) {
      lua.pushSlice(stack, matchStart, matchEnd);
    } else if (index >= captures) {
      throw new Failure("invalid capture index");
    } else if (captureEnds[index] == OPEN) {
      throw new Failure("unfinished capture");
    } else if (captureEnds[index] == POSITION) {
      lua.push(stack, (double) (captureStarts[index] - subject + 1));
    } else {
      lua.pushSlice(stack, captureStarts[index], captureEnds[index]);
    }
  }

  /** Counts work, and checks the limits now and then. */
  void spend(long work) {
    steps += work;
    if (steps > STEPS_PER_CHECK) {
      steps = 0;
      lua.limits().check(stack);
    }
  }

  /** Matches the pattern from item {@code p} on at position {@code s}; returns where it ends. */
  private long match(long s, long p, int depth) {
    if (depth > MAX_DEPTH) {
      throw new Failure("pattern too complex");
    }
    while (s != NO_MATCH && byteAt(p) != 0) {
      spend(1);
      int first = byteAt(p);
      int second = byteAt(p + 1);
      if (first == '(') {
        return openCapture(s, p, depth + 1);
      } else if (first == ')') {
        return closeCapture(s, p, depth + 1);
      } else if (first == '$' && second == 0) {
        return s == subjectEnd ? s : NO_MATCH;
      } else if (first == '%' && second == 'b') {
        s = balanced(s, p + 2);
        p += 4;
      } else if (first == '%' && second == 'f') {
        s = frontier(s, p + 2);
        p = classEnd(p + 2);
      } else if (first == '%' && second >= '0' && second <= '9') {
        s = backReference(s, second - '1');
        p += 2;
      } else {
        long end = classEnd(p);
        int suffix = byteAt(end);
        if (suffix == '-') {
          return shortest(s, p, end, depth + 1);
        } else if (suffix == '*' || suffix == '+' || suffix == '?') {
          return longest(s, p, end, depth + 1);
        }
        s = accepts(s, p, end) ? s + 1 : NO_MATCH;
        p = end;
      }
    }
    return s;
  }

  private long longest(long s, long p, long end, int depth) {
    long least = byteAt(end) == '+' ? s + 1 : s;
    long most = byteAt(end) == '?' ? s + 1 : subjectEnd;
    while (s < most && accepts(s, p, end)) {
      s++;
    }
    long result = NO_MATCH;
    for (; s >= least && result == NO_MATCH; s--) {
      result = match(s, end + 1, depth);
    }
    return result;
  }

  private long shortest(long s, long p, long end, int depth) {
    long result = match(s, end + 1, depth);
    while (result == NO_MATCH && accepts(s, p, end)) {
      result = match(++s, end + 1, depth);
    }
    return result;
  }

  private long openCapture(long s, long p, int depth) {
    if (captures == MAX_CAPTURES) {
      throw new Failure("too many captures");
    }
    boolean isPosition = byteAt(p + 1) == ')';
    captureStarts[captures] = s;
    captureEnds[captures++] = isPosition ? POSITION : OPEN;
    long result = match(s, p + (isPosition ? 2 : 1), depth);
    if (result == NO_MATCH) {
      captures--;
    }
    return result;
  }

  private long closeCapture(long s, long p, int depth) {
    for (int i = captures - 1; i >= 0; i--) {
      if (captureEnds[i] == OPEN) {
        captureEnds[i] = s;
        long result = match(s, p + 1, depth);
        captureEnds[i] = result == NO_MATCH ? OPEN : s;
        return result;
      }
    }
    throw new Failure("invalid pattern capture");
  }

  private long backReference(long s, int index) {
    if (index < 0 || index >= captures || captureEnds[index] == OPEN) {
      throw new Failure("invalid capture index");
    }
    long length = captureEnds[index] - captureStarts[index];
    boolean fits = captureEnds[index] != POSITION && s + length <= subjectEnd;
    return fits && isEqual(s, captureStarts[index], length) ? s + length : NO_MATCH;
  }

  private long balanced(long s, long p) {
    if (byteAt(p) == 0 || byteAt(p + 1) == 0) {
      throw new Failure("unbalanced pattern");
    }
    if (byteAt(s) != byteAt(p)) {
      return NO_MATCH;
    }
    int open = 1;
    for (s++; s < subjectEnd && open > 0; s++) {
      spend(1);
      if (byteAt(s) == byteAt(p + 1)) {
        open--;
      } else if (byteAt(s) == byteAt(p)) {
        open++;
      }
    }
    return open == 0 ? s : NO_MATCH;
  }

  @SuppressWarnings("OrphanedFormatString") // %f is pattern syntax here.
  private long frontier(long s, long p) {
    if (byteAt(p) != '[') {
      throw new Failure("missing '[' after '%f' in pattern");
    }
    long end = classEnd(p);
    int before = s == subject ? 0 : byteAt(s - 1);
    return !isInSet(before, p, end) && isInSet(byteAt(s), p, end) ? s : NO_MATCH;
  }

  private boolean isEqual(long first, long second, long length) {
    spend(length);
    return MemorySegment.mismatch(
            LuaApi.MEMORY, first, first + length, LuaApi.MEMORY, second, second + length)
        < 0;
  }

  /** The position after the character class that starts at {@code p}. */
  private long classEnd(long p) {
    if (byteAt(p) == '%' && byteAt(p + 1) == 0) {
      throw new Failure("malformed pattern (ends with '%')");
    }
    if (byteAt(p) != '[') {
      return p + (byteAt(p) == '%' ? 2 : 1);
    }
    long end = p + (byteAt(p + 1) == '^' ? 2 : 1);
    do {
      if (byteAt(end) == 0) {
        throw new Failure("malformed pattern (missing ']')");
      }
      spend(1);
      end += byteAt(end) == '%' && byteAt(end + 1) != 0 ? 2 : 1;
    } while (byteAt(end) != ']');
    return end + 1;
  }

  private boolean accepts(long s, long p, long end) {
    spend(end - p);
    return s < subjectEnd
        && switch (byteAt(p)) {
          case '.' -> true;
          case '%' -> isInClass(byteAt(s), byteAt(p + 1));
          case '[' -> isInSet(byteAt(s), p, end);
          default -> byteAt(s) == byteAt(p);
        };
  }

  private static boolean isInSet(int c, long set, long end) {
    boolean negated = byteAt(set + 1) == '^';
    boolean found = false;
    long p = set + (negated ? 2 : 1);
    while (p < end - 1 && !found) {
      if (byteAt(p) == '%') {
        found = isInClass(c, byteAt(p + 1));
        p += 2;
      } else if (byteAt(p + 1) == '-' && p + 2 < end - 1) {
        found = c >= byteAt(p) && c <= byteAt(p + 2);
        p += 3;
      } else {
        found = c == byteAt(p++);
      }
    }
    return found != negated;
  }

  private static boolean isInClass(int c, int name) {
    int lower = c | 0x20;
    boolean letter = lower >= 'a' && lower <= 'z';
    boolean digit = c >= '0' && c <= '9';
    boolean wanted = name >= 'a';
    return switch (name | 0x20) {
      case 'a' -> wanted == letter;
      case 'c' -> wanted == (c < ' ' || c == 0x7F);
      case 'd' -> wanted == digit;
      case 'l' -> wanted == (letter && c == lower);
      case 'p' -> wanted == (c > ' ' && c < 0x7F && !letter && !digit);
      case 's' -> wanted == (c == ' ' || (c >= '\t' && c <= '\r'));
      case 'u' -> wanted == (letter && c != lower);
      case 'w' -> wanted == (letter || digit);
      case 'x' -> wanted == (digit || (letter && lower <= 'f'));
      case 'z' -> wanted == (c == 0);
      default -> c == name;
    };
  }
}
