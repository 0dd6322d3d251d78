package io.engramdb.snapshot.rdb;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * LZF, the compression of strings in RDB files. A control byte below 32 is followed by that many
 * literal bytes and one more. Else its upper three bits are a length (7: the next byte is added),
 * its lower five bits and one more byte a distance less one; so many bytes and two more are copied
 * from there, one after the other, so that a copy may reach into what it writes itself.
 *
 * <p>The compressor remembers for each hash of three bytes where they stood last, as LZ77 in its
 * simplest form does: one look back per position, cost linear in the input. One thread per
 * instance.
 */
final class Lzf {
  /** A control byte and what belongs to it become at most this many times their size. */
  static final int MAX_EXPANSION = 88;

  static final int MAX_LITERALS = 32;
  static final int MAX_DISTANCE = 1 << 13;
  private static final int MIN_MATCH = 3;
  static final int MAX_MATCH = 264;
  static final int LONG_LENGTH = 7;
  private static final int MIN_HASH_BITS = 8;
  private static final int MAX_HASH_BITS = 14;
  private static final int THREE_BYTES = 0xffffff;

  /** The step grows by one with every 32 misses, so random data passes quickly. */
  private static final int SKIP_SHIFT = 5;

  /** A short input is searched at every position, as Redis does. */
  private static final int MAX_UNSKIPPED_BYTES = 256;

  /** Keeps the step small enough to find matches again where compressible data follows. */
  private static final int MAX_MISSES = 62 << SKIP_SHIFT;

  /**
   * The misses that each byte saved by a match cancels. The short headers between random values do
   * not cancel enough of them to keep the step small.
   */
  private static final int MISSES_PER_SAVED_BYTE = 4;

