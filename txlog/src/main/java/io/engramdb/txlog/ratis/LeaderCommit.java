package io.engramdb.txlog.ratis;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;

/**
 * The leader's commit index as its heartbeats report it, and this member's lag in time. A
 * follower's own commit index cannot show a lag, because it never exceeds the follower's log.
 * Thread-safe.
 */
final class LeaderCommit {
  private static final long NEVER = Long.MIN_VALUE;

  private long term = -1;
  private long index = -1;

  /** The oldest report that the member was not yet seen to reach, and when it arrived. */
  private long pendingIndex;

  private long pendingNanos = NEVER;

  /** When the newest report arrived that the member has reached. */
  private long reachedNanos = NEVER;

  /** Returns the sender's commit index, or -1. The field {@code leaderCommit} is capped. */
  static long reportedBy(AppendEntriesRequestProto heartbeat) {
    for (CommitInfoProto info : heartbeat.getCommitInfosList()) {
      if (info.getServer().getId().equals(heartbeat.getServerRequest().getRequestorId())) {
        return info.getCommitIndex();
      }
    }
    return -1;
  }

  synchronized void report(long leaderTerm, long commitIndex, long deliveredIndex, long nowNanos) {
    if (leaderTerm < term || commitIndex < 0) {
      return;
    }
    term = leaderTerm;
    index = Math.max(index, commitIndex);
    advance(deliveredIndex);
    if (pendingNanos == NEVER) {
      pendingIndex = index;
      pendingNanos = nowNanos;
    }
  }

  /** Returns the newest report, or -1 if no leader of this term has sent one. */
  synchronized long index(long currentTerm) {
    return term == currentTerm ? index : -1;
  }

  /** Returns how long ago the member's position was current; the maximum if it never was. */
  synchronized long lagMs(long deliveredIndex, long nowNanos) {
    advance(deliveredIndex);
    return reachedNanos == NEVER
        ? Long.MAX_VALUE
        : TimeUnit.NANOSECONDS.toMillis(nowNanos - reachedNanos);
  }

  private void advance(long deliveredIndex) {
    if (pendingNanos != NEVER && deliveredIndex >= pendingIndex) {
      reachedNanos = pendingNanos;
      pendingNanos = NEVER;
    }
  }
}
