package io.engramdb.node.search.live;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that changes all indexes of a shard, a step of each in turn. It exists only while it
 * has an index or a task.
 */
final class IndexThread {
  private static final Logger LOG = LoggerFactory.getLogger(IndexThread.class);

  /** How often an idle thread considers saving files. */
  private static final long SAVE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Less than the time that a member allows for its whole stop. */
  private static final Duration STOP_LIMIT = Duration.ofSeconds(8);

  /** Bounds the changes that are applied in one pause of a save. */
  private static final int ROUNDS_PER_PAUSE = 8;

  final IndexFiles files;
  final boolean hasFlashTier;
  final FailureLog failures = new FailureLog();
  final AtomicLong linkedVectors = new AtomicLong();
  final AtomicLong restoredDocuments = new AtomicLong();

  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final List<IndexWriter> writers = new ArrayList<>();
  private volatile @Nullable Thread thread;
  private volatile boolean stopped;

  /** Complements the permit of {@link LockSupport}, which any lock or flash read may consume. */
  private volatile boolean signaled;

  IndexThread(IndexFiles files, boolean hasFlashTier) {
    this.files = files;
    this.hasFlashTier = hasFlashTier;
  }

  /** Adds a build. Those that were retired before have saved their files when it starts. */
  void add(IndexWriter writer) {
    execute(() -> writers.add(writer));
  }

  void deleteFiles(long id) {
    execute(() -> files.delete(id));
  }

  /** Deletes the files of all other indexes. */
  void retainFiles(List<Long> ids) {
    execute(() -> files.retainOnly(ids));
  }

  /** Brings all files under the current data key. */
  void encryptFiles() {
    execute(files::encryptAll);
  }

  /** Deletes all files; they are written again when the disk has room. */
  void freeDisk() {
    execute(
        () -> {
          files.retainOnly(List.of());
          writers.forEach(IndexWriter::fileDeleted);
        });
  }

  private synchronized void execute(Runnable task) {
    if (!stopped) {
      tasks.add(task);
      if (thread == null) {
        Thread started = Thread.ofPlatform().daemon().name("search-index").unstarted(this::run);
        thread = started;
        started.start();
      }
      wake();
    }
  }

  void wake() {
    signaled = true;
    LockSupport.unpark(thread);
  }

  /** Saves the files, and waits until the thread has ended. */
  void stop() {
    Thread running;
    synchronized (this) {
      stopped = true;
      running = thread;
    }
    wake();
    try {
      if (running != null && !running.join(STOP_LIMIT)) {
        LOG.warn("The indexes were not saved in time");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    while (!stopped) {
      signaled = false;
      if (!runRound() && !signaled) {
        if (endIfUnused()) {
          return;
        }
        if (writers.stream().anyMatch(IndexWriter::hasUnsavedWork)) {
          LockSupport.parkNanos(this, SAVE_POLL_NANOS);
        } else {
          LockSupport.park(this);
        }
      }
    }
    writers.forEach(IndexWriter::finish);
    writers.clear();
    tasks.clear();
  }

  /** Returns whether there was work. */
  private boolean runRound() {
    // Polled first, so that what was retired before the task was added ends before it runs.
    Runnable task = tasks.poll();
    for (Iterator<IndexWriter> each = writers.iterator(); each.hasNext(); ) {
      IndexWriter writer = each.next();
      if (writer.isRetired()) {
        writer.finish();
        each.remove();
      }
    }
    if (task != null) {
      task.run();
      return true;
    }
    boolean worked = false;
    for (int i = 0; i < writers.size(); i++) {
      worked |= writers.get(i).step();
    }
    return worked;
  }

  private synchronized boolean endIfUnused() {
    if (writers.isEmpty() && tasks.isEmpty()) {
      thread = null;
    }
    return thread == null;
  }

  /** Applies waiting batches in the middle of a save, because queries may wait for them. */
  void applyChanges() {
    boolean worked = true;
    for (int round = 0; round < ROUNDS_PER_PAUSE && worked; round++) {
      worked = false;
      for (int i = 0; i < writers.size(); i++) {
        worked |= writers.get(i).stepChanges();
      }
    }
  }
}
