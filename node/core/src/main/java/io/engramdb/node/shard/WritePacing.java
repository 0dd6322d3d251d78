package io.engramdb.node.shard;

import io.engramdb.node.base.HeapPacer;
import org.jspecify.annotations.NullMarked;

/** Stalls a primary's writes while the collector or the flash tier lags. Shard thread only. */
@NullMarked
final class WritePacing {
  private final HeapPacer pacer;
  private final ShardScheduler scheduler;
  private final Shard shard;
  private boolean polling;

  WritePacing(HeapPacer pacer, ShardScheduler scheduler, Shard shard) {
    this.pacer = pacer;
    this.scheduler = scheduler;
    this.shard = shard;
  }

  /** Whether writes must wait. If so, stalled clients are resumed later. */
  boolean delaysWrites() {
    ShardTier tier = shard.tier();
    boolean delays = pacer.delaysWrites() || (tier != null && tier.cold.needsBackpressure());
    if (delays && !polling) {
      polling = true;
      scheduler.schedule(this::poll, ShardTier.BACKPRESSURE_POLL_MS);
    }
    return delays;
  }

  private void poll() {
    polling = false;
    if (!shard.isStopped() && !delaysWrites()) {
      shard.resumeStalled();
    }
  }
}
