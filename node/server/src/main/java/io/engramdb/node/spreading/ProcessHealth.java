package io.engramdb.node.spreading;

import java.util.UUID;

/**
 * Keeps primaries away from a process in which a member has lost its leadership unplanned. The
 * members share it; otherwise the now idle process would attract the next shard. Thread-safe.
 */
public final class ProcessHealth {

  private final String processId = UUID.randomUUID().toString();
  private final Backoff backoff = new Backoff();

  /** Identifies this run of the process to other nodes. */
  public String processId() {
    return processId;
  }

  synchronized void lostLeadership(long nowMs, long delayMs) {
    // One incident usually hits several members.
    if (!backoff.isWaiting(nowMs, delayMs)) {
      backoff.extend(nowMs, delayMs);
    }
  }

  synchronized boolean isStable(long nowMs, long delayMs) {
    return !backoff.isWaiting(nowMs, delayMs);
  }
}
