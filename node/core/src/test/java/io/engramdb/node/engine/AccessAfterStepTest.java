package io.engramdb.node.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class AccessAfterStepTest {
  private static final long NOW_MS = 1_800_000_000_000L;
  private static final long FAST_MS = NOW_MS + Duration.ofHours(3).toMillis();

  private final AccessRecord access = new AccessRecord(new SplittableRandom(1));

  @Test
  void keysFromBeforeTheCorrectionAreEvictedFirst() {
    long laterMs = NOW_MS + 60_000;
    assertTrue(
        access.worthlessness(access.created(FAST_MS), laterMs)
            > access.worthlessness(access.created(NOW_MS), laterMs));
  }

  @Test
  void hotKeysKeepTheirCounts() {
    assertEquals(200, access.count(access.counted(200, FAST_MS), NOW_MS));
  }
}