  private static final VarHandle LITTLE_INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LITTLE_LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** Where a hash was seen last, plus {@link #base}; smaller numbers are of earlier inputs. */
  private int[] lastPosition = {};

  private long missedProbes;

  private int base = 1;

  // The state of the present input between two scans. Positions are indexes of its array.
  private int hashShift;
  private int positionBias;
  private int missLimit;
  private int recentMisses;
  private int nextPosition;
  private int firstLiteral;
  private int outSize;

  /**
   * Decompresses.
   *
   * @return true if the input is whole and became exactly {@code outSize} bytes
   */
  static boolean decompress(byte[] in, int inSize, byte[] out, int outSize) {
    int from = 0;
    int to = 0;
    while (from < inSize) {
      int control = in[from++] & 0xff;
      if (control < MAX_LITERALS) {
        int literals = control + 1;
        if (literals > inSize - from || literals > outSize - to) {
          return false;
        }
        if (literals <= Long.BYTES && Math.min(inSize - from, outSize - to) >= Long.BYTES) {
          copyWord(in, from, out, to);
        } else {
          System.arraycopy(in, from, out, to, literals);
        }
        from += literals;
        to += literals;
        continue;
      }
      int length = control >> 5;
      if (inSize - from < (length == LONG_LENGTH ? 2 : 1)) {
        return false;
      }
      if (length == LONG_LENGTH) {
        length += in[from++] & 0xff;
      }
      length += 2;
      int distance = ((control & 0x1f) << 8 | in[from++] & 0xff) + 1;
      if (distance > to || length > outSize - to) {
        return false;
      }
      if (length <= 2 * Long.BYTES && distance >= Long.BYTES && outSize - to >= 2 * Long.BYTES) {
        copyWord(out, to - distance, out, to);
        copyWord(out, to - distance + Long.BYTES, out, to + Long.BYTES);
      } else {
        copyWithin(out, to, distance, length);
      }
      to += length;
    }
    return to == outSize;
  }

  /** Copies eight bytes, which is quicker than copying fewer. */
  private static void copyWord(byte[] in, int from, byte[] out, int to) {
    LITTLE_LONG.set(out, to, (long) LITTLE_LONG.get(in, from));
  }

  static void copyWithin(byte[] out, int to, int distance, int length) {
    if (distance >= length) {
      System.arraycopy(out, to - distance, out, to, length);
    } else if (distance == 1) {
      Arrays.fill(out, to, to + length, out[to - 1]);
    } else {
      // Each copy doubles the part that repeats.
      for (int done = 0; done < length; ) {
        int piece = Math.min(length - done, distance + done);
        System.arraycopy(out, to - distance, out, to + done, piece);
        done += piece;
      }
    }
  }

  /**
   * Compresses if that makes it small enough.
   *
   * @param out where to; bytes beyond the result may change too
   * @param maxSize most bytes that the result may have
   * @return bytes of the result, or 0 if it would be longer
   */
  int compress(byte[] in, int inOffset, int inSize, byte[] out, int maxSize) {
    begin(inOffset, inSize);
    return finish(in, inOffset, inOffset + inSize, out, maxSize);
  }

  /** Starts an input of that size, at an index of its array. */
  void begin(int start, int inSize) {
    if (base > Integer.MAX_VALUE - inSize) {
      Arrays.fill(lastPosition, 0);
      base = 1;
    }
    // A short input does not pay for clearing a large table.
    int sizeBits = Integer.SIZE - Integer.numberOfLeadingZeros(inSize);
    int hashBits = Math.clamp(sizeBits + 1L, MIN_HASH_BITS, MAX_HASH_BITS);
    if (lastPosition.length < 1 << hashBits) {
      lastPosition = new int[1 << hashBits];
    }
    hashShift = Integer.SIZE - hashBits;
    positionBias = base - start;
    missLimit = inSize <= MAX_UNSKIPPED_BYTES ? 0 : MAX_MISSES;
    recentMisses = 0;
    nextPosition = start;
    firstLiteral = start;
    outSize = 0;
    base += inSize;
  }

  /**
   * Compresses a window of the input, as far as the bytes after it cannot affect the result.
   *
   * @return how many bytes the caller must drop from the window's start, or -1 if the result is too
   *     long
   */
  int advance(byte[] window, int end, byte[] out, int maxSize) {
    if (!scan(window, 0, end - MAX_MATCH - Integer.BYTES, end, out, maxSize)) {
      return -1;
    }
    int fullRunsEnd = nextPosition - (nextPosition - firstLiteral) % MAX_LITERALS;
    outSize = literals(window, firstLiteral, fullRunsEnd, out, outSize, maxSize);
    int dropped = Math.max(0, nextPosition - MAX_DISTANCE);
    positionBias += dropped;
    nextPosition -= dropped;
    firstLiteral = fullRunsEnd - dropped;
    return outSize < 0 ? -1 : dropped;
  }

  /** Compresses the rest of the input, and returns what {@link #compress} does. */
  int finish(byte[] in, int start, int end, byte[] out, int maxSize) {
    return scan(in, start, end - Integer.BYTES, end, out, maxSize)
        ? Math.max(0, literals(in, firstLiteral, end, out, outSize, maxSize))
        : 0;
  }

  /** The positions at which this compressor has looked for a match without finding one. */
  long missedProbes() {
    return missedProbes;
  }

  /** Writes the matches that begin up to {@code stop}. Returns false if there is no room. */
  private boolean scan(byte[] in, int start, int stop, int end, byte[] out, int maxSize) {
    int[] table = lastPosition;
    int shift = hashShift;
    int bias = positionBias;
    int last = end - Integer.BYTES;
    int at = nextPosition;
    int literalStart = firstLiteral;
    int to = outSize;
    int misses = recentMisses;
    int maxMisses = missLimit;
    while (at <= stop) {
      int three = three(in, at);
      int slot = hash(three, shift);
      int before = table[slot] - bias;
      table[slot] = at + bias;
      if (before < start || at - before > MAX_DISTANCE || three(in, before) != three) {
        at += 1 + (misses >> SKIP_SHIFT);
        misses = Math.min(maxMisses, misses + 1);
        missedProbes++;
        continue;
      }
      to = literals(in, literalStart, at, out, to, maxSize);
      if (to < 0 || to + 3 > maxSize) {
        return false;
      }
      int length = matchLength(in, before, at, end);
      to = match(at - before - 1, length - 2, out, to);
      misses = Math.max(0, misses - MISSES_PER_SAVED_BYTE * (length - 2));
      at += length;
      literalStart = at;
      if (at <= last) {
        // Entering every position within the match would cost more than all other work.
        table[hash(three(in, at - 2), shift)] = at - 2 + bias;
        table[hash(three(in, at - 1), shift)] = at - 1 + bias;
      }
    }
    nextPosition = at;
    firstLiteral = literalStart;
    outSize = to;
    recentMisses = misses;
    return true;
  }

  private static int three(byte[] in, int at) {
    return (int) LITTLE_INT.get(in, at) & THREE_BYTES;
  }

  private static int hash(int three, int shift) {
    return three * 0x9E3779B1 >>> shift;
  }

  private static int matchLength(byte[] in, int before, int at, int end) {
    int longest = Math.min(MAX_MATCH, end - at);
    int same = MIN_MATCH;
    for (; same <= longest - Long.BYTES; same += Long.BYTES) {
      long differing =
          (long) LITTLE_LONG.get(in, before + same) ^ (long) LITTLE_LONG.get(in, at + same);
      if (differing != 0) {
        return same + Long.numberOfTrailingZeros(differing) / Byte.SIZE;
      }
    }
    while (same < longest && in[before + same] == in[at + same]) {
      same++;
    }
    return same;
  }

  private static int match(int distance, int length, byte[] out, int offset) {
    int to = offset;
    if (length < LONG_LENGTH) {
      out[to++] = (byte) (length << 5 | distance >> 8);
    } else {
      out[to++] = (byte) (LONG_LENGTH << 5 | distance >> 8);
      out[to++] = (byte) (length - LONG_LENGTH);
    }
    out[to++] = (byte) distance;
    return to;
  }

  /** Writes literal bytes in runs; -1 if there is no room for them. */
  private static int literals(byte[] in, int from, int end, byte[] out, int offset, int maxSize) {
    if (end - from > maxSize - offset - Math.ceilDiv(end - from, MAX_LITERALS)) {
      return -1;
    }
    int to = offset;
    for (int at = from; at < end; ) {
      int run = Math.min(MAX_LITERALS, end - at);
      out[to++] = (byte) (run - 1);
      if (run <= Long.BYTES && Math.min(in.length - at, out.length - to) >= Long.BYTES) {
        copyWord(in, at, out, to);
      } else {
        System.arraycopy(in, at, out, to, run);
      }
      to += run;
      at += run;
    }
    return to;
  }
}
