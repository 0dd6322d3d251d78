package io.engramdb.node.tier;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/**
 * The threads that read batches of records. While the page cache serves the reads, one thread takes
 * a whole batch, because waking another costs more than a read. While reads wait for the disk, a
 * batch is divided among all threads, so that the waits overlap. Thread-safe.
 */
final class ReaderPool implements AutoCloseable {

  /** Each has one read in flight, and flash needs several to reach its throughput. */
  private static final int THREADS =
      Math.clamp(2L * Runtime.getRuntime().availableProcessors(), 4, 16);

  private static final long IDLE_SECONDS = 60;

  /** A read that takes longer has probably waited for the disk. */
  private static final long SLOW_READ_NANOS = 60_000;

  /** The moving average spans about this many reads. */
  private static final int RECENT_READS = 64;

  private static final int ALL_SLOW = 1 << 16;

  private final ThreadPoolExecutor threads;

  /** The share of slow reads among the recent ones, out of {@link #ALL_SLOW}. */
  private final AtomicInteger slowShare = new AtomicInteger();

  ReaderPool() {
    // The prefetcher bounds this queue. Reads after closing are dropped.
    threads =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("flash-read-", 0).daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());
    threads.allowCoreThreadTimeOut(true);
  }

  void recordLatency(long nanos) {
    int sample = nanos > SLOW_READ_NANOS ? ALL_SLOW : 0;
    // A concurrent update may win; the average does not need every sample.
    int share = slowShare.get();
    slowShare.compareAndSet(share, share + (sample - share) / RECENT_READS);
  }

  /** Calls the reader with each index, and then calls back on the thread that finishes last. */
  void read(int count, IntConsumer reader, Runnable whenDone) {
    int tasks = slowShare.get() > ALL_SLOW / 4 ? Math.clamp(count, 1, THREADS) : 1;
    AtomicInteger running = new AtomicInteger(tasks);
    for (int task = 0; task < tasks; task++) {
      int first = task;
      threads.execute(
          () -> {
            try {
              for (int i = first; i < count; i += tasks) {
                reader.accept(i);
              }
            } finally {
              if (running.decrementAndGet() == 0) {
                whenDone.run();
              }
            }
          });
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
