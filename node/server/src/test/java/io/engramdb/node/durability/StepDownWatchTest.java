package io.engramdb.node.durability;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.sim.ManualScheduler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StepDownWatchTest {
  private final ManualScheduler scheduler = new ManualScheduler(0);
  private boolean leads = true;
  private int halts;

  @BeforeEach
  void start() {
    new StepDownWatch(scheduler, () -> leads, () -> halts++).start(5000);
  }

  @Test
  void aLogThatKeepsLeadingHaltsTheNode() {
    run(4500);
    assertEquals(0, halts);
    run(500);
    assertEquals(1, halts);
  }

  @Test
  void aPauseLeavesTheLogTimeToStepDown() {
    scheduler.advance(70_000);
    run(4000);
    leads = false;
    run(10_000);
    assertEquals(0, halts);
  }

  private void run(long ms) {
    for (long passed = 0; passed < ms; passed += 500) {
      scheduler.advance(500);
      scheduler.runTimers();
    }
  }
}
