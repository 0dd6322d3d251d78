package io.engramdb.node.engine;

import io.engramdb.node.base.MemoryBudget;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sorted tables on a member's own disk, for replicated state that outgrows memory. Like the flash
 * tier it is a local cache, which starts empty. Thread-safe.
 *
 * <p>Every call may wait for the disk. After a failure it throws {@link ColdReadException}, and the
 * shard restarts.
 */
@NullMarked
public interface OverflowStore {

  /** Keys are ordered as unsigned bytes. Only values are encrypted, so keys must reveal nothing. */
  interface Table {
    byte @Nullable [] get(byte[] key);

    void put(byte[] key, byte[] value);

    void delete(byte[] key);

    /** The entries from {@code from} and before {@code to}, as they are at this call. */
    Cursor read(byte[] from, byte[] to);

    /** Deletes all entries. Open cursors are not affected. */
    void drop();
  }

  /** Begins before its first entry. One thread at a time. */
  interface Cursor extends AutoCloseable {
    /** Returns false at the end, and once the cursor is closed. */
    boolean next();

    byte[] key();

    byte[] value();

    @Override
    void close();
  }

  /** Only its limits may be used. */
  MemoryBudget budget();

  /** Whether tables may grow. The first call creates the store's files. */
  boolean hasRoom();

  /** Call it only after {@link #hasRoom} has returned true. */
  Table newTable();
}
