package io.engramdb.node.base;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A digest of fields with their values, whatever their order: what a message of an idempotent
 * producer is known by if it has no id of its own. The same as that of Redis 8.6, since messages
 * that were sent there may come again here.
 */
public final class FieldDigest {

  private long lowSum;
  private long highSum;
  private long lowBits;
  private long highBits;

  /** Adds a field and its value: parts of two arrays. */
  public void add(byte[] names, int name, int nameBytes, byte[] values, int value, int valueBytes) {
    ByteBuffer pair =
        ByteBuffer.allocate(nameBytes + Long.BYTES + valueBytes)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(names, name, nameBytes)
            .putLong(nameBytes)
            .put(values, value, valueBytes);
    Xxh3.Hash128 hash = Xxh3.hash128(pair.array(), pair.capacity());
    lowSum += hash.low();
    highSum += hash.high();
    lowBits ^= hash.low();
    highBits ^= hash.high();
  }

  /** The digest of everything so far. */
  public byte[] bytes() {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(lowSum ^ Long.rotateLeft(highBits, 1))
        .putLong(highSum ^ Long.rotateLeft(lowBits, 1))
        .array();
  }
}
