package io.engramdb.node.engine.value;

/**
 * A member or field outside its collection. It shares the arrays of long texts with the collection,
 * so nobody may change them.
 *
 * @param value empty except in a hash
 * @param isolated whether the value has an array of its own in the collection
 * @param score 0 except in a sorted set
 * @param expireAtMs Unix milliseconds, or {@link HashValue#NO_EXPIRY}
 */
@SuppressWarnings("ArrayRecordComponent")
public record Element(byte[] name, byte[] value, boolean isolated, double score, long expireAtMs) {
  static final byte[] NO_BYTES = {};

  static Element member(byte[] name, double score) {
    return new Element(name, NO_BYTES, false, score, HashValue.NO_EXPIRY);
  }

  static Element field(byte[] name, byte[] value, long expireAtMs) {
    return new Element(name, value, ElementStore.isLong(value.length), 0, expireAtMs);
  }
}
