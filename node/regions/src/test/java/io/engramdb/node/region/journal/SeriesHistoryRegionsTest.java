package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.testing.Seeds;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The history of a time series is the same in all regions. */
@NullMarked
class SeriesHistoryRegionsTest {
  private static final String CREATE = "TS.CREATE k LABELS l v RETENTION 40 DUPLICATE_POLICY SUM";

  @Test
  void anotherRegionCanDeleteAWrongSample() {
    RegionPair pair = new RegionPair();
    pair.a.run(CREATE);
    pair.a.run("TS.MADD k 1 1 k 2 2");
    String before = pair.a.run("TS.RANGE k - +");
    pair.a.run("TS.ADD k 9000000 3");
    pair.converge();
    pair.b.run("TS.DEL k 3 +");
    pair.converge();
    assertEquals(before, pair.a.run("TS.RANGE k - +"));
  }

  @Test
  void concurrentWritesConverge() {
    RegionPair pair = new RegionPair();
    pair.a.run(CREATE);
    pair.converge();
    Random random = new Random(Seeds.or(1));
    for (int time = 50; time < 650; time++) {
      RegionShard region = random.nextBoolean() ? pair.a : pair.b;
      region.run(
          switch (random.nextInt(30)) {
            case 0 -> "TS.DEL k " + (time - random.nextInt(50)) + " " + time;
            case 1 -> "TS.ALTER k LABELS l w RETENTION " + random.nextInt(10, 60);
            case 2, 3 -> "TS.INCRBY k 1 TIMESTAMP " + time;
            case 4, 5, 6 -> "TS.MADD k " + (time - random.nextInt(50)) + " 1 k " + time + " 1";
            default -> "TS.ADD k " + time + " 1";
          });
      pair.advance(1);
      if (random.nextInt(25) == 0) {
        pair.converge();
      }
    }
    pair.converge();
  }

  @Test
  void aRegionOfRelease04GetsNoHistory() {
    RegionShard region = new RegionShard(RegionPair.START_MS, false);
    region.peerVersion = FeatureVersion.CLOCK_STEPS;
    RegionPair pair = new RegionPair(region, new RegionShard(RegionPair.START_MS, false));
    region.run(CREATE);
    region.run("TS.MADD k 1 1 k 9000000 2");
    assertEquals(3, RegionPair.ownOperations(pair.a).size(), "the creation and two samples");
  }
}
