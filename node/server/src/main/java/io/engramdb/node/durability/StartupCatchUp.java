package io.engramdb.node.durability;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Decides when a replica that has just started is current. It catches up in rounds, each to the
 * leader's commit index at the beginning of the round. Shard thread only.
 */
@NullMarked
final class StartupCatchUp {
  /** After such a short round, the replica lacks only what was committed during it. */
  private static final long SHORT_ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private long term = -1;
  private long targetIndex;
  private long roundStartNanos;
  private long previousRoundNanos;

  /**
   * Returns whether the replica may serve. It also may once the rounds stop getting shorter,
   * because it would otherwise be loading for as long as the load lasts.
   *
   * @param leaderCommitIndex as the leader of {@code currentTerm} has reported it, or -1
   */
  boolean isDone(long currentTerm, long leaderCommitIndex, long appliedIndex, long nowNanos) {
    if (leaderCommitIndex < 0) {
      return false;
    }
    if (term != currentTerm) {
      term = currentTerm;
      beginRound(leaderCommitIndex, nowNanos, Long.MAX_VALUE);
    }
    if (appliedIndex < targetIndex) {
      return false;
    }
    long roundNanos = nowNanos - roundStartNanos;
    if (appliedIndex >= leaderCommitIndex
        || roundNanos <= SHORT_ROUND_NANOS
        || roundNanos >= previousRoundNanos) {
      return true;
    }
    beginRound(leaderCommitIndex, nowNanos, roundNanos);
    return false;
  }

  private void beginRound(long index, long nowNanos, long previousNanos) {
    targetIndex = index;
    roundStartNanos = nowNanos;
    previousRoundNanos = previousNanos;
  }
}
