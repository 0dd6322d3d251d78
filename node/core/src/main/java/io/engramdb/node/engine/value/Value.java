package io.engramdb.node.engine.value;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a key holds. A value is changed in place by its own methods; whoever does so must first call
 * {@code Keyspace.edit(entry)}.
 */
public abstract sealed class Value
    permits StringValue, ListValue, SetValue, SortedSetValue, HashValue, StreamValue, ModuleValue {
  static final int NOT_PACKED = Integer.MAX_VALUE;

  public abstract ValueType type();

  /** The encoding as OBJECT ENCODING names it. */
  public abstract String encoding();

  /** Estimated bytes on the heap, without the entry that holds the value; O(1). */
  public abstract long sizeBytes();

  /** How many arrays hold the elements of a large hash, set or sorted set; 0 for other values. */
  public final long elementObjects() {
    ElementTable table = elements();
    return table == null ? 0 : table.objectCount();
  }

  /** Null unless it is a large hash, set or sorted set. */
  @Nullable ElementTable elements() {
    return null;
  }

  /** Reads the memory that most commands will read first; the result means nothing. */
  public int preload() {
    return 0;
  }

  /** Reads the elements that most likely have these hashes, all at once. */
  public void preload(int[] hashes, int count) {}

  /** Drops spare room after loading, so that the value is no larger than the one that was saved. */
  public void shrinkToFit() {}

  /** An independent copy, for COPY. */
  public abstract Value copy();

  /**
   * The value to serialize for another server, valid until the next change. It differs if that
   * server needs a cache which the stored form omits, and first completes that cache.
   */
  public Value exported() {
    return this;
  }

  /** Passes the large arrays that a {@link #copy} shares with this value until either changes. */
  public void forEachSharedArray(Consumer<byte[]> action) {}

  /** Serializes the value without changing it; see {@link ValueCodec}. */
  abstract void writeTo(ValueOutput out);

  /** The bytes of the content if that is one packed array, otherwise {@link #NOT_PACKED}; O(1). */
  int packedBytes() {
    return NOT_PACKED;
  }

  /** Whether commands may alter the value without an edit, which outdates a serialized copy. */
  public boolean changesWithoutEdit() {
    return false;
  }

  /** Checks counters and layout against the content; walks everything. For tests and tools. */
  public void validate() {}

  /**
   * How much work it is to free this value, in allocations; large ones are freed in the background
   * by UNLINK.
   */
  public int elementCount() {
    return 1;
  }
}
