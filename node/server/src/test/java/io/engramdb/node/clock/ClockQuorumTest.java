package io.engramdb.node.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ClockQuorumTest {
  private static final long RIGHT = Instant.parse("2026-06-01T00:00:00Z").toEpochMilli();
  private static final long FAST = RIGHT + 3_600_000;
  private static final long SLOW = RIGHT - 3_600_000;

  @Test
  void oneWrongClockOfThreeIsOutvoted() {
    for (long wrong : List.of(FAST, SLOW, 0L)) {
      assertEquals(
          OptionalLong.of(RIGHT), ClockQuorum.agreedMs(List.of(wrong, RIGHT, RIGHT), 3, wrong));
    }
  }

  @Test
  void aClockThatAgreesIsTakenAsItIs() {
    assertEquals(
        OptionalLong.of(RIGHT + 900),
        ClockQuorum.agreedMs(List.of(RIGHT, RIGHT, RIGHT + 900), 3, RIGHT + 900));
    assertEquals(OptionalLong.of(FAST), ClockQuorum.agreedMs(List.of(FAST), 1, FAST));
  }

  @Test
  void neitherAMinorityNorAnUnsetClockDecides() {
    assertTrue(ClockQuorum.agreedMs(List.of(FAST), 3, FAST).isEmpty());
    assertTrue(ClockQuorum.agreedMs(List.of(FAST, RIGHT, SLOW), 3, FAST).isEmpty());
    assertTrue(ClockQuorum.agreedMs(List.of(FAST, FAST, RIGHT, RIGHT), 5, FAST).isEmpty());
    assertTrue(ClockQuorum.agreedMs(List.of(1000L), 1, 1000).isEmpty());
  }

  @Test
  void withoutAgreementTheLogRulesOutSlowClocks() {
    assertEquals(
        OptionalLong.of(RIGHT), ClockQuorum.safestMs(List.of(FAST, RIGHT, SLOW), RIGHT - 60_000));
  }
}
