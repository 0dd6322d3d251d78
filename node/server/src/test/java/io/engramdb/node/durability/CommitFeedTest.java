package io.engramdb.node.durability;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.HeapPacer;
import io.engramdb.node.base.HeapPressure;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.sim.ManualScheduler;
import io.engramdb.txlog.api.RecordKind;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A timer stands for one iteration of the event loop, which also serves sockets and tasks. */
class CommitFeedTest {
  private final MemoryBudget budget = new MemoryBudget(1L << 30);
  private final ManualScheduler scheduler = new ManualScheduler(0);
  private final List<Long> delivered = new ArrayList<>();

  @Test
  void slowRecordsYieldAfter50Milliseconds() {
    commit(12, new byte[10], 10);
    assertEquals(List.of(5, 10, 12), countsAfterEachIteration(12));
  }

  @Test
  void largeRecordsYieldAfter256KiB() {
    commit(5, new byte[128 << 10], 0);
    assertEquals(List.of(2, 4, 5), countsAfterEachIteration(5));
  }

  @Test
  void fastSmallRecordsDoNotYield() {
    commit(1000, new byte[10], 0);
    assertEquals(List.of(1000), countsAfterEachIteration(1000));
  }

  @Test
  void thePrimarysOwnCommitsDoNotYield() {
    commit(12, null, 10);
    assertEquals(List.of(12), countsAfterEachIteration(12));
  }

  @Test
  void queuedRecordsWaitForTheCollector() {
    commit(3, new byte[10], 0);
    HeapPacer pacer = delayWrites();
    scheduler.runReady();
    assertTrue(delivered.isEmpty() || !pacer.delaysWrites(), "applied during the delay");
    HeapPressure.release(pacer);
    scheduler.advance(2);
    scheduler.runTimers();
    assertEquals(List.of(0L, 1L, 2L), delivered);
  }

  @Test
  void thePrimarysOwnCommitsDoNotWaitForTheCollector() {
    commit(3, null, 0);
    delayWrites();
    assertEquals(List.of(3), countsAfterEachIteration(3));
  }

  @Test
  void aPrimaryHearsOfAnotherMembersRecordAtOnce() {
    CommitFeed feed = feed(0);
    feed.onElected(1);
    scheduler.runReady();
    feed.onCommitted(2, 0, 2, 0, RecordKind.DATA, new byte[10], false);
    feed.onLeadershipLost(1);
    delayWrites();
    scheduler.runReady();
    assertEquals(List.of(0L), delivered);
  }

  @Test
  void aFormerPrimaryWaitsForTheCollector() {
    CommitFeed feed = feed(0);
    feed.onElected(1);
    feed.onLeadershipLost(1);
    scheduler.runReady();
    HeapPacer pacer = delayWrites();
    assertTrue(feed.delaysAppends() || !pacer.delaysWrites());
  }

  @Test
  void aMemberThatIsElectedAgainDoesNotWaitForTheCollector() {
    CommitFeed feed = feed(0);
    feed.onElected(1);
    feed.onLeadershipLost(1);
    feed.onCommitted(2, 0, 2, 0, RecordKind.DATA, new byte[10], false);
    feed.onElected(3);
    delayWrites();
    scheduler.runReady();
    assertEquals(List.of(0L), delivered);
  }

  private HeapPacer delayWrites() {
    return HeapPressure.delayWrites(budget.pacer());
  }

  private void commit(int count, byte[] payload, long msPerRecord) {
    CommitFeed feed = feed(msPerRecord);
    for (int index = 0; index < count; index++) {
      feed.onCommitted(1, index, 1, index, RecordKind.DATA, payload, payload == null);
    }
  }

  private CommitFeed feed(long msPerRecord) {
    CommitFeed.Handler handler =
        (CommitFeed.Handler)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CommitFeed.Handler.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("committed")) {
                    delivered.add((Long) arguments[1]);
                    scheduler.advance(msPerRecord);
                  }
                  return null;
                });
    return new CommitFeed(scheduler, handler, _ -> {}, budget, null);
  }

  private List<Integer> countsAfterEachIteration(int total) {
    scheduler.runReady();
    List<Integer> counts = new ArrayList<>(List.of(delivered.size()));
    while (delivered.size() < total && counts.size() < total) {
      scheduler.runTimers();
      counts.add(delivered.size());
    }
    assertEquals(LongStream.range(0, total).boxed().toList(), delivered);
    return counts;
  }
}
