package io.engramdb.node.region.journal;

import io.engramdb.node.engine.value.Value;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How much of a large whole base is the same memory as the live value. That part does not count
 * against {@code maxmemory}, or a small write to a large list would take the room of a second one.
 * Only a primary measures it, and nothing of it is replicated.
 */
final class SharedContent {
  /** A smaller base counts in full. */
  static final int MIN_BYTES = 1 << 20;

  /** Most writes replace a block or two, so a measurement holds for one write per these bytes. */
  private static final int BYTES_PER_WRITE = 256 << 10;

  /** A measurement also ends when the live value's size has changed by this fraction. */
  private static final int SIZE_DIVISOR = 64;

  private long bytes;
  private long liveBytes;
  private long writesLeft;

  long bytes() {
    return bytes;
  }

  /** Call it after each change of the live value. Takes amortized constant time. */
  void update(Value base, @Nullable Value live, boolean mayChangeAllBlocks) {
    long size = live == null ? 0 : live.sizeBytes();
    if (--writesLeft < 0
        || mayChangeAllBlocks
        || Math.abs(size - liveBytes) > liveBytes / SIZE_DIVISOR) {
      bytes = live == null ? 0 : measure(base, live);
      liveBytes = size;
      writesLeft = base.sizeBytes() / BYTES_PER_WRITE;
    }
  }

  private static long measure(Value base, Value live) {
    Set<byte[]> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
    base.forEachSharedArray(arrays::add);
    long[] shared = {0};
    live.forEachSharedArray(array -> shared[0] += arrays.remove(array) ? array.length : 0);
    return shared[0];
  }
}
