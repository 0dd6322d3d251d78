package io.engramdb.txlog.patch;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * Room for the entries that a log keeps in memory, outside of the heap: they live for seconds, and
 * in the heap each young collection copied all of them, which was most of its pause.
 *
 * <p>What a segment no longer needs, the next one uses again. Thread-safe.
 */
final class EntryChunks {

  /** Size of each chunk, a power of two. */
  static final int CHUNK_BYTES = 1 << 18;

  /** Chunks that are kept for the next segment: as many as an open and a cached one have. */
  private static final int MAX_FREE_CHUNKS = 80;

  /** One piece of the room, of one segment at a time. */
  static final class Chunk {
    /** Its position is where the next entry begins. */
    final ByteBuffer bytes = ByteBuffer.allocateDirect(CHUNK_BYTES);

    /** How many of the entries in it are still wanted. */
    int entries;
  }

  private final ArrayDeque<Chunk> free = new ArrayDeque<>();

  /** Entries up to this index are not kept; only without followers there are any. */
  private volatile long forgottenIndex = -1;

  private boolean keepsAll;

  /** A log without followers has applied the entries up to this index: nobody will ask for them. */
  synchronized void forget(long index) {
    if (!keepsAll) {
      forgottenIndex = index;
    }
  }

  long forgottenIndex() {
    return forgottenIndex;
  }

  /**
   * An entry was asked for and is not there. If it was given up, somebody has begun to follow, and
   * will ask for the next ones too.
   */
  synchronized void missed(long index) {
    if (index <= forgottenIndex) {
      keepsAll = true;
      forgottenIndex = -1;
    }
  }

  synchronized Chunk take() {
    Chunk chunk = free.pollLast();
    return chunk != null ? chunk : new Chunk();
  }

  /** Takes a chunk back that nobody reads any more; too many are left to the collector. */
  synchronized void giveBack(Chunk chunk) {
    if (free.size() < MAX_FREE_CHUNKS) {
      chunk.bytes.clear();
      chunk.entries = 0;
      free.addLast(chunk);
    }
  }

  synchronized int freeCount() {
    return free.size();
  }
}
