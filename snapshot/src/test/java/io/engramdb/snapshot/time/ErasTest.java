package io.engramdb.snapshot.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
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

  private static String answer(Eras eras, long ms, Occurrence occurrence) throws IOException {
    try {
      return "" + eras.locate(ms, occurrence);
    } catch (UnclearTimeException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private static ClockHistory historyOf(Log log, NavigableSet<Long> times) {
    ClockRecorder recorder = new ClockRecorder();
    for (long time : times) {
      recorder.record(log.termAt(time), time);
      recorder.restore(ClockHistory.parse(recorder.history().text()), log.termAt(time), time);
    }
    return recorder.history();
  }

  @Test
  void aHistoryGivesTheAnswersOfTheRecordsThatItReplaces() throws IOException {
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      NavigableSet<Long> times = new TreeSet<>();
      int era = 0;
      double hour = 20;
      for (int i = 0; i < 12; i++) {
        hour += random.nextInt(4) == 0 ? 0.25 * (1 + random.nextInt(12)) : 0.05;
        times.add(at(era, hour));
        if (random.nextInt(4) == 0) {
          hour += random.nextInt(9) - 5;
          times.add(at(++era, hour));
        }
      }
      Log whole = new Log(times, random.nextBoolean());
      long snapshot = List.copyOf(times).get(random.nextInt(times.size()));
      Log rest = new Log(times.tailSet(snapshot, true), whole.restarts());
      ClockHistory history = historyOf(whole, times.headSet(snapshot, true));
      Eras expected = Eras.read(whole, at(0, hour + 2));
      Eras compacted = Eras.read(history.over(rest), at(0, hour + 2));
      for (long ms = at(0, 10); ms < at(0, hour + 2); ms += HOUR / 7) {
        for (Occurrence each : Occurrence.values()) {
          assertEquals(answer(expected, ms, each), answer(compacted, ms, each), "seed " + seed);
        }
      }
    }
  }

  @Test
  void aHistoryAfterAnOlderSnapshotLeavesEarlierTimesToTheRecords() throws IOException {
    ClockRecorder recorder = new ClockRecorder();
    recorder.restore(ClockHistory.NONE, 1, at(0, 10));
    List.of(at(0, 12), at(1, 8)).forEach(time -> recorder.record(1, time));
    Log log = new Log(new TreeSet<>(List.of(at(0, 1), at(0, 10))), false);
    Eras eras = Eras.read(recorder.history().over(log), at(0, 13));
    assertOnlyIn(0, eras, 7);
    assertUnclear("more than once", eras, 9);
    assertUnclear("more than once", eras, 11);
    assertOnlyIn(1, eras, 12.5);
  }

  @Test
  void aHistoryIsBoundedAndRestartsDoNotDisplaceSteps() {
    ClockRecorder recorder = new ClockRecorder();
    recorder.record(1, at(0, 9));
    for (int term = 1; term < 1000; term++) {
      recorder.record(term, at(1, term));
    }
    assertEquals(0, recorder.history().from());
    assertEquals(ClockRecorder.MAX_SILENCES + 1, recorder.history().gaps().size());
    assertEquals(new ClockHistory.Gap(at(0, 9), at(1, 1)), recorder.history().gaps().get(1));
    for (int era = 2; era < 1000; era++) {
      recorder.record(1000, at(era, 1));
    }
    assertEquals(ClockRecorder.MAX_GAPS, recorder.history().gaps().size());
    assertEquals(at(999 - ClockRecorder.MAX_GAPS, 1), recorder.history().from());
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
    assertEquals(List.of(), eras.stepsFrom(0));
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
