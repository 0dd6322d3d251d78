package io.engramdb.node.engine.value;

/**
 * The record of a hash's field in an {@link ElementBlock}. Methods name it by its start.
 *
 * <pre>
 * twice the name's length, plus 1 if it expires (as in PackedText) | name | expiry | value
 * expiry (optional): Unix milliseconds, 8 | place in the FieldExpiryHeap, 4
 * </pre>
 */
final class FieldRecord {
  static final int EXPIRY_BYTES = Long.BYTES + Integer.BYTES;

  private FieldRecord() {}

  /** The size of a record without an expiry. */
  static int sizeOf(int nameLength, int valueLength) {
    return PackedText.lengthSize(2 * nameLength) + nameLength + valueLength;
  }

  /** Writes a record without an expiry. */
  static void write(byte[] block, int start, ByteRange name, ByteRange value) {
    int header = 2 * name.length();
    int at = start;
    if (header > Byte.MAX_VALUE) {
      block[at++] = (byte) (header | 0x80);
      header >>>= 7;
    }
    block[at++] = (byte) header;
    System.arraycopy(name.array(), name.offset(), block, at, name.length());
    System.arraycopy(value.array(), value.offset(), block, at + name.length(), value.length());
  }

  static int nameStart(byte[] block, int start) {
    return start + (block[start] < 0 ? 2 : 1);
  }

  /** Also the start of the expiry. */
  static int nameEnd(byte[] block, int start) {
    return nameStart(block, start) + (PackedText.lengthAt(block, start) >>> 1);
  }

  static int valueStart(byte[] block, int start) {
    return nameEnd(block, start) + (expires(block, start) ? EXPIRY_BYTES : 0);
  }

  static boolean expires(byte[] block, int start) {
    return (block[start] & 1) != 0;
  }

  /** Changes only the flag. The caller adds or removes the bytes. */
  static void toggleExpiry(byte[] block, int start) {
    block[start] ^= 1;
  }

  static long expireAtMs(byte[] block, int start) {
    return expires(block, start)
        ? ElementBlock.longAt(block, nameEnd(block, start))
        : HashValue.NO_EXPIRY;
  }

  static void setExpireAtMs(byte[] block, int start, long timeMs) {
    ElementBlock.setLong(block, nameEnd(block, start), timeMs);
  }

  static int heapPlace(byte[] block, int start) {
    return ElementBlock.intAt(block, nameEnd(block, start) + Long.BYTES);
  }

  static void setHeapPlace(byte[] block, int start, int place) {
    ElementBlock.setInt(block, nameEnd(block, start) + Long.BYTES, place);
  }
}
