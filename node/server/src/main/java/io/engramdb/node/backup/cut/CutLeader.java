package io.engramdb.node.backup.cut;

import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.snapshot.retention.SnapshotWindow;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Starts rounds on a primary until the window has its set. Shards take turns by their ids. */
final class CutLeader {
  private static final long STAGGER_MS = 2_000;
  private static final int MAX_RANK = 10;

  private final ShardScheduler scheduler;
  private final CutPeers peers;
  private final CutPrimary primary;
  private final LongSupplier nowMs;
  private @Nullable CutWindow window;
  private @Nullable CutRound round;

  /** The clock is that of the windows. */
  CutLeader(ShardScheduler scheduler, CutPeers peers, CutPrimary primary, LongSupplier nowMs) {
    this.scheduler = scheduler;
    this.peers = peers;
    this.primary = primary;
    this.nowMs = nowMs;
  }

  /** Call it regularly during the window. */
  void tick(SnapshotWindow.Span span) {
    long windowMs = span.beginMs();
    long clockMs = CutReplies.clockMs(scheduler);
    if (window == null || window.beginMs != windowMs) {
      int rank = Math.min(MAX_RANK, peers.shards().indexOf(peers.ownShard()));
      window = new CutWindow(windowMs, clockMs + rank * STAGGER_MS);
    }
    if (nowMs.getAsLong() - windowMs > (span.endMs() - windowMs) / 2) {
      window.halfHasPassed();
    }
    if ((round == null || round.hasEnded()) && window.isDue(clockMs) && primary.mayLead(windowMs)) {
      round = new CutRound(scheduler, peers, window, nowMs);
      round.start();
    }
  }
}
