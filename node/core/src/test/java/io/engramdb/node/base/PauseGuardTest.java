package io.engramdb.node.base;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PauseGuardTest {
  private static final long MB = 1 << 20;

  private final MemoryBudget budget = new MemoryBudget(4096 * MB);
  private final CommandMemory memory = new CommandMemory(budget);
  private boolean replicasAreLoading = true;

  @BeforeEach
  void fill() {
    budget.pauseGuard().activateWhile(() -> replicasAreLoading);
    budget.charge(MemoryBudget.Use.DATA, 2500 * MB);
  }

  private boolean grants(long bytes, boolean hasChanged) {
    memory.begin(() -> hasChanged, false);
    try {
      memory.require(bytes);
      return true;
    } catch (MemoryBudget.Exceeded e) {
      return false;
    } finally {
      memory.end();
    }
  }

  @Test
  void refusesOnlyVeryLargeCommandsUntilAReplicaHasLoaded() {
    assertTrue(grants(60 * MB, false));
    assertFalse(grants(300 * MB, false));
    replicasAreLoading = false;
    assertTrue(grants(300 * MB, false));
  }

  @Test
  void causesNoRollback() {
    assertTrue(grants(300 * MB, true));
  }

  @Test
  void refusesNothingInAHeapWithRoom() {
    budget.charge(MemoryBudget.Use.DATA, -1000 * MB);
    assertTrue(grants(300 * MB, false));
  }
}
