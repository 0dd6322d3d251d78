package io.engramdb.node.region.history;

import static io.engramdb.node.region.history.PassSchedule.GONE_MS;
import static io.engramdb.node.region.history.PassSchedule.PATIENCE_MS;
import static io.engramdb.node.region.history.PassSchedule.QUIET_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class PassScheduleTest {
  private static final long NOW_MS = 1_700_000_000_000L;

  private final PassSchedule schedule = new PassSchedule();

  @Test
  void waitsUntilTheLateOperationsHaveEnded() {
    schedule.observe(NOW_MS, 0, 0);
    assertFalse(schedule.isDue(NOW_MS + PATIENCE_MS));
    schedule.observe(NOW_MS, 1, 10);
    assertFalse(schedule.isDue(NOW_MS + QUIET_MS - 1));
    assertTrue(schedule.isDue(NOW_MS + QUIET_MS));
  }

  @Test
  void doesNotWaitForARegionThatNeverCatchesUp() {
    for (long ms = 0; ms <= PATIENCE_MS; ms += QUIET_MS / 2) {
      schedule.observe(NOW_MS + ms, 1, 1 + ms);
      assertEquals(ms == PATIENCE_MS, schedule.isDue(NOW_MS + ms));
    }
  }

  @Test
  void pausesOnlyAfterAPassWithoutProgress() {
    schedule.observe(NOW_MS, 1, 0);
    schedule.begin(NOW_MS);
    schedule.ended(NOW_MS + 5000, true);
    assertTrue(schedule.isDue(NOW_MS + 5000));
    schedule.begin(NOW_MS + 5000);
    schedule.ended(NOW_MS + 8000, false);
    assertFalse(schedule.isDue(NOW_MS + 10_999));
    assertTrue(schedule.isDue(NOW_MS + 11_000));
  }

  @Test
  void findsTheStartOfTheLogAndLaterTriesWhatWasGoneAgain() {
    long oldestKeyMs = NOW_MS - 86_400_000;
    long logStartMs = NOW_MS - 3_600_000;
    long fromMs = Math.max(oldestKeyMs, schedule.begin(NOW_MS));
    for (int attempts = 0; fromMs < logStartMs; attempts++) {
      assertTrue(attempts < 200);
      schedule.logIsGone(NOW_MS, fromMs);
      fromMs = schedule.begin(NOW_MS);
    }
    assertTrue(fromMs < logStartMs + 3_600_000 / 25);
    schedule.ended(NOW_MS, true);
    assertEquals(fromMs, schedule.begin(NOW_MS + GONE_MS - 1));
    assertEquals(0, schedule.begin(NOW_MS + GONE_MS));
  }
}
