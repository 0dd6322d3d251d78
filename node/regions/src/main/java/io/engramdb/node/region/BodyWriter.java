package io.engramdb.node.region;

/** Fills the body of an {@link Operation}, whose size is known in advance. */
final class BodyWriter {
  static final int TIME_BYTES = 6;

  private final byte[] body;
  private int end;

  /** Writes the kind and the stamp, and leaves room for exactly that many more bytes. */
  BodyWriter(byte kind, Stamp stamp, long contentBytes) {
    int headerBytes = 1 + TIME_BYTES + sizeOf(stamp.counter()) + sizeOf(stamp.region());
    body = new byte[Math.toIntExact(headerBytes + contentBytes)];
    body[end++] = kind;
    for (int shift = 8 * (TIME_BYTES - 1); shift >= 0; shift -= 8) {
      body[end++] = (byte) (stamp.ms() >>> shift);
    }
    varint(stamp.counter());
    varint(stamp.region());
  }

  /** The size of a varint. */
  static int sizeOf(long value) {
    return (Long.SIZE + 6 - Long.numberOfLeadingZeros(value | 1)) / 7;
  }

  /** Seven bits per byte, lowest first; bit 7 is set if more follow. */
  void varint(long value) {
    long rest = value;
    while (rest > 0x7F) {
      body[end++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    body[end++] = (byte) rest;
  }

  void word(byte[] array, int offset, int length) {
    varint(length);
    bytes(array, offset, length);
  }

  void bytes(byte[] array, int offset, int length) {
    System.arraycopy(array, offset, body, end, length);
    end += length;
  }

  byte[] body() {
    return body;
  }
}
