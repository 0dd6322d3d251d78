package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.timeseries.SeriesWorkload;
import io.engramdb.testing.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Destinations equal the aggregation of all samples, whatever happens to their source. */
@NullMarked
class SeriesRulesTest {
  private static final List<String> AGGREGATORS =
      List.of(
          "avg sum min max range count first last std.p var.s twa countNaN countAll".split(" "));

  private SeriesShard series = new SeriesShard();

  @Test
  void rulesSurviveLateWritesDeletionsRetentionRestartsAndFailovers() throws IOException {
    run(Seeds.or(0));
  }

  @Test
  @Tag("long")
  void manySeeds() throws IOException {
    for (long seed = 1; seed <= Long.getLong("seeds", 40); seed++) {
      try {
        run(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  private void run(long seed) throws IOException {
    Random random = new Random(seed);
    series = new SeriesShard();
    SeriesWorkload workload = new SeriesWorkload(seed, request -> series.ask(request));
    workload.createSourceWithRetention();
    workload.createSourceWithRetention();
    for (int round = 0; round < 8; round++) {
      for (int step = 0; step < 50; step++) {
        workload.write();
        series.shard.commit();
      }
      workload.checkAll();
      series.checkReplicas();
      Keyspaces replica = series.shard.replayed(new ValueLimits(), random);
      series = SeriesShard.startedFrom(random.nextBoolean() ? replica : series.shard.keyspaces());
    }
    workload.checkAll();
  }

  /** The bucket from 0 to 19,999 is closed, and lacks the samples from 9,000 to 9,599. */
  private void createLargeBucket() {
    series.run("TS.CREATE k DUPLICATE_POLICY LAST");
    for (String name : AGGREGATORS) {
      series.run("TS.CREATE %s; TS.CREATERULE k %1$s AGGREGATION %1$s 20000".formatted(name));
    }
    series.add("k", LongStream.range(0, 9000), SeriesRulesTest::value);
    series.add("k", LongStream.range(9600, 20_010), SeriesRulesTest::value);
    series.shard.commit();
  }

  private static double value(long time) {
    return time % 701 == 0 ? Double.NaN : 1e6 + Math.sin((double) time);
  }

  private String recomputed(String aggregator) {
    return series.ask("TS.RANGE k - + AGGREGATION " + aggregator + " 20000 COUNT 1");
  }

  @Test
  void aLateBatchWritesEachBucketOnceWithTheRoundingOfAQuery() {
    createLargeBucket();
    series.add("k", LongStream.range(9000, 9600), SeriesRulesTest::value);
    List<String> keys = series.shard.commit().stream().map(each -> each.split(" ", 3)[1]).toList();
    assertEquals("k", keys.getFirst());
    assertEquals(keys.stream().distinct().toList(), keys);
    for (String name : AGGREGATORS) {
      assertEquals(recomputed(name), series.ask("TS.RANGE " + name + " - +"), name);
    }
    series.checkReplicas();
  }

  @Test
  void singleChangesOfALargeBucketDifferFromAQueryOnlyByRounding() {
    createLargeBucket();
    Random random = new Random(Seeds.or(1));
    for (int i = 1; i <= 200; i++) {
      long time = random.nextInt(20_000);
      series.run(
          i % 10 == 0
              ? "TS.DEL k " + time + " " + Math.min(19_999, time + random.nextInt(600))
              : "TS.ADD k " + time + " " + (1e6 + random.nextGaussian()));
      for (String name : i % 25 == 0 ? AGGREGATORS : List.<String>of()) {
        double wanted = lastNumber(recomputed(name));
        double actual = lastNumber(series.ask("TS.GET " + name));
        assertEquals(wanted, actual, 1e-12 * wanted, name);
      }
    }
    series.checkReplicas();
  }

  private static double lastNumber(String reply) {
    return Double.parseDouble(reply.substring(reply.lastIndexOf('+') + 1, reply.length() - 1));
  }

  @Test
  void aTimeWeightedAverageReachesAcrossALongRunOfNan() {
    series.run("TS.CREATE k DUPLICATE_POLICY LAST; TS.CREATE d");
    series.run("TS.CREATERULE k d AGGREGATION twa 9000");
    series.add("k", LongStream.range(0, 40_000), time -> time % 39_999 == 0 ? 1 : Double.NaN);
    for (long time : List.of(20_000L, 1L, 39_998L, 10_000L, 30_000L)) {
      series.run("TS.ADD k " + time + " " + time % 7);
      assertEquals(
          series.ask("TS.RANGE k - + AGGREGATION twa 9000"), series.ask("TS.RANGE d - + LATEST"));
    }
    series.checkReplicas();
  }

  @Test
  void aBatchThatAlsoWritesADestinationKeepsItsOrder() {
    series.run("TS.CREATE k; TS.CREATE d DUPLICATE_POLICY SUM");
    series.run("TS.CREATERULE k d AGGREGATION sum 10; TS.MADD k 1 1 k 10 0");
    assertEquals("*2|:2|:0|*2|:0|+103|", series.ask("TS.MADD k 2 2 d 0 100; TS.GET d"));
    series.checkReplicas();
  }

  @Test
  void aBatchMayCarryTheRetentionPastItsLateSamples() {
    series.run("TS.CREATE k RETENTION 20; TS.CREATE d; TS.CREATERULE k d AGGREGATION count 10");
    series.add("k", LongStream.range(0, 1000).filter(time -> time != 985), _ -> 1);
    series.add("k", LongStream.concat(LongStream.of(985), LongStream.range(1000, 2000)), _ -> 1);
    assertEquals("*1|*2|:980|+10|", series.ask("TS.RANGE d 980 980"));
    assertTrue(series.value("k").sizeBytes() < 2000, "the batch has trimmed its series");
    series.checkReplicas();
  }
}
