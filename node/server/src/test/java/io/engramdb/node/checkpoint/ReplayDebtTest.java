package io.engramdb.node.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ReplayDebtTest {
  private static final long USUAL = 256 << 20;
  private static final long SECOND = 1_000_000_000;

  @Test
  void theLimitGrowsWithTheCostOfASnapshot() {
    assertEquals(2 * SECOND, ReplayDebt.limitNanos(USUAL, 0, 0));
    assertEquals(2 * SECOND, ReplayDebt.limitNanos(1 << 20, 500_000, 50_000_000));
    assertEquals(15 * SECOND, ReplayDebt.limitNanos(USUAL, 8_000_000, 700_000_000));
    assertEquals(100 * SECOND, ReplayDebt.limitNanos(USUAL, 0, 10_000_000_000L));
    assertEquals(Long.MAX_VALUE, ReplayDebt.limitNanos(Long.MAX_VALUE, 0, 0));
  }

  @Test
  void anOldCopyLeavesPartOfTheDebt() {
    AtomicLong writeNanos = new AtomicLong(800);
    ReplayDebt debt = new ReplayDebt(writeNanos::get);
    debt.reduceTo(0.25);
    assertEquals(200, debt.nanos());
    writeNanos.addAndGet(50);
    assertEquals(250, debt.nanos());
    debt.reduceTo(0);
    assertEquals(0, debt.nanos());
  }
}
