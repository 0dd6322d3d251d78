package io.engramdb.node.base;

import static io.engramdb.node.base.ChunkedBytes.CHUNK_BYTES;

import io.engramdb.node.base.MemoryBudget.Use;
import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Passes the chunks of removed strings to new ones. A full cache then leaves the collector no holes
 * to compact, also when it evicts many strings for one very long request.
 *
 * <p>The pool is not in the ledger, because it occupies only available memory and yields it to any
 * other use. Shard thread only.
 */
@NullMarked
public final class ChunkPool {
  /** Keeps nothing, so any thread may use it. */
  public static final ChunkPool NONE = new ChunkPool(null);

  /** What it may hold beside data that are at their limit, and its part of a small heap. */
  private static final long FULL_CACHE_BYTES = 16 << 20;

  private static final int FULL_CACHE_SHARE = 128;

  /** A replica applies the evictions for a request as soon as its client begins to send it. */
  private static final int MAX_IDLE_TICKS = 100;

  /** With assertions, a read of a released chunk finds this instead of plausible content. */
  private static final byte RELEASED = (byte) 0xDD;

  private static final boolean FILLS_RELEASED = ChunkPool.class.desiredAssertionStatus();

  private final @Nullable MemoryBudget budget;

  /** Soft, because some large allocations come before the next {@link #trim}. */
  private SoftReference<ArrayDeque<byte[]>> free = new SoftReference<>(null);

  private int idleTicks;

  ChunkPool(@Nullable MemoryBudget budget) {
    this.budget = budget;
  }

  /** The number of chunks. */
  public int size() {
    ArrayDeque<byte[]> chunks = free.get();
    return chunks == null ? 0 : chunks.size();
  }

  /** A chunk with any content, which the caller must overwrite entirely; null if there is none. */
  byte @Nullable [] poll() {
    ArrayDeque<byte[]> chunks = free.get();
    if (chunks != null) {
      idleTicks = 0;
      return chunks.pollLast();
    }
    return null;
  }

  /** An array of zeros, from the pool if it is a whole chunk. */
  byte[] zeros(int length) {
    byte[] chunk = length == CHUNK_BYTES ? poll() : null;
    if (chunk == null) {
      return new byte[length];
    }
    Arrays.fill(chunk, (byte) 0);
    return chunk;
  }

  /** How many more chunks it takes while that much of the available memory is needed. */
  int room(long neededBytes) {
    if (budget == null) {
      return 0;
    }
    long fullCacheBytes = Math.min(FULL_CACHE_BYTES, budget.heapBytes() / FULL_CACHE_SHARE);
    long unusedDataBytes = budget.currentDataLimitBytes() - budget.usedBytes(Use.DATA);
    long limitBytes =
        Math.min(
            fullCacheBytes + Math.clamp(unusedDataBytes, 0, budget.valueLimitBytes()),
            budget.availableBytes() - neededBytes);
    return (int) (Math.max(0, limitBytes) / HeapCost.ofArray(CHUNK_BYTES)) - size();
  }

  /** Takes a whole chunk that nobody else refers to, where it has {@link #room}. */
  void add(byte[] chunk) {
    ArrayDeque<byte[]> chunks = free.get();
    if (chunks == null) {
      chunks = new ArrayDeque<>();
      free = new SoftReference<>(chunks);
    }
    if (FILLS_RELEASED) {
      Arrays.fill(chunk, RELEASED);
    }
    chunks.addLast(chunk);
    idleTicks = 0;
  }

  /** Drops the chunks whose memory other uses have taken, or are about to take. */
  void trim(long neededBytes) {
    ArrayDeque<byte[]> chunks = free.get();
    if (chunks != null && !chunks.isEmpty()) {
      for (int excess = -room(neededBytes); excess > 0; excess--) {
        chunks.removeFirst();
      }
    }
  }

  /** Call it ten times a second. An unused pool becomes empty. */
  public void tick() {
    trim(0);
    if (++idleTicks == MAX_IDLE_TICKS) {
      free.clear();
    }
  }
}
