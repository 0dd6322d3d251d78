package io.engramdb.node.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.MemoryBudget.Use;
import org.junit.jupiter.api.Test;

class NativeBudgetTest {
  private static final long MB = 1 << 20;

  @Test
  void withoutAMemoryLimitOnlyTheHeapSetsTheBounds() {
    MemoryBudget budget = new MemoryBudget(1536 * MB, true);
    budget.charge(Use.LUA, 700 * MB);
    budget.charge(Use.SOCKETS, 500 * MB);

    assertEquals(768 * MB, budget.currentLuaLimitBytes());
    assertEquals(512 * MB, budget.socketLimitBytes());
    assertEquals(192 * MB, budget.flashBytes());
  }

  @Test
  void luaAndSocketsTakeWhatTheOtherLeaves() {
    MemoryBudget budget = new MemoryBudget(4096 * MB, false, 480 * MB);
    assertEquals(240 * MB, budget.currentLuaLimitBytes());
    assertEquals(180 * MB, budget.socketLimitBytes());

    budget.charge(Use.SOCKETS, 150 * MB);
    assertEquals(120 * MB, budget.currentLuaLimitBytes());
    assertEquals(240 * MB, budget.luaLimitBytes());

    budget.charge(Use.LUA, 200 * MB);
    assertEquals(140 * MB, budget.socketLimitBytes());
  }

  @Test
  void aFixedPoolIsBoundedByWhatTheLimitLeaves() {
    MemoryBudget budget = new MemoryBudget(4096 * MB, false, 480 * MB, 96 * MB);
    assertEquals(48 * MB, budget.luaLimitBytes());
    assertTrue(budget.isPoolTight());
    assertEquals(480 * MB, new MemoryBudget(4096 * MB, false, 480 * MB, 512 * MB).poolBytes());
  }

  @Test
  void flashTierTakesAtMostHalf() {
    MemoryBudget budget = new MemoryBudget(4096 * MB, true, 480 * MB);
    assertEquals(240 * MB, budget.flashBytes());
    assertEquals(120 * MB, budget.luaLimitBytes());
  }

  @Test
  void heapThatFillsTheLimitLeavesEveryUseAMinimum() {
    long share = NativeBudget.shareOf(1024 * MB, 1024 * MB, 1);
    MemoryBudget budget = new MemoryBudget(1024 * MB, true, share);
    assertEquals(32 * MB, budget.flashBytes());
    assertEquals(32 * MB, budget.luaLimitBytes());
    assertEquals(24 * MB, budget.socketLimitBytes());
  }

  @Test
  void membersOfOneProcessStayWithinItsLimit() {
    long share = NativeBudget.shareOf(8192 * MB, 5120 * MB, 4);
    assertTrue(share > 600 * MB && 4 * share < (8192 - 5120 - 192) * MB, share + " bytes");
  }
}
