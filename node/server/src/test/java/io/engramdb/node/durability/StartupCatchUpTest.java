package io.engramdb.node.durability;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class StartupCatchUpTest {
  private static final long SECOND = 1_000_000_000;

  private final StartupCatchUp catchUp = new StartupCatchUp();

  @Test
  void waitsForTheLeadersCommitIndex() {
    assertFalse(catchUp.isDone(1, -1, 3, 0));
    assertFalse(catchUp.isDone(1, 1500, 3, 0));
    assertTrue(catchUp.isDone(1, 1500, 1500, 60 * SECOND));
  }

  @Test
  void alsoAppliesWhatWasCommittedDuringALongRound() {
    assertFalse(catchUp.isDone(1, 1000, 0, 0));
    assertFalse(catchUp.isDone(1, 1300, 1000, 30 * SECOND));
    assertFalse(catchUp.isDone(1, 1330, 1300, 33 * SECOND));
    assertTrue(catchUp.isDone(1, 1335, 1330, 33 * SECOND + SECOND / 2));
  }

  @Test
  void servesWhenItGainsNoGround() {
    assertFalse(catchUp.isDone(1, 1000, 0, 0));
    assertFalse(catchUp.isDone(1, 2100, 1000, 10 * SECOND));
    assertTrue(catchUp.isDone(1, 3300, 2100, 21 * SECOND));
  }

  @Test
  void aNewTermReplacesTheTargetOfADeposedLeader() {
    assertFalse(catchUp.isDone(1, 10, 5, 0));
    assertFalse(catchUp.isDone(2, 5000, 11, 0));
  }
}
