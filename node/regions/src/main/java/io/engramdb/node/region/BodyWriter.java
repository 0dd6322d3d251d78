package io.engramdb.node.region;

/** Fills the body of an {@link Operation}, whose size is known in advance. */
final class BodyWriter {
  static final int TIME_BYTES = 6;

  /** Added to the kind if the time has 8 bytes, because it includes an era. */
  static final int WITH_ERA = 0x40;

  private final byte[] body;
  private int end;

  /** Writes the kind and the stamp, and leaves room for exactly that many more bytes. */
  BodyWriter(byte kind, Stamp stamp, long contentBytes) {
    int timeBytes = stamp.era() == 0 ? TIME_BYTES : Long.BYTES;
    int headerBytes = 1 + timeBytes + sizeOf(stamp.counter()) + sizeOf(stamp.region());
    body = new byte[Math.toIntExact(headerBytes + contentBytes)];
    body[end++] = (byte) (stamp.era() == 0 ? kind : kind | WITH_ERA);
    for (int shift = 8 * (timeBytes - 1); shift >= 0; shift -= 8) {
      body[end++] = (byte) (stamp.logTime() >>> shift);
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
