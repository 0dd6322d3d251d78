package io.engramdb.txlog.ratis;

import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps the leader's disk thread awake between proposals that follow each other closely, as those
 * of a single busy client do. Waking the thread would add about a tenth to each such commit. It
 * polls only if the previous proposal came within the window, and it yields its CPU meanwhile.
 */
@NullMarked
final class ProposalPoll {
  static final long WINDOW_NS = 200_000;

  private final LongSupplier nanoTime;
  private final Runnable pause;

  private volatile long proposedIndex = -1;
  private volatile long idleSinceNs;
  private volatile boolean lastGapWasShort;

  ProposalPoll() {
    this(System::nanoTime, Thread::yield);
  }

  ProposalPoll(LongSupplier nanoTime, Runnable pause) {
    this.nanoTime = nanoTime;
    this.pause = pause;
    idleSinceNs = nanoTime.getAsLong() - WINDOW_NS;
  }

  /** Shard thread: the entry is in the disk thread's queue. */
  void proposed(long index) {
    lastGapWasShort = nanoTime.getAsLong() - idleSinceNs < WINDOW_NS;
    proposedIndex = index;
  }

  /** Disk thread, after each entry: waits briefly if it has flushed the newest proposal. */
  void afterWrite(long flushedIndex) {
    if (flushedIndex != proposedIndex) {
      return;
    }
    long since = nanoTime.getAsLong();
    idleSinceNs = since;
    while (lastGapWasShort
        && flushedIndex == proposedIndex
        && nanoTime.getAsLong() - since < WINDOW_NS) {
      pause.run();
    }
  }
}
