package io.engramdb.node.timeseries;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Fields of up to 64 bits in a byte array. Bytes and fields start at their lowest bit. */
final class Bits {
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** A wider field may span nine bytes. */
  private static final int NARROW_WIDTH = 56;

  private static final int WIDTH_BITS = 7;

  private final byte[] bytes;
  private long position;

  /** A reader. Bits beyond the array read as zeros. */
  Bits(byte[] bytes, long position) {
    this.bytes = bytes;
    this.position = position;
  }

  /** The eight bytes at an offset. */
  static long wordAt(byte[] bytes, int offset) {
    if (offset <= bytes.length - Long.BYTES) {
      return (long) WORDS.get(bytes, offset);
    }
    long word = 0;
    for (int at = bytes.length - 1; at >= offset; at--) {
      word = (word << Byte.SIZE) | (bytes[at] & 0xFF);
    }
    return word;
  }

  /** The bits that an unsigned value needs. */
  static int widthOf(long value) {
    return Long.SIZE - Long.numberOfLeadingZeros(value);
  }

  long position() {
    return position;
  }

  /** At least the next 56 bits, which stay unread. */
  long peek() {
    return wordAt(bytes, (int) (position >>> 3)) >>> (position & 7);
  }

  void skip(int width) {
    position += width;
  }

  long read(int width) {
    if (width <= NARROW_WIDTH) {
      return readNarrow(width);
    }
    long low = readNarrow(Integer.SIZE);
    return low | (readNarrow(width - Integer.SIZE) << Integer.SIZE);
  }

  /** Reads fields of one width. */
  void readAll(int width, long[] into, int from, int to) {
    if (width == 0) {
      Arrays.fill(into, from, to, 0);
      return;
    }
    int at = width <= NARROW_WIDTH / 4 ? readFours(width, into, from, to) : from;
    for (; at < to; at++) {
      into[at] = read(width);
    }
  }

  /** Takes four fields from each word, and returns the index of the first unread field. */
  private int readFours(int width, long[] into, int from, int to) {
    long mask = (1L << width) - 1;
    int bit = (int) position;
    int at = from;
    for (; at < to - 3; at += 4, bit += 4 * width) {
      long word = wordAt(bytes, bit >>> 3) >>> (bit & 7);
      into[at] = word & mask;
      word >>>= width;
      into[at + 1] = word & mask;
      word >>>= width;
      into[at + 2] = word & mask;
      into[at + 3] = (word >>> width) & mask;
    }
    position = bit;
    return at;
  }

  private long readNarrow(int width) {
    long value = peek() & ((1L << width) - 1);
    position += width;
    return value;
  }

  int readWidth() {
    return (int) readNarrow(WIDTH_BITS);
  }

  /** Reads what {@link Writer#writeNumber} wrote. */
  long readNumber() {
    long zigzag = read(readWidth());
    return (zigzag >>> 1) ^ -(zigzag & 1);
  }

  /** Fills an array that is large enough for all fields. */
  static final class Writer {
    final byte[] bytes;
    private int size;
    private long word;
    private int used;

    Writer(int capacityBytes) {
      bytes = new byte[capacityBytes + Long.BYTES];
    }

    /** The value must have no higher bits. */
    void write(long value, int width) {
      word |= value << used;
      int total = used + width;
      if (total >= Long.SIZE) {
        WORDS.set(bytes, size, word);
        size += Long.BYTES;
        word = used == 0 ? 0 : value >>> (Long.SIZE - used);
        total -= Long.SIZE;
      }
      used = total;
    }

    /** Writes fields of one width. Narrow ones are joined in fours. */
    void writeAll(long[] values, int count, int width) {
      int at = 0;
      for (; width <= Long.SIZE / 4 && at < count - 3; at += 4) {
        long low = values[at] | (values[at + 1] << width);
        long high = values[at + 2] | (values[at + 3] << width);
        write(low | (high << (2 * width)), 4 * width);
      }
      for (; at < count; at++) {
        write(values[at], width);
      }
    }

    void writeWidth(int width) {
      write(width, WIDTH_BITS);
    }

    /** Writes a signed number with its width. */
    void writeNumber(long value) {
      long zigzag = (value << 1) ^ (value >> (Long.SIZE - 1));
      writeWidth(widthOf(zigzag));
      write(zigzag, widthOf(zigzag));
    }

    /** Completes the array and returns the bits written. The next field starts it anew. */
    int finish() {
      WORDS.set(bytes, size, word);
      int bits = size * Byte.SIZE + used;
      size = 0;
      word = 0;
      used = 0;
      return bits;
    }
  }
}
