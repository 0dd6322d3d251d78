package io.engramdb.txlog.ratis;

import io.engramdb.txlog.wire.WireLoop;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Sends the commit index to followers when writes pause. Ratis carries it only in the next append
 * or periodic heartbeat, which leaves replicas stale for a heartbeat interval.
 *
 * <p>While appends keep flowing they carry the index, and this class sends nothing. Append thread
 * only.
 */
@NullMarked
final class CommitNotifier {
  /** Under load no check finds anything to send, and each one wakes the append thread. */
  private static final long CHECK_MS = 2;

  /** Limit of the backoff while acknowledged entries still lack a quorum. */
  private static final long MAX_CHECK_MS = 16;

  private final WireLoop appends;
  private final List<FollowerSender> senders;
  private boolean scheduled;
  private long delayMs = CHECK_MS;

  CommitNotifier(WireLoop appends, List<FollowerSender> senders) {
    this.appends = appends;
    this.senders = senders;
  }

  /** A follower has acknowledged everything that was sent to it. */
  void senderIdle() {
    delayMs = CHECK_MS;
    schedule();
  }

  private void schedule() {
    if (!scheduled) {
      scheduled = true;
      var _ = appends.schedule(this::check, delayMs, TimeUnit.MILLISECONDS);
    }
  }

  private void check() {
    scheduled = false;
    boolean pending = false;
    for (FollowerSender sender : senders) {
      pending |= sender.announceCommit();
    }
    if (pending) {
      schedule();
      delayMs = Math.min(MAX_CHECK_MS, 2 * delayMs);
    }
  }
}
