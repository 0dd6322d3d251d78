package io.engramdb.node.tier;

import io.engramdb.node.engine.ColdStore;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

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

  private final Function<ColdStore.Key, byte @Nullable []> reader;
  private final ThreadPoolExecutor threads;

  /** The share of slow reads among the recent ones, out of {@link #ALL_SLOW}. */
  private final AtomicInteger slowShare = new AtomicInteger();

  ReaderPool(Function<ColdStore.Key, byte @Nullable []> reader) {
    this.reader = reader;
    // The prefetcher's memory limit bounds this queue. Reads after closing are dropped.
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

  /** Calls back once, on the thread that finishes last. */
  void read(List<ColdStore.Key> keys, Consumer<List<byte @Nullable []>> whenRead) {
    int tasks = slowShare.get() > ALL_SLOW / 4 ? Math.clamp(keys.size(), 1, THREADS) : 1;
    List<byte @Nullable []> found = Arrays.asList(new byte[keys.size()][]);
    AtomicInteger running = new AtomicInteger(tasks);
    for (int task = 0; task < tasks; task++) {
      int first = task;
      threads.execute(
          () -> {
            for (int i = first; i < keys.size(); i += tasks) {
              found.set(i, reader.apply(keys.get(i)));
            }
            if (running.decrementAndGet() == 0) {
              whenRead.accept(found);
            }
          });
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
