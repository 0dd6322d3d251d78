package io.engramdb.node.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Phaser;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@NullMarked
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReaderPoolTest {
  private static final List<Integer> IDS = IntStream.range(0, 11).boxed().toList();

  private static void record(ReaderPool pool, long nanos) {
    IntStream.range(0, 200).forEach(_ -> pool.recordLatency(nanos));
  }

  /** Returns the indexes that were read before the callback, in ascending order. */
  private static List<Integer> read(ReaderPool pool, IntConsumer reader) {
    Queue<Integer> read = new ConcurrentLinkedQueue<>();
    CompletableFuture<List<Integer>> done = new CompletableFuture<>();
    pool.read(
        IDS.size(),
        reader.andThen(read::add),
        () -> done.complete(read.stream().sorted().toList()));
    return done.join();
  }

  @Test
  void slowReadsOfABatchOverlap() {
    Phaser firstFour = new Phaser(4);
    try (ReaderPool pool = new ReaderPool()) {
      record(pool, 1_000_000);
      IntConsumer reader =
          index -> {
            if (index < 4) {
              firstFour.arriveAndAwaitAdvance();
            }
          };
      assertEquals(IDS, read(pool, reader));
    }
  }

  @Test
  void oneThreadReadsABatchOnceReadsAreFastAgain() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    try (ReaderPool pool = new ReaderPool()) {
      record(pool, 1_000_000);
      record(pool, 10_000);
      assertEquals(IDS, read(pool, _ -> threads.add(Thread.currentThread())));
      assertEquals(1, threads.size());
    }
  }
}
