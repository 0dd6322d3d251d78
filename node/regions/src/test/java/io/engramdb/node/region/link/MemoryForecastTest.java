package io.engramdb.node.region.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MemoryForecastTest {
  private final MemoryForecast forecast = new MemoryForecast();

  @Test
  void growthCountsOnlyWhileTheStableTimeStandsStill() {
    for (long second = 0; second < 30; second++) {
      forecast.sample(1000 * second, 1000 * second, 100 * second);
    }
    assertEquals(MemoryForecast.NEVER, forecast.secondsUntil(5000));
    for (long second = 30; second < 45; second++) {
      forecast.sample(1000 * second, 29_000, 100 * second);
    }
    assertEquals(50, forecast.secondsUntil(5000));
    assertEquals(0, forecast.secondsUntil(-1));
  }

  @Test
  void growthThatHasEndedIsForgottenAfterAMinute() {
    for (long second = 10; second <= 80; second++) {
      forecast.sample(1000 * second, 0, 100 * Math.min(second, 20));
    }
    assertEquals(MemoryForecast.NEVER, forecast.secondsUntil(5000));
  }
}
