package io.engramdb.snapshot.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ErasTest {
  private static final long HOUR = 3_600_000;
  private static final long DAY = Instant.parse("2026-06-01T00:00:00Z").toEpochMilli();

  private record Log(NavigableSet<Long> times, boolean restarts) implements Eras.Records {
    @Override
    public long termAt(long logTime) {
      return restarts ? times.headSet(logTime).size() + 1 : 1;
    }

    @Override
    public long lastBefore(long logTime) {
      return Objects.requireNonNullElse(times.lower(logTime), Eras.NONE);
    }

    @Override
    public long firstFrom(long logTime) {
      return Objects.requireNonNullElse(times.ceiling(logTime), Eras.NONE);
    }
  }

  private static long at(int era, double hour) {
    return LogTime.of(era, DAY + (long) (hour * HOUR));
  }

  private static Eras eras(double nowHour, Long... times) throws IOException {
    return Eras.read(new Log(new TreeSet<>(List.of(times)), true), at(0, nowHour));
  }

  private static void assertOnlyIn(int era, Eras eras, double hour) throws IOException {
    assertEquals(at(era, hour), eras.locate(at(0, hour), Occurrence.ONLY));
  }

  private static void assertUnclear(String reason, Eras eras, double hour) {
    String message =
        assertThrows(UnclearTimeException.class, () -> eras.locate(at(0, hour), Occurrence.ONLY))
            .getMessage();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void withoutStepsEveryTimeIsItself() throws IOException {
    for (Eras eras : List.of(eras(12), eras(12, at(0, 9), at(0, 10)))) {
      assertOnlyIn(0, eras, 1);
      assertOnlyIn(0, eras, 9.5);
      assertOnlyIn(0, eras, 20);
    }
  }

  @Test
  void aTimeOfAFastClockIsUnclearOnceItComesAgain() throws IOException {
    Long[] log = {at(0, 9), at(0, 10), at(1, 18), at(1, 19), at(2, 11), at(2, 12)};
    assertOnlyIn(0, eras(13, log), 9.5);
    assertOnlyIn(2, eras(13, log), 11.5);
    assertOnlyIn(1, eras(13, log), 18.5);
    assertUnclear("was skipped", eras(13, log), 10.5);

    assertUnclear("more than once", eras(20, log), 18.5);
    assertEquals(at(1, 18.5), eras(20, log).locate(at(0, 18.5), Occurrence.FIRST));
    assertEquals(at(2, 18.5), eras(20, log).locate(at(0, 18.5), Occurrence.LAST));
  }

  @Test
  void aStartWithAFastClockCountsAsAJump() throws IOException {
    Eras eras = eras(13, at(0, 9), at(0, 10), at(0, 18.25), at(0, 19), at(1, 11));
    assertOnlyIn(0, eras, 10.1);
    assertUnclear("was skipped", eras, 10.5);
    assertOnlyIn(1, eras, 12);
  }

  @Test
  void anIdlePeriodBeforeASlowClockIsNoJump() throws IOException {
    Eras eras = eras(13, at(0, 1), at(0, 10), at(1, 8), at(1, 9), at(2, 11));
    assertUnclear("more than once", eras, 8.5);
    assertOnlyIn(0, eras, 9.5);
    assertUnclear("was skipped", eras, 10.5);
    assertOnlyIn(2, eras, 12);
  }

  @Test
  void anEraThatDoesNotMoveTheClockRepeatsNothing() throws IOException {
    Eras eras = eras(13, at(0, 9), at(0, 10), at(4, 10));
    assertOnlyIn(4, eras, 10);
    assertEquals(List.of(), eras.steps());
  }

  @Test
  void anIdlePeriodOfOnePrimaryIsNoJump() throws IOException {
    Log log = new Log(new TreeSet<>(List.of(at(0, 10), at(0, 12), at(1, 11))), false);
    assertUnclear("more than once", Eras.read(log, at(0, 13)), 11.5);
  }

  @Test
  void anIdlePeriodAfterALoggedJumpIsNoSecondOne() throws IOException {
    assertUnclear("more than once", eras(13, at(0, 9), at(1, 10), at(1, 12), at(2, 11)), 11.5);
  }

  @Test
  void correctedTimesFollowTheOrderOfTheLog() throws IOException {
    Eras eras = eras(13, at(0, 9), at(0, 10), at(1, 18), at(1, 19), at(2, 11));
    assertEquals(at(0, 9.5), eras.correctedMs(at(0, 9.5)));
    assertEquals(at(0, 10.5), eras.correctedMs(at(1, 18.5)));
    assertEquals(at(0, 12), eras.correctedMs(at(2, 12)));
  }
}
