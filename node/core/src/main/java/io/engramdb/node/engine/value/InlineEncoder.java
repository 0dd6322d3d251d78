package io.engramdb.node.engine.value;

import org.jspecify.annotations.Nullable;

/** Serializes the collections that are small enough to be stored with their keys. One thread. */
public final class InlineEncoder {
  /** Every access copies an inline collection, which is cheap up to about this size. */
  public static final int MAX_CONTENT_BYTES = 1024;

  private final ValueOutput out = new ValueOutput(0);

  /**
   * Returns the value in the format of {@link ValueCodec}, valid until the next call, or null if it
   * is not a small packed collection.
   */
  public @Nullable ByteRange encode(Value value) {
    if (value.packedBytes() > MAX_CONTENT_BYTES) {
      return null;
    }
    out.clear();
    ValueCodec.write(value, out);
    return out.range();
  }
}
