package io.engramdb.node.restore;

import io.engramdb.snapshot.rdb.ReadWatcher;

/** Receives the progress of a restore, on the calling thread. */
public interface RestoreProgress {

  void message(String line);

  /** Starts a phase that reads this many bytes and counts items of the unit. */
  default Meter meter(String phase, String unit, long totalBytes) {
    return (_, _) -> {};
  }

  /** The progress of one phase. */
  interface Meter extends ReadWatcher, AutoCloseable {

    /** Returns a watcher for a part of the phase that follows completed parts. */
    default ReadWatcher behind(long doneCount, long doneBytes) {
      return (count, bytes) -> at(doneCount + count, doneBytes + bytes);
    }

    @Override
    default void close() {}
  }
}
