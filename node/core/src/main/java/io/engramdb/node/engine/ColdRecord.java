package io.engramdb.node.engine;

import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueCodec;
import io.engramdb.node.engine.value.ValueType;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes a value in the {@link ColdStore}.
 *
 * @param moduleType null for a built-in type
 * @param heapBytes the size that the value had in memory
 */
public record ColdRecord(
    ColdStore.Key key,
    ValueType type,
    @Nullable ModuleType moduleType,
    int recordBytes,
    int heapBytes) {

  /** The memory that reading and decoding it takes. */
  public long loadBytes() {
    return (long) recordBytes + heapBytes;
  }

  /**
   * Decodes what the store returned for this record. Any thread.
   *
   * @throws ColdReadException if that is something else
   */
  public Value decode(byte[] record) {
    return decode(record, record.length);
  }

  /** As {@link #decode(byte[])}, for a record at the start of a longer array. */
  public Value decode(byte[] record, int length) {
    if (length != recordBytes) {
      throw new ColdReadException(this + " has " + length + " bytes", null);
    }
    try {
      return moduleType == null ? ValueCodec.decode(record) : ValueCodec.decode(record, moduleType);
    } catch (IOException | RuntimeException malformed) {
      throw new ColdReadException(this + " is malformed", malformed);
    }
  }

  /**
   * Where the bytes of a string begin in an array that starts with this record.
   *
   * @throws ColdReadException if the array holds something else
   */
  public int stringOffset(byte[] record) {
    try {
      return ValueCodec.stringOffset(record, recordBytes);
    } catch (RuntimeException malformed) {
      throw new ColdReadException(this + " is malformed", malformed);
    }
  }

  /** As {@link #decode(byte[])}, for a string in {@link ColdSegments}. */
  Value decode(List<byte[]> segments) {
    long length = segments.stream().mapToLong(segment -> segment.length).sum();
    if (length != recordBytes) {
      throw new ColdReadException(this + " has " + length + " bytes", null);
    }
    try {
      return ValueCodec.decode(segments);
    } catch (RuntimeException malformed) {
      throw new ColdReadException(this + " is malformed", malformed);
    }
  }
}
