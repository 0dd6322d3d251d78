package io.engramdb.node.base;

import static io.engramdb.node.base.MemoryBudget.DENSE_GARBAGE_DIVISOR;
import static io.engramdb.node.base.MemoryBudget.USUAL_GARBAGE_DIVISOR;

import org.jspecify.annotations.NullMarked;

/**
 * How much data a heap holds. The <em>standard</em> limits are those that every member of a shard
 * can follow. The <em>raised</em> ones apply from feature version 4, and are never lower.
 */
@NullMarked
public final class HeapLimits {
  static final long MIN_RAISED_HEAP_BYTES = 256L << 20;
  private static final long MIN_DENSE_HEAP_BYTES = 2L << 30;

  /** Classes, the log's entry cache and queues, and a minimal young generation. */
  private static final long FIXED_RESERVE_BYTES = 56L << 20;

  private static final long FIXED_HEADROOM_BYTES = 16L << 20;

  private final long heapBytes;
  private final boolean hasFlashTier;
  private final boolean raised;
  private final long capacityBytes;
  private final long worstCaseBytes;
  private final long standardBytes;
  private final long dataBytes;

  HeapLimits(long heapBytes, boolean hasFlashTier) {
    this(heapBytes, hasFlashTier, false);
  }

  private HeapLimits(long heapBytes, boolean hasFlashTier, boolean raised) {
    this.heapBytes = heapBytes;
    this.hasFlashTier = hasFlashTier;
    this.raised = raised;
    capacityBytes = heapBytes - Math.min(FIXED_RESERVE_BYTES + heapBytes / 16, heapBytes / 8 * 3);
    // Room to read the largest possible value, and for the arena's usual garbage.
    long footprint = capacityBytes - valueBytes();
    worstCaseBytes =
        Math.max(heapBytes / 2, footprint / (USUAL_GARBAGE_DIVISOR + 1) * USUAL_GARBAGE_DIVISOR);
    standardBytes = isLarge() ? heapBytes / 4 * 3 : worstCaseBytes;
    dataBytes = raised ? (fitting(leastHeadroomBytes()) >> 20) << 20 : standardBytes;
  }

  /** The standard limits of the same node with another heap. */
  HeapLimits ofHeap(long bytes) {
    return new HeapLimits(bytes, hasFlashTier);
  }

  long heapBytes() {
    return heapBytes;
  }

  /** The limits from feature version 4; these, if that changes nothing. */
  HeapLimits raise() {
    return canRaise() ? new HeapLimits(heapBytes, false, true) : this;
  }

  /** A flash tier keeps memory full and turns it over, for which it needs the room. */
  public boolean canRaise() {
    return heapBytes >= MIN_RAISED_HEAP_BYTES && !hasFlashTier;
  }

  public boolean isRaised() {
    return raised;
  }

  private boolean isLarge() {
    return heapBytes >= MIN_DENSE_HEAP_BYTES && !hasFlashTier;
  }

  /** Whether the data leave no room for the worst case, so that their limit follows their needs. */
  boolean isDense() {
    return raised || isLarge();
  }

  long capacityBytes() {
    return capacityBytes;
  }

  long valueBytes() {
    return heapBytes / 6;
  }

  /** What the raised limit leaves for requests and replies. */
  public long leastHeadroomBytes() {
    return FIXED_HEADROOM_BYTES + heapBytes / 64;
  }

  /** The headroom at which the raised limit has fallen to the standard one. */
  public long standardHeadroomBytes() {
    long footprint =
        Math.ceilDiv(standardBytes, DENSE_GARBAGE_DIVISOR) * (DENSE_GARBAGE_DIVISOR + 1);
    return capacityBytes - footprint - DENSE_GARBAGE_DIVISOR;
  }

  long dataBytes() {
    return dataBytes;
  }

  long dataBytes(long headroomBytes) {
    return Math.clamp(fitting(headroomBytes), worstCaseBytes, dataBytes);
  }

  private long fitting(long headroomBytes) {
    return (capacityBytes - headroomBytes) / (DENSE_GARBAGE_DIVISOR + 1) * DENSE_GARBAGE_DIVISOR;
  }

  /** How far one large write, transaction or script may take data whose limit is that. */
  long ceilingAbove(long limitBytes) {
    long standard = Math.min(limitBytes, standardBytes) + heapBytes / 32;
    long ceiling = Math.max(worstCaseBytes + heapBytes / 16, standard);
    return raised ? Math.max(ceiling, limitBytes + leastHeadroomBytes() / 2) : ceiling;
  }
}
