package io.engramdb.node.engine.value;

import io.engramdb.node.engine.dict.ByteHash;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Converts between an inline hash and its <em>fields</em>: names and values in turn, each after its
 * length as an unsigned LEB128 number. No {@link HashValue} is built. One thread.
 */
@NullMarked
public final class InlineHash {
  private static final int TAG = ValueCodec.tagOf(ValueType.HASH);

  /** What {@link PackedFields} counts beside the fields. */
  private static final int HEADER_BYTES = PackedFields.EMPTY.length;

  private final ValueOutput out = new ValueOutput(0);
  private final int[] nameHashes = new int[InlineEncoder.MAX_CONTENT_BYTES / 2];

  /** Whether the inline collection at that offset is a hash. */
  public static boolean isAt(byte[] array, int offset) {
    return array[offset] == TAG;
  }

  public static int fieldCount(byte[] array, int offset) {
    return PackedText.lengthAt(array, offset + 1);
  }

  /** Where the fields begin; they end with the collection. */
  public static int fieldsOffset(byte[] array, int offset) {
    // Tag, count, the flag for packed fields, and their length.
    int lengthAt = offset + 1 + PackedText.lengthSize(fieldCount(array, offset)) + 1;
    return lengthAt + PackedText.lengthSize(PackedText.lengthAt(array, lengthAt));
  }

  /**
   * Returns the inline form of these fields, valid until the next call. Returns null if the hash is
   * too large for it, or may have a name twice.
   */
  public @Nullable ByteRange encode(byte[] array, int from, int to, int count, ValueLimits limits) {
    if (HEADER_BYTES + to - from > InlineEncoder.MAX_CONTENT_BYTES
        || count > limits.hashPackedEntries) {
      return null;
    }
    int maxLength = limits.hashPackedValueBytes;
    int at = from;
    for (int field = 0; field < count; field++) {
      int nameLength = PackedText.lengthAt(array, at);
      at += PackedText.lengthSize(nameLength);
      if (!addName(field, ByteHash.of(array, at, nameLength))) {
        return null;
      }
      at += nameLength;
      int valueLength = PackedText.lengthAt(array, at);
      at += PackedText.sizeOf(valueLength);
      if (Math.max(nameLength, valueLength) > maxLength) {
        return null;
      }
    }
    out.clear();
    out.number(TAG);
    out.number(count);
    out.flag(true);
    out.bytes(array, from, to - from);
    return out.range();
  }

  /** Returns false if an earlier name has the same hash. */
  private boolean addName(int field, int hash) {
    for (int earlier = 0; earlier < field; earlier++) {
      if (nameHashes[earlier] == hash) {
        return false;
      }
    }
    nameHashes[field] = hash;
    return true;
  }
}
