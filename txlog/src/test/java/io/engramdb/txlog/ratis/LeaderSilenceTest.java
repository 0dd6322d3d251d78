package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LeaderSilenceTest {
  private static final long MS = 1_000_000;

  /** The origin of the monotonic clock is arbitrary. */
  private static final long START_MS = -5_000;

  private final LeaderSilence silence = new LeaderSilence(ElectionTimes.of(300, 600));

  private long remainingMs(long term, long contactMs, long nowMs, long lateMs) {
    return silence.remainingNs(
            term, (START_MS + contactMs) * MS, (START_MS + nowMs) * MS, lateMs * MS)
        / MS;
  }

  @Test
  void theIntervalsFollowTheElectionTimeout() {
    assertEquals(new ElectionTimes(50, 350, 100), ElectionTimes.of(300, 600));
    assertEquals(new ElectionTimes(500, 3500, 1000), ElectionTimes.of(3000, 6000));
    assertEquals(new ElectionTimes(50, 350, 50), ElectionTimes.of(300, 301));
  }

  @Test
  void theSilenceCountsFromTheLastContact() {
    assertEquals(310, remainingMs(1, 0, 40, 0));
    assertEquals(340, remainingMs(1, 80, 90, 0));
    assertEquals(0, remainingMs(1, 80, 430, 0));
  }

  @Test
  void aStallOfTheFollowerIsNoSilence() {
    remainingMs(1, 0, 10, 0);

    assertEquals(290, remainingMs(1, 0, 5_060, 5_000));
    assertEquals(0, remainingMs(1, 0, 5_350, 0));
  }

  @Test
  void aStallBeforeTheLastContactExcusesNothingAfterIt() {
    remainingMs(1, 0, 10, 0);
    remainingMs(1, 5_060, 5_060, 5_000);

    assertEquals(0, remainingMs(1, 5_060, 5_410, 0));
  }

  @Test
  void aLeaderThatHasReturnedGetsTwiceAsLongForAWhile() {
    remainingMs(1, 0, 300, 0);

    assertEquals(600, remainingMs(1, 310, 310, 0));
    assertEquals(600, remainingMs(1, 30_000, 30_000, 0));
    assertEquals(350, remainingMs(1, 40_000, 40_000, 0));
  }

  @Test
  void aNewLeaderInheritsNoPatience() {
    remainingMs(1, 0, 300, 0);
    remainingMs(1, 310, 310, 0);
    remainingMs(1, 310, 910, 0);

    assertEquals(350, remainingMs(2, 920, 920, 0));
  }
}
