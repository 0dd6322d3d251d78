package io.engramdb.node.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StallDetectorTest {
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final AtomicLong commands = new AtomicLong();
  private final StallDetector detector = new StallDetector(tasks::add, commands::get);
  private long nowNanos;

  @Test
  void aStallLastsUntilTheOnlyProbeRuns() {
    sample(51, 100);
    assertEquals(5000, detector.stalledMs());
    assertEquals(1, tasks.size());
    tasks.remove().run();
    sample(1, 100);
    assertEquals(0, detector.stalledMs());
    assertEquals(0, detector.queueDelayMs());
  }

  @Test
  void consecutiveSlowCommandsDoNotAddUp() {
    sample(50, 100);
    commands.incrementAndGet();
    sample(51, 100);
    assertEquals(5000, detector.stalledMs());
    assertEquals(10_000, detector.queueDelayMs());
  }

  @Test
  void aPauseOfTheWholeProcessIsNoStall() {
    sample(2, 60_000);
    assertEquals(500, detector.stalledMs());
  }

  private void sample(int times, long intervalMs) {
    for (int i = 0; i < times; i++) {
      nowNanos += intervalMs * 1_000_000;
      detector.sample(nowNanos);
    }
  }
}
