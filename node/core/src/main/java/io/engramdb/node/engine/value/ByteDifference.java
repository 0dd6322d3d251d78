package io.engramdb.node.engine.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Finds the ranges in which two byte strings differ. */
@NullMarked
public final class ByteDifference {
  /** About what a command costs in the log and as an event, besides its key and data. */
  public static final int COMMAND_BYTES = 48;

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
    List<Range> ranges = new ArrayList<>();
    int from = next(old, oldLength, wanted, length, 0);
    while (from < length) {
      int to = from + 1;
      int next = next(old, oldLength, wanted, length, to);
      while (next < length && next - to <= maxGap) {
        to = next + 1;
        next = next(old, oldLength, wanted, length, to);
      }
      ranges.add(new Range(from, to));
      from = next;
    }
    return ranges;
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
