package io.engramdb.node.region.journal;

import io.engramdb.testing.Seeds;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code -Dseed=N} repeats one run. */
class RegionSimulationTest {

  @Test
  void regionsConvergeToOneServer() {
    run(Seeds.orRange(0, 4), simulation -> {});
  }

  @Test
  void theyDoSoWithJournalsOnDiskAndFullHeaps() {
    run(Seeds.orRange(0, 4), RegionSimulationTest::squeeze);
  }

  private static void squeeze(RegionSimulation simulation) {
    simulation.withJournalsOnDisk().withFullHeaps().withTinyMemory();
  }

  @Test
  @Tag("long")
  void theyDoSoWithManySeeds() {
    run(LongStream.range(4, 50), simulation -> {});
    run(LongStream.range(4, 50), RegionSimulationTest::squeeze);
  }

  private static void run(LongStream seeds, Consumer<RegionSimulation> setUp) {
    seeds.forEach(
        seed -> {
          try {
            RegionSimulation simulation = new RegionSimulation(seed);
            setUp.accept(simulation);
            simulation.run();
          } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
          }
        });
  }
}
