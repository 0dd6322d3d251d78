package io.engramdb.node.json;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** Finds the ends of values in canonical text, which it trusts. */
final class Scan {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long ONES = 0x0101010101010101L;
  private static final long HIGH_BITS = 0x8080808080808080L;

  /** Of the bytes that occur outside strings, only the four brackets have these bits. */
  private static final long BRACKET_MASK = 0xD9D9D9D9D9D9D9D9L;

  private static final long BRACKET_BITS = 0x5959595959595959L;

  private static final int BRANCHES_PER_STEP = 3;

  private Scan() {}

  /** Returns the offset after the string whose opening quote is at {@code start}. */
  static int stringEnd(byte[] text, int start) {
    return stringEnd(text, start, null);
  }

  /** Also counts the escapes, which are far slower to scan than other bytes. */
  static int stringEnd(byte[] text, int start, @Nullable Budget budget) {
    int at = start + 1;
    int branches = 0;
    while (true) {
      if (at <= text.length - Long.BYTES) {
        long hits = quotesAndBackslashes((long) LONGS.get(text, at));
        if (hits == 0) {
          at += Long.BYTES;
          continue;
        }
        at += firstHit(hits);
      }
      if (text[at] == '"') {
        count(branches, budget);
        return at + 1;
      }
      branches++;
      at += text[at] == '\\' ? 2 : 1;
    }
  }

  /** Returns the offset after the value that begins at {@code start}. */
  static int valueEnd(byte[] text, int start) {
    return valueEnd(text, start, null);
  }

  /** Also counts the brackets and escapes. The caller counts the length. */
  static int valueEnd(byte[] text, int start, @Nullable Budget budget) {
    byte head = text[start];
    if (head == '"') {
      return stringEnd(text, start, budget);
    }
    if (opens(head)) {
      return containerEnd(text, start, budget);
    }
    int at = start + 1;
    while (at < text.length && text[at] != ',' && !closes(text[at])) {
      at++;
    }
    return at;
  }

  /** Reads eight bytes at a time, and branches only at brackets and backslashes. */
  private static int containerEnd(byte[] text, int start, @Nullable Budget budget) {
    int branches = 0;
    int depth = 0;
    int at = start;
    // ONES while the position is within a string, otherwise 0.
    long quoted = 0;
    while (true) {
      boolean nearEnd = at > text.length - Long.BYTES;
      long word = nearEnd ? 0 : (long) LONGS.get(text, at);
      if (nearEnd || zeroBytes(word ^ ('\\' * ONES)) != 0) {
        byte next = text[at];
        at += next == '\\' ? 2 : 1;
        quoted ^= next == '"' ? ONES : 0;
        depth += quoted != 0 ? 0 : opens(next) ? 1 : closes(next) ? -1 : 0;
        branches += 2;
        if (depth == 0) {
          count(branches, budget);
          return at;
        }
        continue;
      }
      // The product sums the quotes up to each byte; an odd sum is within a string.
      long inString = (((zeroBytes(word ^ ('"' * ONES)) >>> 7) * ONES) ^ quoted) & ONES;
      long brackets = zeroBytes((word & BRACKET_MASK) ^ BRACKET_BITS) & ~(inString << 7);
      for (; brackets != 0; brackets &= brackets - 1) {
        int bracket = at + firstHit(brackets);
        depth += opens(text[bracket]) ? 1 : -1;
        branches++;
        if (depth == 0) {
          count(branches, budget);
          return bracket + 1;
        }
      }
      quoted = (inString >>> (Long.SIZE - Byte.SIZE)) * ONES;
      at += Long.BYTES;
    }
  }

  private static void count(int branches, @Nullable Budget budget) {
    if (branches >= BRANCHES_PER_STEP && budget != null) {
      budget.step(branches / BRANCHES_PER_STEP);
    }
  }

  /** Returns where the member's value begins in the value at {@code start}, or -1. */
  static int member(byte[] text, int start, JsonText name, Budget budget) {
    int at = start;
    while (text[at] == (at == start ? '{' : ',') && text[at + 1] == '"') {
      int nameEnd = stringEnd(text, at + 1, budget);
      if (name.hasText(text, at + 1, nameEnd)) {
        return nameEnd + 1;
      }
      at = valueEnd(text, nameEnd + 1, budget);
    }
    return -1;
  }

  /** Returns where the element begins in the value at {@code start}, or -1. */
  static int element(byte[] text, int start, long index, Budget budget) {
    if (text[start] != '[' || text[start + 1] == ']') {
      return -1;
    }
    int at = start;
    for (long left = index; left > 0; left--) {
      at = valueEnd(text, at + 1, budget);
      if (text[at] != ',') {
        return -1;
      }
    }
    return at + 1;
  }

  /** Returns the offset after the comma that ends an item of a {@link Rope.Run}. */
  static int itemEnd(byte[] run, int start, boolean named) {
    if (run[start] == ',') {
      return start + 1;
    }
    return valueEnd(run, named ? stringEnd(run, start) + 1 : start) + 1;
  }

  /**
   * Skips printable ASCII within a string of untrusted text. Stops at a quote, a backslash, any
   * other byte, or the end of the array.
   */
  static int plainEnd(byte[] text, int start) {
    int at = start;
    for (; at <= text.length - Long.BYTES; at += Long.BYTES) {
      long word = (long) LONGS.get(text, at);
      long hits = quotesAndBackslashes(word) | ((word | (word - ' ' * ONES)) & HIGH_BITS);
      if (hits != 0) {
        return at + firstHit(hits);
      }
    }
    while (at < text.length && text[at] >= ' ' && text[at] != '"' && text[at] != '\\') {
      at++;
    }
    return at;
  }

  static boolean opens(byte next) {
    return (next | 0x20) == '{';
  }

  static boolean closes(byte next) {
    return (next | 0x20) == '}';
  }

  /** The closing bracket for an opening one. */
  static byte closing(byte opening) {
    return (byte) (opening + 2);
  }

  static boolean isBlank(int next) {
    return next == ' ' || next == '\n' || next == '\t' || next == '\r';
  }

  /** Sets the high bit of the first such byte. Bits of later bytes mean nothing. */
  private static long quotesAndBackslashes(long word) {
    long quotes = word ^ ('"' * ONES);
    long backslashes = word ^ ('\\' * ONES);
    return (((quotes - ONES) & ~quotes) | ((backslashes - ONES) & ~backslashes)) & HIGH_BITS;
  }

  /** Sets the high bit of exactly the bytes that are zero. */
  private static long zeroBytes(long word) {
    return ~(((word & ~HIGH_BITS) + ~HIGH_BITS) | word) & HIGH_BITS;
  }

  private static int firstHit(long hits) {
    return Long.numberOfTrailingZeros(hits) / Byte.SIZE;
  }
}
