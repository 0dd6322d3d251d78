package io.engramdb.node.tier;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.engine.ColdStore;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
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

  private static List<Integer> read(ReaderPool pool) {
    CompletableFuture<List<Integer>> lengths = new CompletableFuture<>();
    pool.read(
        IDS.stream().map(id -> new ColdStore.Key(1, id)).toList(),
        found -> lengths.complete(found.stream().map(record -> record.length).toList()));
    return lengths.join();
  }

  @Test
  void slowReadsOfABatchOverlapAndKeepTheirOrder() {
    Phaser firstFour = new Phaser(4);
    try (ReaderPool pool =
        new ReaderPool(
            key -> {
              if (key.id() < 4) {
                firstFour.arriveAndAwaitAdvance();
              }
              return new byte[(int) key.id()];
            })) {
      record(pool, 1_000_000);
      assertEquals(IDS, read(pool));
    }
  }

  @Test
  void oneThreadReadsABatchOnceReadsAreFastAgain() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    try (ReaderPool pool =
        new ReaderPool(
            key -> {
              threads.add(Thread.currentThread());
              return new byte[(int) key.id()];
            })) {
      record(pool, 1_000_000);
      record(pool, 10_000);
      assertEquals(IDS, read(pool));
      assertEquals(1, threads.size());
    }
  }
}
