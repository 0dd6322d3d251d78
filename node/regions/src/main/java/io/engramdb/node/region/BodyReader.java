package io.engramdb.node.region;

/** Reads the body of an {@link Operation}. Damage causes an {@link IllegalArgumentException}. */
final class BodyReader {
  private final byte[] array;
  private final int end;
  private int position;

  BodyReader(byte[] array, int offset, int length) {
    this.array = array;
    position = offset;
    end = offset + length;
  }

  /** Skips the kind, and reads the stamp. */
  Stamp stamp() {
    boolean hasEra = (array[skip(1)] & BodyWriter.WITH_ERA) != 0;
    long ms = 0;
    for (int at = skip(hasEra ? Long.BYTES : BodyWriter.TIME_BYTES); at < position; at++) {
      ms = (ms << 8) | (array[at] & 0xFF);
    }
    int counter = length();
    return new Stamp(ms, counter, length());
  }

  long varint() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
      byte next = array[skip(1)];
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw damaged();
  }

  /** A varint that fits an int. */
  int length() {
    long value = varint();
    if (value > Integer.MAX_VALUE) {
      throw damaged();
    }
    return (int) value;
  }

  /** Returns the offset of the skipped bytes. */
  int skip(int bytes) {
    if (bytes > remaining()) {
      throw damaged();
    }
    position += bytes;
    return position - bytes;
  }

  int remaining() {
    return end - position;
  }

  void requireEnd() {
    if (remaining() > 0) {
      throw damaged();
    }
  }

  private static IllegalArgumentException damaged() {
    return new IllegalArgumentException("a damaged operation");
  }
}
