package io.engramdb.node.checkpoint;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import org.junit.jupiter.api.Test;

/** When a log that is not archived is cut. */
class ArchiveHoldTest {
  private static final long LIMIT_BYTES = 1000;

  @Test
  void aLogThatIsLargeBecauseTheShardIsIsHeldAllTheSame() {
    ArchiveHold hold = new ArchiveHold(() -> LIMIT_BYTES, 1);
    hold.asked();
    assertFalse(hold.isFull(LIMIT_BYTES, 0, false));
    assertTrue(hold.isFull(LIMIT_BYTES + 1, 0, false));
    assertFalse(hold.isFull(8000, 8000, false));
    assertTrue(hold.isFull(8001, 8000, false));
  }

  /** An hour without the store at some megabytes a second must not cost a gap. */
  @Test
  void withoutALimitTheDiskDecides() {
    long limit = new Configuration(ConfigTable.standard()).number("archive-log-limit");
    ArchiveHold hold = new ArchiveHold(() -> limit, 1);
    hold.asked();
    long[] free = {100L << 30};
    hold.disk(() -> free[0]);
    assertFalse(hold.isFull(15L << 30, 0, false));
    assertTrue(hold.isFull(17L << 30, 0, false), "all of it is read at a start");
    free[0] = 3L << 30;
    assertFalse(hold.isFull(2L << 30, 0, false));
    assertTrue(hold.isFull(4L << 30, 0, false), "the log has more than is left");
  }

  @Test
  void beforeTheArchiveWasAskedForOnlyTheDiskDecides() {
    ArchiveHold hold = new ArchiveHold(() -> LIMIT_BYTES, 1);
    assertFalse(hold.isFull(LIMIT_BYTES + 1, 0, false));
    assertTrue(hold.isFull(1, 0, true));
    hold.asked();
    assertTrue(hold.isFull(LIMIT_BYTES + 1, 0, false), "it may not even answer");
  }
}
