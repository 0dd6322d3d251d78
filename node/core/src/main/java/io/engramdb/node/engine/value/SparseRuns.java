package io.engramdb.node.engine.value;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.NullMarked;

/** Skips the runs of a sparse {@link HyperLogLog}, up to eight at a time. */
@NullMarked
final class SparseRuns {
  private static final VarHandle LITTLE_LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private static final long HIGH_BITS = 0x8080808080808080L;
  private static final long ZERO_LENGTH_BITS = 0x3F3F3F3F3F3F3F3FL;
  private static final long VALUE_BITS = 0x3C;
  private static final long EVEN_BYTES = 0x00FF00FF00FF00FFL;
  private static final long SUM_OF_SHORTS = 0x0001000100010001L;

  private SparseRuns() {}

  /**
   * Returns the position of a run shortly before the one that holds a register, or of the first
   * run. The string may be damaged.
   */
  static long before(byte[] bytes, int end, int register) {
    int at = HyperLogLog.HEADER_BYTES;
    int first = 0;
    long position = at;
    while (end - at > Long.BYTES) {
      long word = (long) LITTLE_LONG.get(bytes, at);
      long twoByteRuns = ~word & (word << 1) & HIGH_BITS;
      int runs = Long.numberOfTrailingZeros(twoByteRuns) / Byte.SIZE;
      int covered = runs + sumOfLengths(word & ((Long.lowestOneBit(twoByteRuns) >>> 7) - 1));
      int next = at + runs;
      if (twoByteRuns != 0) {
        covered += HyperLogLog.runOf(bytes, next);
        next += 2;
      }
      if (first + covered > register) {
        break;
      }
      position = ((long) first << Integer.SIZE) | at;
      first += covered;
      at = next;
    }
    return position;
  }

  /** Of runs of one byte, each of which stores its length less one. */
  private static int sumOfLengths(long runs) {
    long lengths = runs & (ZERO_LENGTH_BITS ^ (((runs & HIGH_BITS) >>> 7) * VALUE_BITS));
    long pairs = (lengths & EVEN_BYTES) + ((lengths >>> Byte.SIZE) & EVEN_BYTES);
    return (int) ((pairs * SUM_OF_SHORTS) >>> (Long.SIZE - Short.SIZE));
  }

  /** Where the run at a position stands in the string. */
  static int offset(long position) {
    return (int) position;
  }

  /** The first register of the run at a position. */
  static int register(long position) {
    return (int) (position >>> Integer.SIZE);
  }
}
