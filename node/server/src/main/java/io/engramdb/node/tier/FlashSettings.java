package io.engramdb.node.tier;

import io.engramdb.node.base.FlashSizing;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * The place and the limits of a {@link RocksColdStore}, and the sizes that follow from them.
 *
 * @param directory belongs to this store alone
 * @param capacityBytes the directive {@code flash-size}
 * @param heapBytes the heap of the shard
 * @param nativeBytes what the store may take outside the heap
 * @param reserveBytes the free space that the store must leave on its disk
 * @param encrypted whether records are encrypted, with a random key, instead of compressed
 */
public record FlashSettings(
    Path directory,
    long capacityBytes,
    long heapBytes,
    long nativeBytes,
    LongSupplier reserveBytes,
    boolean encrypted) {

  static final int MEMTABLES = 3;

  /** The most files that one compaction reads, and so the most that it writes. */
  static final int COMPACTION_FILES = 16;

  /** Settings for a process without a memory limit. */
  public FlashSettings(
      Path directory,
      long capacityBytes,
      long heapBytes,
      LongSupplier reserveBytes,
      boolean encrypted) {
    this(
        directory,
        capacityBytes,
        heapBytes,
        FlashSizing.nativeBytes(heapBytes),
        reserveBytes,
        encrypted);
  }

  long fileBytes() {
    return Math.clamp(capacityBytes / 128, 4L << 20, 64L << 20);
  }

  long memtableBytes() {
    return Math.min(fileBytes(), nativeBytes / 8);
  }

  /** With the memtables, this leaves a quarter for I/O buffers and the allocator. */
  long cacheBytes() {
    return nativeBytes / 8 * 3;
  }

  /** The heap of the records that await writing; the last one may exceed it. */
  long queueBytes() {
    return Math.min(4L << 20, heapBytes / 32);
  }

  /** What may still reach the disk after the store has begun to refuse writes. */
  long marginBytes() {
    return (COMPACTION_FILES + 2 * MEMTABLES) * fileBytes() + 2 * queueBytes();
  }

  /** The size of its files at which the store refuses writes. */
  long fileLimitBytes() {
    return FlashSizing.diskBytes(capacityBytes) - marginBytes();
  }
}
