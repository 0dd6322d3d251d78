package io.engramdb.snapshot.rdb;

import java.util.List;

/**
 * The value of a Redis module as RDB stores it: items that only the module can interpret.
 *
 * @param module the type's name: nine letters, digits, hyphens or underscores
 * @param encodingVersion 0 to 1023
 */
public record ModuleData(String module, int encodingVersion, List<Item> items) {
  /** The heap of an item besides the content of a string. {@link RdbDigest} depends on it. */
  static final int ITEM_BYTES = 32;

  /** One number or string. */
  public sealed interface Item {
    /** The length of a string, and 0 for a number. */
    default int blobBytes() {
      return this instanceof Blob blob ? blob.bytes().length : 0;
    }

    /** Estimates the heap that the item takes in a list. */
    default long heapBytes() {
      return (long) ITEM_BYTES + blobBytes();
    }
  }

  /** Sixty-four bits. Redis stores signed and unsigned integers alike. */
  public record Int64(long value) implements Item {}

  /** A number of single precision. */
  public record Float32(float value) implements Item {}

  /** A number of double precision. */
  public record Float64(double value) implements Item {}

  /** A binary string. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Blob(byte[] bytes) implements Item {}

  /** The total length of the strings. */
  public long blobBytes() {
    long bytes = 0;
    for (Item item : items) {
      bytes += item.blobBytes();
    }
    return bytes;
  }

  /** Estimates the heap that the items take. */
  public long heapBytes() {
    return blobBytes() + (long) ITEM_BYTES * items.size();
  }
}
