package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Delivers committed entries from the disk while the listener lags.
 *
 * <p>Ratis keeps an entry in the heap until its applying thread has passed it. When the listener
 * has no room, that thread therefore only notes the index and moves on, so the member keeps storing
 * and acknowledging entries. A reader thread delivers them at the listener's pace, and ends when it
 * has caught up. Only one of the two threads delivers at any time.
 */
final class DeferredDelivery {
  /** Deferred bytes between two checks of the free disk space. */
  private static final long DISK_CHECK_BYTES = 1 << 20;

  private static final long DISK_POLL_MS = 20;

  private final RaftServer.Division division;
  private final Path segments;
  private final LongSupplier freeDiskBytes;
  private final Consumer<LogEntryProto> delivery;
  private final Consumer<Throwable> onFailure;

  /** Null unless entries are deferred. It stays set after a failure, which ends all delivery. */
  private volatile @Nullable Thread reader;

  private volatile long deliveredIndex;
  private long committedIndex;
  private long pendingBytes;
  private long uncheckedBytes;
  private boolean closed;

  DeferredDelivery(
      RaftServer.Division division,
      Path segments,
      LongSupplier freeDiskBytes,
      Consumer<LogEntryProto> delivery,
      Consumer<Throwable> onFailure) {
    this.division = division;
    this.segments = segments;
    this.freeDiskBytes = freeDiskBytes;
    this.delivery = delivery;
    this.onFailure = onFailure;
  }

  /**
   * Takes over an entry if the listener has no room for it, or earlier entries are still deferred.
   * The applying thread calls this for every index.
   *
   * @param sizeBytes the size of the entry's record; 0 for an internal entry
   * @return false if the caller must deliver the entry
   */
  boolean defer(long index, int sizeBytes, boolean listenerHasRoom) {
    if (reader == null && listenerHasRoom) {
      return false;
    }
    synchronized (this) {
      if (closed) {
        return true;
      }
      if (reader == null) {
        if (listenerHasRoom) {
          return false;
        }
        startReader(index);
      }
      committedIndex = index;
      pendingBytes += sizeBytes;
      uncheckedBytes += sizeBytes;
      if (uncheckedBytes >= DISK_CHECK_BYTES) {
        uncheckedBytes = 0;
        awaitDiskSpace();
      }
      return true;
    }
  }

  /** Lowers Ratis' applied index to the newest one that the listener has received. */
  long deliveredIndex(long appliedIndex) {
    return reader == null ? appliedIndex : Math.min(appliedIndex, deliveredIndex);
  }

  private void startReader(long firstIndex) {
    deliveredIndex = firstIndex - 1;
    reader =
        Thread.ofPlatform()
            .name("log-reader-" + division.getId())
            .daemon()
            .start(() -> read(firstIndex));
  }

  /**
   * Undelivered entries cannot be compacted, so they may take only half of the free space. Beyond
   * that the applying thread waits, and {@link ApplyBacklog} then pauses the appends.
   */
  private void awaitDiskSpace() {
    try {
      while (!closed && pendingBytes > freeDiskBytes.getAsLong()) {
        wait(DISK_POLL_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void read(long firstIndex) {
    try {
      var entries =
          new CommittedEntryReader(division.getRaftLog(), segments, firstIndex, this::deliver);
      for (long last = backlogEnd(); last >= 0; last = backlogEnd()) {
        entries.readSome(last);
      }
    } catch (IOException | RuntimeException e) {
      if (stop()) {
        onFailure.accept(e);
      }
    }
  }

  /** Returns the newest deferred index, or returns delivery to the applying thread with -1. */
  private synchronized long backlogEnd() {
    if (deliveredIndex < committedIndex) {
      return committedIndex;
    }
    reader = null;
    return -1;
  }

  private void deliver(LogEntryProto entry) {
    delivery.accept(entry);
    synchronized (this) {
      deliveredIndex = entry.getIndex();
      pendingBytes -= entry.getStateMachineLogEntry().getLogData().size();
      if (closed) {
        throw new CancellationException();
      }
    }
  }

  /** Returns false if delivery had stopped before. */
  private synchronized boolean stop() {
    boolean wasOpen = !closed;
    closed = true;
    return wasOpen;
  }

  /** Drops the deferred entries, and waits until the listener has returned from the current one. */
  void close() {
    stop();
    Thread running = reader;
    if (running != null && !running.equals(Thread.currentThread())) {
      try {
        running.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
