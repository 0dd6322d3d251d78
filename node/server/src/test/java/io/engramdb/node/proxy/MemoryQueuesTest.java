package io.engramdb.node.proxy;

import static io.engramdb.node.proxy.MemoryQueues.Verdict.PROCEED;
import static io.engramdb.node.proxy.MemoryQueues.Verdict.REFUSE;
import static io.engramdb.node.proxy.MemoryQueues.Verdict.WAIT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.base.RoomMaker;
import io.engramdb.node.proxy.MemoryQueues.Waiter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The budget has 184 MB. */
@NullMarked
class MemoryQueuesTest {
  private static final long MB = 1 << 20;
  private static final long TIMEOUT_MS = 10_000;

  private final MemoryBudget budget = new MemoryBudget(256 * MB);
  private final List<String> woken = new ArrayList<>();
  private final Waiter first = () -> woken.add("first");
  private final Waiter second = () -> woken.add("second");
  private long nowMs = 1;
  private final MemoryQueues queues = new MemoryQueues(budget, () -> nowMs, () -> TIMEOUT_MS);

  MemoryQueuesTest() {
    budget.track(Use.REQUESTS, queues::requestBytes);
    budget.track(Use.REPLIES, queues::replyBytes);
  }

  @Test
  void largeRequestsStartInOrderAndModestOnesOvertake() {
    queues.charge(35 * MB, 0, 0);
    assertEquals(WAIT, queues.start(first, 20 * MB));
    assertEquals(WAIT, queues.start(second, MB));
    assertEquals(PROCEED, queues.start(() -> {}, 100_000));

    queues.charge(-35 * MB, 0, 0);
    assertEquals(PROCEED, queues.start(first, 20 * MB));
    queues.endStart(first);
    assertEquals(List.of("first", "second"), woken);
    assertEquals(PROCEED, queues.start(second, MB));
  }

  @Test
  void aFewModestRequestsStartWhileWaitingOnesHoldAllMemory() {
    budget.charge(Use.REQUESTS, budget.availableBytes() + MB);
    assertEquals(PROCEED, queues.start(first, 14_000));

    queues.charge(budget.overdraftBytes(), 0, 0);
    assertEquals(WAIT, queues.start(second, 14_000));
    queues.charge(-budget.overdraftBytes(), 0, 0);
    assertEquals(PROCEED, queues.start(second, 14_000));
  }

  @Test
  void stalledRequestsDelayOthersOnlyBriefly() {
    queues.charge(50 * MB, 0, 0);
    assertEquals(WAIT, queues.start(first, MB));
    nowMs += 300;
    assertEquals(PROCEED, queues.start(first, MB));
  }

  @Test
  void aRequestIsRefusedOnlyWhenNothingMoves() {
    assertEquals(REFUSE, queues.start(second, 200 * MB));
    queues.endStart(second);
    queues.charge(150 * MB, 0, 0);
    for (int i = 0; i < 5; i++) {
      assertEquals(WAIT, queues.start(first, MB));
      nowMs += TIMEOUT_MS;
      queues.charge(-MB, 0, 0);
    }
    nowMs += TIMEOUT_MS;
    assertEquals(REFUSE, queues.start(first, MB));
  }

  @Test
  void aFullCacheEvictsForARequest() {
    budget.charge(Use.DATA, 150 * MB);
    budget.roomMaker(
        new RoomMaker() {
          @Override
          public boolean isActive() {
            return true;
          }

          @Override
          public boolean isUnfinished() {
            return false;
          }

          @Override
          public Result makeRoom(Shortage shortage) {
            budget.charge(Use.DATA, budget.availableBytes() - shortage.availableBytes());
            return Result.MADE;
          }
        });
    assertEquals(WAIT, queues.start(first, 40 * MB));
    assertEquals(PROCEED, queues.start(first, 40 * MB));
  }

  @Test
  void oneClientAtATimeCollectsBeyondTheSharedPart() {
    assertEquals(PROCEED, queues.collect(second));
    queues.charge(0, 100 * MB, 0);
    assertEquals(PROCEED, queues.collect(first));
    assertEquals(WAIT, queues.collect(second));

    queues.charge(0, 83 * MB, 0);
    assertEquals(WAIT, queues.collect(first));
    nowMs += TIMEOUT_MS;
    assertEquals(WAIT, queues.collect(second));
    assertEquals(REFUSE, queues.collect(first));

    queues.charge(0, -83 * MB, 0);
    queues.endCollecting(first);
    assertEquals(List.of("second"), woken);
    assertEquals(PROCEED, queues.collect(second));
  }

  @Test
  void largeTransactionsGrowOneAtATimeUnlessTheFirstIsIdle() {
    queues.charge(0, 0, 30 * MB);
    assertEquals(PROCEED, queues.addToTransaction(first, MB));
    assertEquals(PROCEED, queues.addToTransaction(() -> {}, 10_000));
    for (int i = 0; i < 5; i++) {
      assertEquals(WAIT, queues.addToTransaction(second, MB));
      nowMs += 500;
      assertEquals(PROCEED, queues.addToTransaction(first, MB));
    }

    nowMs += TIMEOUT_MS;
    assertEquals(PROCEED, queues.addToTransaction(second, MB));
    assertEquals(WAIT, queues.addToTransaction(first, MB));
    queues.endTransaction(second);
    assertEquals(PROCEED, queues.addToTransaction(first, MB));
  }
}
