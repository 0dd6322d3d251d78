package io.engramdb.node.base;

/**
 * Divides the memory outside a shard's heap among the flash tier, Lua and socket buffers.
 *
 * <p>A flash tier takes a fixed part. Lua and the sockets share the rest, the <em>pool</em>: each
 * may take what the other does not hold, and keeps a quarter in any case. Each is also bounded by a
 * fraction of the heap, which is the only bound for a process without a memory limit.
 */
public final class NativeBudget {
  /** Stands for a process without a memory limit. */
  public static final long UNLIMITED = Long.MAX_VALUE / 4;

  /** Classes, compiled code, stacks and the buffers of the log. */
  private static final long JVM_BYTES = 192L << 20;

  /** The collector's tables grow with the heap. */
  private static final int COLLECTOR_DIVISOR = 64;

  /** The threads and buffers of each further member of a process. */
  private static final long MEMBER_BYTES = 24L << 20;

  /** A heap that nearly fills the memory limit must not disable scripts or connections. */
  public static final long MIN_POOL_BYTES = 64L << 20;

  /** The kernel holds about as much for a stalled socket as its direct buffers do. */
  private static final int SOCKET_COPIES = 2;

  private final long heapBytes;
  private final long flashBytes;
  private final long poolBytes;
  private final boolean fixed;

  NativeBudget(long heapBytes, boolean hasFlashTier, long totalBytes, long fixedPoolBytes) {
    this.heapBytes = heapBytes;
    long halfBytes = Math.max(FlashSizing.MIN_NATIVE_BYTES, totalBytes / 2);
    flashBytes = hasFlashTier ? Math.min(FlashSizing.nativeBytes(heapBytes), halfBytes) : 0;
    fixed = fixedPoolBytes > 0;
    long leftBytes = Math.max(MIN_POOL_BYTES, totalBytes - flashBytes);
    poolBytes = fixed ? Math.min(fixedPoolBytes, leftBytes) : leftBytes;
  }

  /** What the memory limit of a process leaves to each of its members, outside the heap. */
  public static long shareOf(long limitBytes, long heapBytes, int members) {
    long fixedBytes = JVM_BYTES + heapBytes / COLLECTOR_DIVISOR + (members - 1) * MEMBER_BYTES;
    return (limitBytes - heapBytes - fixedBytes) / members;
  }

  long poolBytes() {
    return poolBytes;
  }

  boolean isTight() {
    return fixed && luaLimitBytes(0) < heapBytes / 2;
  }

  long flashBytes() {
    return flashBytes;
  }

  /** Lua may exceed its limit by half during one operation, which must fit too. */
  long luaLimitBytes(long socketBytes) {
    return Math.min(heapBytes / 2, leftBy(SOCKET_COPIES * socketBytes) / 3 * 2);
  }

  long socketLimitBytes(long luaBytes) {
    return Math.min(heapBytes / 3, leftBy(luaBytes) / SOCKET_COPIES);
  }

  private long leftBy(long otherBytes) {
    return poolBytes - Math.clamp(otherBytes, poolBytes / 4, poolBytes / 4 * 3);
  }
}
