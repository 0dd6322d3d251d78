package io.engramdb.node.orchestration.autoscale;

import static io.engramdb.node.orchestration.autoscale.SimulatedCluster.TICK_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.testing.Seeds;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The default policy over simulated days. */
class AutoscalingSimulationTest {
  private static final int HOUR = 3600;
  private static final int DAY = 24 * HOUR;

  static LongStream seeds() {
    return Seeds.orRange(1, 4);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachDayOfAWeekHasOneRiseAndOneFall(long seed) {
    Random random = new Random(seed);
    SimulatedCluster cluster = new SimulatedCluster(1, ScalingPolicy.of(1, 8));
    for (int day = 0; day < 7; day++) {
      double peak = (day < 5 ? 1.8 : 1.0) + 0.4 * random.nextDouble();
      String changes = runDay(cluster, peak, random);
      String context = "seed " + seed + ", day " + day + ": " + changes + " " + cluster.messages();
      assertTrue(changes.matches("\\+{1,4}-{1,5}"), context);
      assertEquals(1, cluster.shards(), context);
      assertEquals(changes.length(), cluster.events.size(), context);
      cluster.events.clear();
    }
  }

  /**
   * Adds noise, a burst of 30 seconds every hour or so, and about one failover to a daily wave.
   * Returns a plus for each addition and a minus for each removal.
   */
  private static String runDay(SimulatedCluster cluster, double peak, Random random) {
    StringBuilder changes = new StringBuilder();
    double drift = 0;
    int burstEnds = 0;
    int saturatedSeconds = 0;
    for (int second = 0; second < DAY; second += TICK_SECONDS) {
      double wave = Math.pow(Math.max(0, Math.sin(Math.PI * second / (18 * HOUR))), 2);
      drift = 0.99 * drift + 0.007 * random.nextGaussian();
      double usual = (0.1 + peak * wave) * (1 + drift);
      if (random.nextInt(HOUR / TICK_SECONDS) == 0) {
        burstEnds = second + 30;
      }
      if (random.nextInt(DAY / TICK_SECONDS) == 0) {
        cluster.term++;
      }
      cluster.load.even = usual;
      saturatedSeconds += cluster.highest(cluster.load) > 0.9 ? TICK_SECONDS : 0;
      cluster.load.even *= (second < burstEnds ? 1.5 : 1) * (1 + 0.1 * random.nextGaussian());
      cluster.data.even = 0.3 + 0.5 * wave;
      int before = cluster.shards();
      cluster.tick();
      if (cluster.shards() != before) {
        changes.append(cluster.shards() > before ? '+' : '-');
      }
    }
    assertEquals(0, saturatedSeconds, "shards are added before a thread is saturated");
    return changes.toString();
  }

  @Test
  void aLoadThatReturnsSoonAfterEachRemovalEndsTheRemovals() {
    SimulatedCluster cluster = new SimulatedCluster(1, ScalingPolicy.of(1, 8));
    for (int round = 0; round < 24; round++) {
      cluster.load.even = 0.9;
      cluster.run(HOUR / 2);
      cluster.load.even = 0.1;
      cluster.run(3 * HOUR / 2);
    }
    assertEquals(3, cluster.events.size(), cluster.messages()::toString);
    cluster.run(HOUR);
    assertEquals(1, cluster.shards());
  }
}
