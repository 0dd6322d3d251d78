package io.engramdb.node.engine.value;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads what {@link ValueOutput} wrote. */
final class ValueInput {

  private final byte[] bytes;
  private final @Nullable InputStream source;
  private int position;
  private int limit;

  ValueInput(byte[] bytes, int offset) {
    this.bytes = bytes;
    source = null;
    position = offset;
    limit = bytes.length;
  }

  /** Reads from a stream, whose failures become {@link UncheckedIOException}s. */
  ValueInput(int bufferBytes, InputStream source) {
    bytes = new byte[bufferBytes];
    this.source = source;
  }

  private void refill() {
    if (source == null) {
      throw new IndexOutOfBoundsException("the record is truncated");
    }
    try {
      position = 0;
      limit = source.read(bytes);
      if (limit < 0) {
        throw new EOFException();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  long number() {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      if (position == limit) {
        refill();
      }
      byte next = bytes[position++];
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  /** Not for a stream. */
  int position() {
    return position;
  }

  int count() {
    return Math.toIntExact(number());
  }

  boolean flag() {
    return number() != 0;
  }

  double score() {
    return Double.longBitsToDouble(Long.reverseBytes(number()));
  }

  StreamId id() {
    return new StreamId(number(), number());
  }

  byte[] bytes() {
    byte[] content = new byte[length()];
    copyTo(content, 0, content.length);
    return content;
  }

  /** Not for a stream. */
  void skipBytes() {
    int length = length();
    position += length;
  }

  /** Reads the length of a byte string, whose content follows. */
  int length() {
    int length = count();
    if (source == null) {
      Objects.checkFromIndexSize(position, length, limit);
    }
    return length;
  }

  void copyTo(byte[] target, int offset, int length) {
    int copied = 0;
    while (length - copied > limit - position) {
      System.arraycopy(bytes, position, target, offset + copied, limit - position);
      copied += limit - position;
      refill();
    }
    System.arraycopy(bytes, position, target, offset + copied, length - copied);
    position += length - copied;
  }
}
