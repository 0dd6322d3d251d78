package io.engramdb.node.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HeapPacerTest {
  private static final long HEAP_MB = 700;
  private static final long MAX_DELAY_MS = HeapPacer.MAX_DELAY_NANOS / 1_000_000;

  private long nowMs = -500;
  private final HeapPacer pacer = new HeapPacer(() -> nowMs * 1_000_000);

  @Test
  void aFillAtFullSpeedIsNotDelayed() {
    for (int oldMb = 10; oldMb <= 560; oldMb += 10) {
      collectAfter(50, oldMb);
    }
    assertEquals(0, pacer.delays());
  }

  @Test
  void aFullHeapThatGoesUpAndDownIsNotDelayed() {
    for (int i = 0; i < 100; i++) {
      collectAfter(5, i % 2 == 0 ? 620 : 640);
    }
    assertEquals(0, pacer.delays());
  }

  @Test
  void theRoomLastsThreeTimesAsLongUnderFastPromotion() {
    long startMs = nowMs;
    for (int oldMb = 620; oldMb < 680; oldMb += 3) {
      collectAfter(30, oldMb);
      awaitResume();
    }
    assertTrue(nowMs - startMs > 3 * 20 * 30, "it lasted " + (nowMs - startMs) + " ms");
  }

  @Test
  void slowGrowthIsDelayedInTheLastPartOfTheHeap() {
    for (int oldMb = 600; oldMb <= 646; oldMb += 2) {
      collectAfter(150, oldMb);
    }
    assertEquals(0, pacer.delays());
    for (int oldMb = 648; oldMb <= 690; oldMb += 2) {
      collectAfter(5_000, oldMb);
      collectAfter(0, oldMb);
      assertTrue(awaitResume() > MAX_DELAY_MS / 2, "at " + oldMb + " MB");
    }
  }

  @Test
  void littleGrowthInTheLastPartIsDelayedLittle() {
    collectAfter(0, 660);
    nowMs += 1_000;
    pacer.collected((660 << 20) + (40 << 10), HEAP_MB << 20);
    assertEquals(5, awaitResume());
  }

  @Test
  void freedRegionsEndADelayAtOnce() {
    collectAfter(0, 500);
    collectAfter(1, 660);
    assertTrue(pacer.delaysWrites());
    collectAfter(1, 520);
    assertFalse(pacer.delaysWrites());
  }

  @Test
  void furtherCollectionsDoNotProlongADelay() {
    collectAfter(0, 0);
    collectAfter(1, HEAP_MB);
    collectAfter(MAX_DELAY_MS - 1, HEAP_MB);
    assertEquals(1, awaitResume());
  }

  @Test
  void aHeapThatStaysExhaustedIsDelayedOnlyForAWhile() {
    collectAfter(0, 0);
    for (int i = 0; i < 100; i++) {
      collectAfter(100, HEAP_MB);
    }
    assertFalse(pacer.delaysWrites());
  }

  private void collectAfter(long ms, long oldMb) {
    nowMs += ms;
    pacer.collected(oldMb << 20, HEAP_MB << 20);
  }

  private long awaitResume() {
    long startMs = nowMs;
    while (pacer.delaysWrites()) {
      nowMs++;
    }
    return nowMs - startMs;
  }
}
