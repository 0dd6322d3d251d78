package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClockJumpTest {
  private static final long DAY_MS = Duration.ofDays(1).toMillis();

  @Test
  void aPromotionUnderAWrongClockDoesNotHoldBackTheRegionsWrites() {
    RegionPair pair = new RegionPair();
    pair.a.failOver(RegionPair.START_MS, DAY_MS);
    pair.a.run("INCR k");
    pair.a.scheduler.setWallOffset(0);
    pair.a.run("INCR k");
    pair.converge();
    assertEquals("2", pair.b.run("GET k"));
  }

  @Test
  void aShardWithoutRegionsTakesTheWallTimeAtItsPromotion() {
    RegionShard shard = new RegionShard(RegionPair.START_MS, false);
    shard.failOver(RegionPair.START_MS, DAY_MS);
    assertEquals(RegionPair.START_MS + DAY_MS, shard.primary.nowMs());
  }
}
