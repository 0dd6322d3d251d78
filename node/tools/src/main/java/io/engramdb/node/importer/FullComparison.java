package io.engramdb.node.importer;

import io.engramdb.node.importer.KeyComparer.Difference;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** One pass over all keys of both sides, with a thread for each of several shards. */
final class FullComparison {
  private static final int MAX_THREADS = 8;
  private static final long MAX_KEPT_BYTES = 8 << 20;
  private static final int POLL_MS = 50;

  /** Runs on the caller's thread while the pass lasts, and ends it by throwing. */
  @FunctionalInterface
  interface Watcher {
    void poll() throws IOException;
  }

  private final SourceAndTarget sides;
  private final RateLimit limit;
  private final ImportProgress progress;
  private final AtomicLong keys = new AtomicLong();
  private final Map<Key, Difference> kept = new LinkedHashMap<>();
  private Predicate<Difference> ignores = _ -> false;
  private long keptBytes;
  private long dropped;
  private volatile boolean cancelled;

  FullComparison(SourceAndTarget sides, RateLimit limit, ImportProgress progress) {
    this.sides = sides;
    this.limit = limit;
    this.progress = progress.restarted("");
  }

  /** Leaves these differences out. Call before {@link #run}; the test runs on other threads. */
  void ignore(Predicate<Difference> test) {
    ignores = test;
  }

  /**
   * @param findsExtraKeys whether keys that only the target has are differences
   */
  void run(KeyLister sourceKeys, boolean findsExtraKeys, Watcher watcher) throws IOException {
    long total = sourceKeys.count();
    int sources = sides.sourceTopology().size();
    int tasks = sources + (findsExtraKeys ? sides.targetTopology().size() : 0);
    ExecutorService threads =
        Executors.newFixedThreadPool(
            MAX_THREADS, Thread.ofPlatform().daemon().name("import-compare-", 0).factory());
    CompletionService<Boolean> ended = new ExecutorCompletionService<>(threads);
    try {
      for (int task = 0; task < tasks; task++) {
        boolean ofSource = task < sources;
        int shard = ofSource ? task : task - sources;
        var _ = ended.submit(() -> compareShard(ofSource, shard));
      }
      while (tasks > 0) {
        Future<Boolean> task = ended.poll(POLL_MS, TimeUnit.MILLISECONDS);
        if (task != null) {
          task.get();
          tasks--;
        }
        watcher.poll();
        progress.scanning("compared", keys.get(), total);
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } finally {
      cancelled = true;
      threads.shutdownNow();
    }
  }

  private boolean compareShard(boolean ofSource, int shard) throws IOException {
    try (KeyComparer comparer = new KeyComparer(sides)) {
      KeyLister lister = ofSource ? comparer.sourceKeys() : comparer.targetKeys();
      return lister.scan(
          shard,
          listed -> {
            for (int at = 0; at < listed.size() && !cancelled; ) {
              List<Key> part = listed.subList(at, at + limit.acquire(listed.size() - at));
              at += part.size();
              keep(comparer.compare(ofSource ? part : comparer.absentFromSource(part)));
              keys.addAndGet(ofSource ? part.size() : 0);
            }
            return !cancelled;
          });
    }
  }

  private synchronized void keep(List<Difference> differences) {
    for (Difference difference : differences) {
      if (ignores.test(difference)) {
        continue;
      }
      if (keptBytes > MAX_KEPT_BYTES) {
        dropped++;
      } else if (kept.put(difference.key(), difference) == null) {
        keptBytes += difference.key().heapBytes();
      }
    }
  }

  /** The keys of the source that were compared. */
  long keys() {
    return keys.get();
  }

  synchronized List<Difference> differences() {
    return new ArrayList<>(kept.values());
  }

  /** The number of further differences, whose keys did not fit. */
  synchronized long dropped() {
    return dropped;
  }
}
