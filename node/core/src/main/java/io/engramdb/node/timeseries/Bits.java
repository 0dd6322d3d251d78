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
    } else if (width > NARROW_WIDTH) {
      for (int at = from; at < to; at++) {
        into[at] = read(width);
      }
    } else {
      long mask = (1L << width) - 1;
      int bit = (int) position;
      for (int at = from; at < to; at++, bit += width) {
        into[at] = (wordAt(bytes, bit >>> 3) >>> (bit & 7)) & mask;
      }
      position = bit;
    }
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
