package io.engramdb.node.orchestration;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.orchestration.PauseCoverage.Moment;
import io.engramdb.node.replication.ServerAddress;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PauseCoverageTest {
  private static final ServerAddress NODE = node(7000);
  private static final Moment START = new Moment(0, 1_000_000);

  private final PauseCoverage coverage = new PauseCoverage();

  private static ServerAddress node(int port) {
    return new ServerAddress("127.0.0.1", port, false, null, null, null, null);
  }

  @BeforeEach
  void begin() {
    assertTrue(hasGapAfterRenewal(NODE, "first", START));
  }

  private boolean hasGapAfterRenewal(ServerAddress node, String runId, Moment moment) {
    coverage.renewed(node, runId, moment, moment.plus(30_000));
    return coverage.takeGap();
  }

  @Test
  void timelyRenewalsLeaveNoGap() {
    assertFalse(hasGapAfterRenewal(NODE, "first", START.plus(29_000)));
    assertFalse(hasGapAfterRenewal(NODE, "first", START.plus(58_000)));
  }

  @Test
  void aLateRenewalIsOneGap() {
    assertTrue(hasGapAfterRenewal(NODE, "first", START.plus(30_000)));
    assertFalse(hasGapAfterRenewal(NODE, "first", START.plus(35_000)));
  }

  @Test
  void aSuspendedMachineShowsInEitherClock() {
    assertTrue(hasGapAfterRenewal(NODE, "first", new Moment(5_000, 1_070_000)));
    assertTrue(hasGapAfterRenewal(NODE, "first", new Moment(75_000, 1_075_000)));
  }

  @Test
  void aNodeThatHasStartedWasNotPaused() {
    assertTrue(hasGapAfterRenewal(NODE, "second", START.plus(5_000)));
    assertTrue(hasGapAfterRenewal(node(7001), "other", START.plus(5_000)));
  }

  @Test
  void aShortRenewalDoesNotShortenALongPause() {
    coverage.renewed(NODE, "first", START.plus(1_000), START.plus(1_000_000));
    assertFalse(hasGapAfterRenewal(NODE, "first", START.plus(5_000)));
    assertFalse(hasGapAfterRenewal(NODE, "first", START.plus(900_000)));
    coverage.clear();
    assertTrue(hasGapAfterRenewal(NODE, "first", START.plus(901_000)));
  }
}
