package io.engramdb.node.checkpoint;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.NullMarked;

/**
 * Returns a snapshot's written chunks to its encoder. A chunk waits in the write queue for longer
 * than a full heap's young generation lasts, so new ones would all become old garbage. Any thread.
 */
@NullMarked
final class SpareChunks {
  static final int CHUNK_BYTES = 1 << 16;

  private final BlockingQueue<byte[]> chunks;

  SpareChunks(long limitBytes) {
    chunks = new ArrayBlockingQueue<>((int) (limitBytes / CHUNK_BYTES) + 1);
  }

  /** Returns a chunk with any content. */
  byte[] take() {
    byte[] chunk = chunks.poll();
    return chunk != null ? chunk : new byte[CHUNK_BYTES];
  }

  /** Keeps a chunk that nobody uses any more, if there is room. */
  void release(byte[] chunk) {
    if (chunk.length == CHUNK_BYTES) {
      chunks.offer(chunk);
    }
  }

  long sizeBytes() {
    return (long) chunks.size() * CHUNK_BYTES;
  }

  void clear() {
    chunks.clear();
  }
}
