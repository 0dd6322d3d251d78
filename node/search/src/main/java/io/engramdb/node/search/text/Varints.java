package io.engramdb.node.search.text;

/** Unsigned integers in seven bits per byte. The last byte of any value but 0 is not zero. */
final class Varints {
  private Varints() {}

  static int size(int value) {
    return (38 - Integer.numberOfLeadingZeros(value | 1)) / 7;
  }

  /** Returns the offset after the value. */
  static int write(int value, byte[] target, int offset) {
    while ((value & ~0x7f) != 0) {
      target[offset++] = (byte) (value | 0x80);
      value >>>= 7;
    }
    target[offset] = (byte) value;
    return offset + 1;
  }
}
