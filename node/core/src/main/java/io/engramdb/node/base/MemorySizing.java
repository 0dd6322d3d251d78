package io.engramdb.node.base;

import org.jspecify.annotations.NullMarked;

/**
 * The rule that leads from a memory limit to a heap, and from a heap to {@code maxmemory}. Every
 * deployment tool asks this class. {@code deploy/launcher/heap.sh} repeats the first half, and
 * {@code MemorySizingTest} compares the two.
 */
@NullMarked
public final class MemorySizing {
  /** The directive for the pool, which socket buffers and Lua share outside the heap. */
  public static final String POOL_DIRECTIVE = "native-pool-size";

  private static final long MB = 1 << 20;

  /** Classes, the AOT cache, compiled code, stacks, the buffers of the log, and a margin. */
  private static final long JVM_MB = 240;

  /** G1's bitmap, card table and remembered sets take this fraction of the heap. */
  private static final int COLLECTOR_DIVISOR = 48;

  private MemorySizing() {}

  /** The pool that {@link #heapBytes(long)} leaves. */
  public static long poolBytes(long limitBytes) {
    return NativeBudget.MIN_POOL_BYTES + limitBytes / MB / 128 * MB;
  }

  /** The heap of a new node without a flash tier that has a process to itself. */
  public static long heapBytes(long limitBytes) {
    long denseBytes = heapBytes(limitBytes, poolBytes(limitBytes));
    return denseBytes < HeapLimits.MIN_RAISED_HEAP_BYTES ? roomyHeapBytes(limitBytes) : denseBytes;
  }

  /** The largest heap beside that pool. */
  public static long heapBytes(long limitBytes, long poolBytes) {
    long restMb = limitBytes / MB - JVM_MB - Math.ceilDiv(poolBytes, MB);
    return restMb * COLLECTOR_DIVISOR / (COLLECTOR_DIVISOR + 1) * MB;
  }

  /** The lowest memory limit that has room for that heap and the default pool. */
  public static long limitBytes(long heapBytes) {
    long limitBytes = Math.ceilDiv(heapBytes, MB) * MB;
    while (heapBytes(limitBytes, poolBytes(limitBytes)) < heapBytes) {
      limitBytes += MB;
    }
    return limitBytes;
  }

  /** The heap of a node with a flash tier, and of one that release 0.3 or 0.4 has created. */
  public static long roomyHeapBytes(long limitBytes) {
    long limitMb = limitBytes / MB;
    return Math.max((limitMb - 192) * 2 / 3, limitMb * 19 / 20 - 320) * MB;
  }

  /** Whether this heap leaves only the default pool. The JVM rounds heaps up to whole regions. */
  public static boolean leavesSmallPool(long limitBytes, long heapBytes) {
    long denseBytes = heapBytes(limitBytes);
    return denseBytes > roomyHeapBytes(limitBytes)
        && Math.abs(heapBytes - denseBytes) <= denseBytes / 256;
  }

  /** The default {@code maxmemory}. A node lowers it while the feature version is below 4. */
  public static long maxMemoryBytes(long heapBytes, boolean hasFlashTier) {
    HeapLimits limits = new HeapLimits(heapBytes, hasFlashTier).raise();
    return limits.isDense() ? limits.dataBytes() : roomyMaxMemoryBytes(heapBytes, hasFlashTier);
  }

  /** The default {@code maxmemory} of releases 0.3 and 0.4. */
  public static long roomyMaxMemoryBytes(long heapBytes, boolean hasFlashTier) {
    HeapLimits limits = new HeapLimits(heapBytes, hasFlashTier);
    return limits.isDense() ? limits.dataBytes() : heapBytes / 100 * 50;
  }
}
