package io.engramdb.node.base;

import static io.engramdb.node.base.ChunkedBytes.CHUNK_BYTES;

import java.util.ArrayDeque;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * Passes the chunks of removed strings to new ones. A full cache then leaves the collector no holes
 * to compact. Shard thread only.
 */
@NullMarked
public final class ChunkPool {
  /** Keeps nothing, so any thread may use it. */
  public static final ChunkPool NONE = new ChunkPool(0);

  private static final long MAX_BYTES = 16 << 20;
  private static final int HEAP_SHARE = 128;

  /** With assertions, a read of a released chunk finds this instead of plausible content. */
  private static final byte RELEASED = (byte) 0xDD;

  private static final boolean FILLS_RELEASED = ChunkPool.class.desiredAssertionStatus();

  private final ArrayDeque<byte[]> free = new ArrayDeque<>(0);
  private final long capacity;

  public ChunkPool(long heapBytes) {
    capacity = Math.min(MAX_BYTES, heapBytes / HEAP_SHARE) / CHUNK_BYTES;
  }

  public long heapBytes() {
    return free.size() * HeapCost.ofArray(CHUNK_BYTES);
  }

  /** An array with any content, which the caller must overwrite entirely. */
  byte[] take(int length) {
    return length == CHUNK_BYTES && !free.isEmpty() ? free.removeLast() : new byte[length];
  }

  /** Takes an array that nobody else refers to. Returns false if the pool is full. */
  boolean offer(byte[] chunk) {
    if (free.size() >= capacity) {
      return false;
    }
    if (chunk.length == CHUNK_BYTES) {
      if (FILLS_RELEASED) {
        Arrays.fill(chunk, RELEASED);
      }
      free.addLast(chunk);
    }
    return true;
  }
}
