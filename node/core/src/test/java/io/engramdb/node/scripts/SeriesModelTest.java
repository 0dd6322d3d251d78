package io.engramdb.node.scripts;

import io.engramdb.node.timeseries.SeriesWorkload;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random writes and queries agree with the model, and replicas with their primary. */
@NullMarked
class SeriesModelTest {

  @Test
  void oneSeed() throws IOException {
    run(0, 1, 500);
  }

  @Test
  @Tag("long")
  void manySeeds() throws IOException {
    run(1, Long.getLong("seeds", 12), 1000);
  }

  private static void run(long firstSeed, long seeds, int steps) throws IOException {
    for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
      try {
        run(seed, steps);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  private static void run(long seed, int steps) throws IOException {
    SeriesShard series = new SeriesShard();
    SeriesWorkload workload = new SeriesWorkload(seed, series::ask);
    for (int i = 0; i < 4; i++) {
      workload.createSeries();
    }
    for (int step = 1; step <= steps; step++) {
      workload.step();
      series.shard.commit();
      if (step % 250 == 0) {
        workload.checkAll();
      }
    }
    series.checkReplicas();
  }
}
