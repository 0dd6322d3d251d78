package io.engramdb.node.durability;

import io.engramdb.node.shard.ShardScheduler;
import org.jspecify.annotations.NullMarked;

/**
 * The records that the shard thread replays before its event loop serves sockets and tasks again.
 * Shard thread only.
 */
@NullMarked
final class ReplaySlice {
  private static final int MAX_BYTES = 256 << 10;

  /**
   * Small records can be slow too, above all in a new JVM. Without this limit, the watchdog would
   * take such a replay for a stall and give up an election.
   */
  private static final long MAX_NANOS = 50_000_000;

  private final ShardScheduler clock;
  private long bytes;
  private long taskStartNanos;
  private boolean full;

  ReplaySlice(ShardScheduler clock) {
    this.clock = clock;
  }

  /** A slice can span several tasks, but only the time of one counts. */
  void startTask() {
    taskStartNanos = clock.nanoTime();
  }

  /** Counts a record that has been replayed. A notice without a payload costs nothing. */
  void add(int recordBytes) {
    if (recordBytes > 0) {
      bytes += recordBytes;
      full = bytes >= MAX_BYTES || clock.nanoTime() - taskStartNanos >= MAX_NANOS;
    }
  }

  boolean isFull() {
    return full;
  }

  void reset() {
    bytes = 0;
    full = false;
  }
}
