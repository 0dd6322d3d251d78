package io.engramdb.node.region.history;

import io.engramdb.snapshot.time.LogTime;

/** Decides when the next pass over the log begins, and how far back it may read. */
final class PassSchedule {
  /** A pass waits until no late operation has come for this long, since each may undo its work. */
  static final long QUIET_MS = 1000;

  /** A region that never catches up delays a pass this long, or as long as the last one took. */
  static final long PATIENCE_MS = 60_000;

  static final long IDLE_PAUSE_MS = 1000;
  static final long FAILURE_PAUSE_MS = 10_000;

  /** A log that was gone is tried again this often, because a node or an archive may return. */
  static final long GONE_MS = 60_000;

  /** The search for the start of the log may pass it by this fraction of its age. */
  private static final int SEARCH_STEPS = 32;

  private boolean hasWork;
  private long deferredOperations;
  private long deferredAtMs;

  /** When the last pass ended, or keys began to wait. */
  private long waitingSinceMs;

  private long startMs;
  private long durationMs;
  private long pausedUntilMs;
  private long notBeforeMs;
  private long goneUntilMs;
  private boolean searching;

  void observe(long nowMs, long waitingKeys, long deferredSoFar) {
    waitingSinceMs = hasWork ? waitingSinceMs : nowMs;
    hasWork = waitingKeys > 0;
    deferredAtMs = deferredSoFar == deferredOperations ? deferredAtMs : nowMs;
    deferredOperations = deferredSoFar;
  }

  boolean isDue(long nowMs) {
    return hasWork
        && nowMs >= pausedUntilMs
        && (nowMs - deferredAtMs >= QUIET_MS
            || nowMs - waitingSinceMs >= Math.max(PATIENCE_MS, durationMs));
  }

  /** Returns the time before which the pass must not read. */
  long begin(long nowMs) {
    startMs = nowMs;
    if (nowMs >= goneUntilMs && !searching) {
      notBeforeMs = 0;
    }
    return notBeforeMs;
  }

  /** After progress the next pass follows at once, so that it has as little as possible to read. */
  void ended(long nowMs, boolean progressed) {
    durationMs = nowMs - startMs;
    waitingSinceMs = nowMs;
    pausedUntilMs = progressed ? nowMs : nowMs + Math.max(IDLE_PAUSE_MS, durationMs);
    if (searching) {
      searching = false;
      goneUntilMs = nowMs + GONE_MS;
    }
  }

  void failed(long nowMs) {
    pausedUntilMs = nowMs + Math.max(FAILURE_PAUSE_MS, nowMs - startMs);
  }

  /** The keys that need this time must not hold up those that need only a later one. */
  void logIsGone(long nowMs, long fromMs) {
    notBeforeMs =
        fromMs + Math.max(1, Math.abs(LogTime.ms(nowMs) - LogTime.ms(fromMs)) / SEARCH_STEPS);
    searching = true;
  }
}
