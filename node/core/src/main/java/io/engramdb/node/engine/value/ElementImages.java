package io.engramdb.node.engine.value;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The {@link ElementImage}s of one snapshot, and the memory that changes make them hold. */
public final class ElementImages {
  private final Queue<ElementImage> images = new ConcurrentLinkedQueue<>();
  private final AtomicLong savedBytes = new AtomicLong();
  private final AtomicLong growthBytes = new AtomicLong();

  /** Takes an image, or returns null if the value has no {@link ElementTable}. Shard thread. */
  public @Nullable ElementImage take(Value value) {
    ElementTable table = value.elements();
    if (table == null) {
      return null;
    }
    ElementImage image =
        ElementImage.open(
            this, table, value instanceof SortedSetValue set ? set.ranks().shareLeaves() : null);
    images.add(image);
    return image;
  }

  /** The most that an image of a hash, set or sorted set holds besides saved elements. */
  public static long fixedBytes(Value value) {
    if (value.elements() == null) {
      return value.sizeBytes();
    }
    return value instanceof SortedSetValue set ? set.ranks().sizeBytes() : 0;
  }

  /**
   * Counts a saved element. Its long texts take no new memory, but they remain after the collection
   * has dropped them, so they count as a part of it.
   */
  void saved(long bytes, long sharedBytes) {
    savedBytes.addAndGet(bytes - sharedBytes);
    growthBytes.addAndGet(sharedBytes);
  }

  void grew(long bytes) {
    growthBytes.addAndGet(bytes);
  }

  /** The heap of the copies that the images have made. */
  public long savedBytes() {
    return savedBytes.get();
  }

  /** By how much the data that the images refer to have grown; negative if they have shrunk. */
  public long growthBytes() {
    return growthBytes.get();
  }

  /** Closes all images. Any thread, while none is being read. */
  public void close() {
    for (ElementImage image = images.poll(); image != null; image = images.poll()) {
      image.close();
    }
    savedBytes.set(0);
    growthBytes.set(0);
  }
}
