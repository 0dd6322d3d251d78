package io.engramdb.node.resharding;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when an import is close enough to its source to pause the writes.
 *
 * <p>Each round reads the source's commit index and measures how long the stream takes to reach it.
 * That predicts the pause, which a count of records does not: their sizes vary too much. The
 * tolerance grows with each round, so that a move also ends on a slow network. One thread.
 */
final class CatchUp {
  private static final long FIRST_TOLERANCE_NS = TimeUnit.MILLISECONDS.toNanos(25);
  private static final long MAX_TOLERANCE_NS = TimeUnit.SECONDS.toNanos(2);
  private static final long PROBE_NS = TimeUnit.SECONDS.toNanos(1);

  /** Queries the source. */
  interface CommitIndex {
    long read() throws IOException;
  }

  private final CommitIndex source;
  private final LongSupplier nanoTime;
  private long toleranceNs = FIRST_TOLERANCE_NS;
  private long receivedIndex = -1;
  private long goalIndex;
  private long roundStartNs;
  private long probedNs;

  CatchUp(CommitIndex source, LongSupplier nanoTime) throws IOException {
    this.source = source;
    this.nanoTime = nanoTime;
    startRound();
  }

  void received(long index) {
    receivedIndex = Math.max(receivedIndex, index);
  }

  /** Call after each command of the stream, and periodically while none arrives. */
  boolean isClose() throws IOException {
    long nowNs = nanoTime.getAsLong();
    if (receivedIndex >= goalIndex) {
      if (nowNs - roundStartNs <= toleranceNs) {
        return true;
      }
      toleranceNs = Math.min(MAX_TOLERANCE_NS, toleranceNs + toleranceNs / 4);
      startRound();
    } else if (nowNs - probedNs > PROBE_NS) {
      // Fails if the source is unreachable, which a silent stream does not reveal.
      source.read();
      probedNs = nowNs;
    }
    return false;
  }

  private void startRound() throws IOException {
    goalIndex = source.read();
    roundStartNs = nanoTime.getAsLong();
    probedNs = roundStartNs;
  }
}
