package io.engramdb.node.engine.value;

import io.engramdb.node.base.ChunkPool;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Applies {@link BitOps} to strings, one array at a time. */
@NullMarked
public final class StringBits {
  private static final ByteRange NOTHING = ByteRange.of(new byte[0]);

  private StringBits() {}

  /** The unsigned number in a field of bits. Bits after the string's end are zero. */
  public static long get(StringValue string, long firstBit, int bits) {
    if (string.chunks() == null) {
      return BitOps.get(string.array(), string.length(), firstBit, bits);
    }
    byte[] field = bytesAround(string, firstBit, bits);
    return BitOps.get(field, field.length, firstBit & 7, bits);
  }

  /** Writes a field of bits that lies within the string. */
  public static void put(StringValue string, long firstBit, int bits, long value) {
    if (string.chunks() == null) {
      BitOps.put(string.array(), firstBit, bits, value);
      return;
    }
    byte[] field = bytesAround(string, firstBit, bits);
    BitOps.put(field, firstBit & 7, bits, value);
    string.writeAt((int) (firstBit >> 3), field, 0, field.length);
  }

  private static byte[] bytesAround(StringValue string, long firstBit, int bits) {
    int from = (int) Math.min(firstBit >> 3, string.length());
    int to = (int) Math.min((firstBit + bits + 7) >> 3, string.length());
    return string.toArray(from, to - from);
  }

  /** The ones from one bit of the string to another, both included. */
  public static long count(StringValue string, long firstBit, long lastBit) {
    long ones = 0;
    for (long bit = firstBit; bit <= lastBit; ) {
      Span span = Span.of(string, bit, lastBit);
      ones += BitOps.count(span.array, bit - span.base, span.lastBit - span.base);
      bit = span.lastBit + 1;
    }
    return ones;
  }

  /** The first bit of that kind from one bit to another, both included; -1 if there is none. */
  public static long find(StringValue string, boolean one, long firstBit, long lastBit) {
    for (long bit = firstBit; bit <= lastBit; ) {
      Span span = Span.of(string, bit, lastBit);
      long found = BitOps.find(span.array, one, bit - span.base, span.lastBit - span.base);
      if (found >= 0) {
        return span.base + found;
      }
      bit = span.lastBit + 1;
    }
    return -1;
  }

  /**
   * The part of a range of bits that lies in one array.
   *
   * @param base the string's bit with which the array begins
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Span(byte[] array, long base, long lastBit) {
    static Span of(StringValue string, long firstBit, long lastBit) {
      long at = firstBit >> 3;
      ByteRange piece = string.pieceAt((int) at);
      long endBit = (at + piece.length()) << 3;
      return new Span(piece.array(), (at - piece.offset()) << 3, Math.min(lastBit, endBit - 1));
    }
  }

  /** Combines strings into a new one that is as long as the longest of them. */
  public static StringValue combine(
      BitOps.Operation operation, int length, List<StringValue> sources, ChunkPool pool) {
    StringValue result = StringValue.zeros(length, pool);
    ByteRange[] pieces = new ByteRange[sources.size()];
    for (int at = 0; at < length; ) {
      ByteRange target = result.pieceAt(at);
      for (int i = 0; i < pieces.length; i++) {
        pieces[i] = arrayStartingAt(sources.get(i), at, target.length());
      }
      BitOps.combine(operation, target.array(), target.length(), Arrays.asList(pieces));
      at += target.length();
    }
    return result;
  }

  /** The compiler vectorizes the loops of {@link BitOps} only over ranges without an offset. */
  private static ByteRange arrayStartingAt(StringValue source, int at, int maxLength) {
    int length = Math.min(maxLength, source.length() - at);
    if (length <= 0) {
      return NOTHING;
    }
    ByteRange piece = source.pieceAt(at);
    return piece.offset() == 0 && piece.length() >= length
        ? new ByteRange(piece.array(), 0, length)
        : ByteRange.of(source.toArray(at, length));
  }
}
