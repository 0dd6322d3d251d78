package io.engramdb.node.checkpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class SnapshotSizeEstimateTest {
  private static final long GIB = 1L << 30;

  private final SnapshotSizeEstimate estimate = new SnapshotSizeEstimate();

  /** Otherwise a full disk would see garbage in its new snapshots, and replace them for ever. */
  @Test
  void unchangedDataHaveTheSizeOfTheirSnapshot() {
    estimate.measured(GIB, 3 * GIB);
    assertEquals(GIB, estimate.bytes(3 * GIB));
    assertEquals(0, estimate.bytes(0));
  }

  @Test
  void anEmptyShardSaysNothingAboutLaterData() {
    estimate.measured(400, 100);
    assertEquals(1, (double) estimate.bytes(GIB) / GIB, 0.01);
  }

  @Test
  void aCopyFromBeforeAFlushDoesNotHideTheGarbage() {
    estimate.copied(GIB, 1000);
    assertEquals(1000, estimate.bytes(1000));
  }

  @Test
  void aSnapshotThatRanOutOfSpaceIsNotExpectedToFitAgain() {
    estimate.measured(GIB, 4 * GIB);
    estimate.exceeded(2 * GIB, 4 * GIB);
    assertTrue(estimate.bytes(4 * GIB) > 2 * GIB);
  }
}
