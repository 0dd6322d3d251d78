package io.engramdb.node.checkpoint;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.engine.value.ElementImages;
import io.engramdb.node.engine.value.HashValue;
import io.engramdb.node.engine.value.ListValue;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.SetValue;
import io.engramdb.node.engine.value.SortedSetValue;
import io.engramdb.node.engine.value.StreamValue;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Estimates the heap that a running snapshot holds besides its write queue.
 *
 * <p>The image of a large value shares its content with the live value, and costs memory only as
 * commands remove or overwrite that content. This is bounded both by the size of the images and by
 * all the data that have been released since the snapshot began. Shard thread, except where noted.
 */
final class SnapshotMemory {
  final ElementImages elementImages = new ElementImages();

  private final CommandMemory memory;
  private final long releasedAtStart;
  private final AtomicLong imagedBytes = new AtomicLong();
  private final AtomicLong indexBytes = new AtomicLong();
  private long scratchBytes;

  /**
   * Verification holds a very large stream entry twice. The stream's size includes the second copy,
   * but only as long as the entry is stored.
   */
  private long secondCopyBytes;

  SnapshotMemory(CommandMemory memory) {
    this.memory = memory;
    releasedAtStart = releasedBytes();
  }

  private long releasedBytes() {
    return memory.grownBytes() - memory.budget().usedBytes(Use.DATA);
  }

  /** What an image of this value holds of its own. */
  static long indexBytes(Value value) {
    return switch (value) {
      case HashValue _, SetValue _, SortedSetValue _ -> ElementImages.fixedBytes(value);
      case StringValue _, ListValue _, StreamValue _, ModuleValue _ -> 0;
    };
  }

  void imageTaken(Value value) {
    long index = indexBytes(value);
    imagedBytes.addAndGet(value.sizeBytes());
    indexBytes.addAndGet(index);
    if (value instanceof StringValue) {
      // It is written and verified in chunks.
      return;
    }
    long largestElement = Math.min(value.sizeBytes(), memory.budget().valueLimitBytes());
    scratchBytes = Math.max(scratchBytes, largestElement - index);
    if (value instanceof StreamValue stream) {
      secondCopyBytes = Math.max(secondCopyBytes, stream.largestOversizedBlockBytes());
    }
  }

  /** An image has copied its value, because a command changes it. */
  void imageDetached(long valueBytes) {
    indexBytes.addAndGet(valueBytes);
  }

  /** All images are written or dropped; any thread. */
  void imagesReleased() {
    elementImages.close();
    imagedBytes.set(0);
    indexBytes.set(0);
  }

  /** The copies of one element that writing the images and verifying the file need at a time. */
  long scratchBytes() {
    long uncountedBytes = releasedBytes() - releasedAtStart - imagedBytes.get();
    return scratchBytes + Math.clamp(uncountedBytes, 0, secondCopyBytes);
  }

  /** The size of the values whose images are not written yet. */
  long imagedBytes() {
    return imagedBytes.get();
  }

  /** What only the images keep alive. */
  long retainedBytes() {
    long sharedBytes = Math.max(0, imagedBytes.get() + elementImages.growthBytes());
    return indexBytes.get()
        + elementImages.savedBytes()
        + Math.clamp(releasedBytes() - releasedAtStart, 0, sharedBytes);
  }
}
