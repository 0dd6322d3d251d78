package io.engramdb.node.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.sim.ManualScheduler;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long a request waits for memory that replies hold. */
@NullMarked
class MemoryWaitTest {
  private static final long MEGABYTE = 1 << 20;

  @ParameterizedTest
  @CsvSource({"true, 0, 40, 3", "true, 4, 40, 10", "true, 2, 100, 30", "false, 4, 40, 3"})
  void onlyAReadOutlastsThreeSecondsAndOnlyWhileRepliesDrain(
      boolean isRead, int megabytesPerSecond, int missingMegabytes, int expectedSeconds) {
    MemoryBudget budget = new MemoryBudget(1024 * MEGABYTE);
    budget.charge(MemoryBudget.Use.REPLIES, budget.availableBytes());
    ManualScheduler scheduler = new ManualScheduler(0);
    MemoryWait wait = new MemoryWait(budget, scheduler, () -> {});
    wait.await(missingMegabytes * MEGABYTE, isRead);
    scheduler.runTimers();
    int seconds = 0;
    for (; wait.isPending(); seconds++) {
      scheduler.advance(1000);
      budget.charge(MemoryBudget.Use.REPLIES, -megabytesPerSecond * MEGABYTE);
      scheduler.runTimers();
    }
    assertEquals(expectedSeconds, seconds);
  }
}
