package io.engramdb.node.search.live;

import io.engramdb.node.search.index.Index;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One build of an index, where the threads meet: the queue of its batches, and its lock.
 *
 * <p>No thread blocks on the lock. A reader names the version that it needs, and gets the lock when
 * the index has reached it. The index thread writes only while nobody reads, and does other work
 * otherwise. It cannot starve, because new readers need the batch that it holds.
 */
final class SharedIndex {

  /** Which versions a reader accepts. */
  enum Access {
    /** Any complete one from the named one on. */
    AT_LEAST,
    /** The named one, which must be the newest when the reader asks. */
    EXACTLY,
    /** As EXACTLY, but it may lie inside a transaction. */
    INLINE
  }

  /**
   * What the index thread last reported.
   *
   * @param backlog the unlinked vectors for which writers wait
   */
  record Progress(
      Batch.Version version, long documents, long heapBytes, int unlinked, int backlog) {}

  /**
   * The memory that the index thread may use, as the shard thread last saw it.
   *
   * @param indexBytes the size at which the build fails
   * @param workingBytes the heap that data leave to everything else
   * @param preparedBytes how much of the queue may be parsed ahead
   */
  record Limits(long indexBytes, long workingBytes, long preparedBytes) {}

  /** Why the index thread has given up. */
  enum Failure {
    NO_MEMORY,
    LARGE_DOCUMENT,
    FAULT
  }

  /** What becomes of the saved files when a build ends. */
  enum Ending {
    SAVE_FILES,
    DELETE_FILES,
    /** The index may be damaged, so its last file stays. */
    ABANDON
  }

  private record Reader(long number, Access access, CompletableFuture<Batch.Version> granted) {
    boolean accepts(Batch.Version version) {
      return version.number() >= number && (version.complete() || access == Access.INLINE);
    }
  }

  final Index index;
  private final Runnable wakeWriter;
  private final Queue<Batch> batches = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean progressAwaited = new AtomicBoolean();
  private volatile Progress progress = new Progress(Batch.Version.NONE, 0, 0, 0, 0);
  private volatile @Nullable Ending ending;
  private volatile @Nullable Failure failure;
  private volatile Limits limits = new Limits(0, 0, 0);

  // Guarded by this. Readers wait in the order of their versions.
  private final ArrayDeque<Reader> waiting = new ArrayDeque<>();
  private Batch.Version applied = Batch.Version.NONE;
  private int readers;
  private boolean writing;
  private boolean writerWaits;

  SharedIndex(Index index, Runnable wakeWriter) {
    this.index = index;
    this.wakeWriter = wakeWriter;
  }

  // --- shard thread

  void offer(Batch batch) {
    batches.add(batch);
    wakeWriter.run();
  }

  Progress progress() {
    return progress;
  }

  /** Asks the index thread to report its next progress. */
  void awaitProgress() {
    progressAwaited.set(true);
  }

  boolean hasFailed() {
    return failure != null;
  }

  @Nullable Failure failure() {
    return failure;
  }

  void limit(Limits newest) {
    limits = newest;
  }

  /** Ends the build. No batch may follow. */
  void retire(Ending how) {
    ending = how;
    refuseReaders();
    wakeWriter.run();
  }

  /**
   * Requests the read lock, which the caller must {@link #release}. The future completes on this
   * thread or the index thread, and fails if the build ends first.
   */
  synchronized CompletableFuture<Batch.Version> acquire(long number, Access access) {
    Reader reader = new Reader(number, access, new CompletableFuture<>());
    if (hasFailed() || ending != null) {
      reader.granted().cancel(false);
    } else if (!writing && reader.accepts(applied)) {
      readers++;
      reader.granted().complete(applied);
    } else {
      waiting.add(reader);
    }
    return reader.granted();
  }

  // --- any thread

  Limits limits() {
    return limits;
  }

  void release() {
    boolean wakes;
    synchronized (this) {
      wakes = --readers == 0 && writerWaits;
    }
    if (wakes) {
      wakeWriter.run();
    }
  }

  private void refuseReaders() {
    List<Reader> refused;
    synchronized (this) {
      refused = List.copyOf(waiting);
      waiting.clear();
    }
    refused.forEach(reader -> reader.granted().cancel(false));
  }

  // --- index thread

  @Nullable Batch poll() {
    return batches.poll();
  }

  @Nullable Ending ending() {
    return ending;
  }

  void report(Progress newest) {
    progress = newest;
  }

  /** Whether a reader, a writer or the backfill waits for a batch. */
  synchronized boolean isAwaited() {
    return !waiting.isEmpty() || (progressAwaited.get() && !batches.isEmpty());
  }

  boolean takeProgressRequest() {
    return progressAwaited.get() && progressAwaited.getAndSet(false);
  }

  /** Nobody reads the index from now on, because it may be wrong. */
  void fail(Failure cause) {
    failure = cause;
    refuseReaders();
  }

  /** Takes the write lock if it is free. Otherwise the last reader wakes the index thread. */
  synchronized boolean tryWrite() {
    writerWaits = readers > 0;
    writing = !writerWaits;
    return writing;
  }

  /** Whether a waiting reader needs this version, and could not use the next one instead. */
  synchronized boolean isNeeded(Batch.Version version, Batch.Version next) {
    for (Reader reader : waiting) {
      if (reader.number() > version.number()) {
        break;
      }
      if (reader.accepts(version) && (reader.access() != Access.AT_LEAST || !next.complete())) {
        return true;
      }
    }
    return false;
  }

  /** Releases the write lock, and grants the read lock to all who accept the new version. */
  void endWrite(Batch.Version version) {
    List<Reader> granted = new ArrayList<>();
    synchronized (this) {
      writing = false;
      applied = version;
      waiting.removeIf(reader -> reader.accepts(version) && granted.add(reader));
      readers += granted.size();
    }
    granted.forEach(reader -> reader.granted().complete(version));
  }
}
