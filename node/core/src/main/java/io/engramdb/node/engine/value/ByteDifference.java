package io.engramdb.node.engine.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Finds the ranges in which two byte strings differ. */
@NullMarked
public final class ByteDifference {
  /** About what a command costs in the log and as an event, besides its key and data. */
  public static final int COMMAND_BYTES = 48;

  private static final ByteRange ZEROS = ByteRange.of(new byte[1024]);

  /** From an offset to before another. */
  public record Range(int from, int to) {}

  private ByteDifference() {}

  /**
   * The ranges to write so that the old string becomes the wanted one, which must not be shorter. A
   * write beyond the end fills the gap with zeros.
   *
   * @param maxGap ranges with at most this many equal bytes between them are joined
   */
  public static List<Range> of(byte[] old, int oldLength, byte[] wanted, int length, int maxGap) {
    return ranges(from -> next(old, oldLength, wanted, length, from), length, maxGap);
  }

  /** As {@link #of(byte[], int, byte[], int, int)}. */
  public static List<Range> of(StringValue old, StringValue wanted, int maxGap) {
    return ranges(from -> next(old, wanted, from), wanted.length(), maxGap);
  }

  /** Whether two strings have the same bytes. */
  public static boolean areEqual(StringValue one, StringValue other) {
    return one.length() == other.length() && next(one, other, 0) == one.length();
  }

  private static List<Range> ranges(IntUnaryOperator nextToWrite, int length, int maxGap) {
    List<Range> ranges = new ArrayList<>();
    int from = nextToWrite.applyAsInt(0);
    while (from < length) {
      int to = from + 1;
      int next = nextToWrite.applyAsInt(to);
      while (next < length && next - to <= maxGap) {
        to = next + 1;
        next = nextToWrite.applyAsInt(to);
      }
      ranges.add(new Range(from, to));
      from = next;
    }
    return ranges;
  }

  private static int next(StringValue old, StringValue wanted, int from) {
    int at = from;
    while (at < wanted.length()) {
      ByteRange piece = wanted.pieceAt(at);
      ByteRange present = at < old.length() ? old.pieceAt(at) : ZEROS;
      int count = Math.min(piece.length(), present.length());
      int equal =
          Arrays.mismatch(
              piece.array(),
              piece.offset(),
              piece.offset() + count,
              present.array(),
              present.offset(),
              present.offset() + count);
      if (equal >= 0) {
        return at + equal;
      }
      at += count;
    }
    // A longer string needs its last byte written, even if that is zero.
    return wanted.length() > old.length() ? Math.max(from, at - 1) : at;
  }

  /** The first offset from this one on that must be written, or the length. */
  private static int next(byte[] old, int oldLength, byte[] wanted, int length, int from) {
    if (from < oldLength) {
      int equal = Arrays.mismatch(old, from, oldLength, wanted, from, oldLength);
      if (equal >= 0) {
        return from + equal;
      }
    }
    int at = Math.max(from, oldLength);
    while (at < length - 1 && wanted[at] == 0) {
      at++;
    }
    return at;
  }
}
