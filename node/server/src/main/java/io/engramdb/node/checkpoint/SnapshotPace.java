package io.engramdb.node.checkpoint;

import io.engramdb.node.shard.Shard;
import org.jspecify.annotations.NullMarked;

/** Decides how long a snapshot's walk pauses between two slices. Shard thread only. */
@NullMarked
final class SnapshotPace {
  /** Three times as long as a slice, so that commands come first. */
  private static final long BUSY_PAUSE_MICROS = 1_500;

  private static final long FLASH_POLL_MICROS = 100;

  private final Shard shard;
  private long seenActivity;

  SnapshotPace(Shard shard) {
    this.shard = shard;
    seenActivity = activity();
  }

  /** Grows with every command, and with every record that a replica applies. */
  private long activity() {
    return shard.executor().commandCount() + shard.replay().appliedRecords();
  }

  /**
   * Returns the pause after the slice that has just ended. It is 0 if the shard has done nothing
   * else since the previous one, and no write waits for its commit.
   *
   * @param awaitsFlash whether the walk cannot continue before a read from flash completes
   */
  long pauseMicros(boolean awaitsFlash) {
    long activity = activity();
    boolean busy = activity != seenActivity || shard.pipeline().inFlightCount() > 0;
    seenActivity = activity;
    if (busy) {
      return BUSY_PAUSE_MICROS;
    }
    return awaitsFlash ? FLASH_POLL_MICROS : 0;
  }
}
