package io.engramdb.node.spreading;

/** A waiting time that doubles with each incident, until incidents have ceased for long. */
final class Backoff {

  private static final int MAX_DOUBLINGS = 6;

  private boolean started;
  private long sinceMs;
  private int doublings;

  /** Starts the wait again without lengthening it. */
  void restart(long nowMs) {
    started = true;
    sinceMs = nowMs;
  }

  /** Starts the wait again, twice as long if the last one began recently. */
  void extend(long nowMs, long baseMs) {
    boolean recent = started && nowMs - sinceMs < (baseMs << (MAX_DOUBLINGS + 1));
    doublings = recent ? Math.min(doublings + 1, MAX_DOUBLINGS) : 0;
    restart(nowMs);
  }

  boolean isWaiting(long nowMs, long baseMs) {
    return started && nowMs - sinceMs < (baseMs << doublings);
  }
}
