package io.engramdb.node.region.journal;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Dseed=N} repeats one run. */
class RegionSimulationTest {

  @Test
  void regionsConvergeToOneServer() {
    Long seed = Long.getLong("seed");
    run(seed == null ? LongStream.range(0, 4) : LongStream.of(seed));
  }

  @Test
  @Tag("long")
  void theyDoSoWithManySeeds() {
    run(LongStream.range(4, 50));
  }

  private static void run(LongStream seeds) {
    seeds.forEach(
        seed -> {
          try {
            new RegionSimulation(seed).run();
          } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
          }
        });
  }
}
