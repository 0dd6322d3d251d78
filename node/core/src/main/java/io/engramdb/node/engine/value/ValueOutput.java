package io.engramdb.node.engine.value;

import io.engramdb.node.base.ChunkedBytes;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A growing buffer for {@link ValueCodec}; {@link ValueInput} reads it. */
final class ValueOutput {

  private static final int MAX_NUMBER_BYTES = 10;

  private final @Nullable Consumer<ByteRange> sink;
  private byte[] bytes;
  private int size;

  ValueOutput(int expectedBytes) {
    this(expectedBytes, null);
  }

  /** With a sink, the buffer passes its content on instead of growing. */
  ValueOutput(int bufferBytes, @Nullable Consumer<ByteRange> sink) {
    this.sink = sink;
    bytes = new byte[bufferBytes];
  }

  /** Writes an unsigned LEB128 number. */
  void number(long value) {
    reserve(MAX_NUMBER_BYTES);
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      bytes[size++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[size++] = (byte) rest;
  }

  void flag(boolean value) {
    number(value ? 1 : 0);
  }

  /** Reverses the bytes, so that the trailing zeros of a round score take no space. */
  void score(double value) {
    number(Long.reverseBytes(Double.doubleToRawLongBits(value)));
  }

  void id(StreamId id) {
    number(id.ms());
    number(id.seq());
  }

  void bytes(byte[] array) {
    bytes(array, 0, array.length);
  }

  void bytes(ByteRange range) {
    bytes(range.array(), range.offset(), range.length());
  }

  void bytes(byte[] array, int offset, int length) {
    number(length);
    if (sink != null && length > bytes.length) {
      drain();
      sink.accept(new ByteRange(array, offset, length));
      return;
    }
    reserve(length);
    System.arraycopy(array, offset, bytes, size, length);
    size += length;
  }

  void bytes(ChunkedBytes chunks) {
    number(chunks.length());
    if (sink == null) {
      reserve(chunks.length());
      chunks.copyTo(0, bytes, size, chunks.length());
      size += chunks.length();
    } else {
      drain();
      chunks.forEach((array, offset, length) -> sink.accept(new ByteRange(array, offset, length)));
    }
  }

  private void reserve(int added) {
    if (size + added <= bytes.length) {
      return;
    }
    if (sink == null) {
      bytes = Arrays.copyOf(bytes, Math.max(size + added, size + size / 2));
    } else {
      drain();
    }
  }

  /** Passes the content to the sink. */
  void drain() {
    Objects.requireNonNull(sink).accept(range());
    clear();
  }

  void clear() {
    size = 0;
  }

  /** The content so far; valid until the next write. */
  ByteRange range() {
    return new ByteRange(bytes, 0, size);
  }

  byte[] toArray() {
    return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
  }
}
