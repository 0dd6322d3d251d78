package io.engramdb.snapshot.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RunningClockTest {
  private long nanos = Long.MAX_VALUE - 1;
  private final RunningClock clock = new RunningClock(() -> nanos);

  @Test
  void itFollowsItsSourceWhileTheProcessRuns() {
    assertEquals(Duration.ofMillis(1), after(Duration.ofMillis(1)));
    assertEquals(Duration.ofMillis(1501), after(Duration.ofMillis(1500)));
  }

  @Test
  void aPauseOfAnyLengthCountsAsTwoSeconds() {
    assertEquals(Duration.ofSeconds(2), after(Duration.ofSeconds(70)));
    assertEquals(Duration.ofSeconds(4), after(Duration.ofDays(30)));
    assertEquals(Duration.ofSeconds(5), after(Duration.ofSeconds(1)));
  }

  private Duration after(Duration gap) {
    nanos += gap.toNanos();
    return Duration.ofNanos(clock.sample());
  }
}
