package io.engramdb.node.checkpoint;

import org.jspecify.annotations.NullMarked;

/** The disk of a member's log. Thread-safe. */
@NullMarked
public interface DiskSpace {

  /** The free space at a recent measurement; {@link Long#MAX_VALUE} if unknown. Never blocks. */
  long freeBytes();

  /** The free space now. Not for the shard thread. */
  long measureFreeBytes();

  /** The directive {@code log-disk-reserve}. */
  long reserveBytes();

  /** Whether the member's snapshots are on this disk too. */
  boolean holdsSnapshots();
}
