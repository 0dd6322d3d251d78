package io.engramdb.node.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.timeseries.SeriesDefaults;
import io.engramdb.node.timeseries.SeriesParameters;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Time series among other commands: the label index, keys that rules change, and memory. */
@NullMarked
class SeriesKeysTest {
  private static final int SAMPLES = 30_000;

  private final SeriesShard series = new SeriesShard();
  private final Random random = new Random(1);

  private void checkIndex(String requests, String keys) {
    series.run(requests);
    String reply = series.ask("TS.QUERYINDEX l=v");
    assertEquals(keys, reply.replaceAll("[*$]\\d+\\|", "").replace("|", ""), requests);
  }

  @Test
  void theIndexFollowsEveryChangeOfAKey() {
    checkIndex("TS.CREATE a LABELS l v; TS.ADD b 1 1 LABELS l v; TS.CREATE c LABELS l w", "ab");
    checkIndex("TS.ALTER a LABELS m v; TS.ALTER c LABELS l v", "bc");
    checkIndex("RENAME b d; COPY c e; COPY a c REPLACE", "de");
    checkIndex("COPY d f; COPY d g; SET d x; DEL e; MOVE f 1", "g");
    checkIndex("SWAPDB 0 1", "f");
    checkIndex("FLUSHDB; SWAPDB 0 1; PEXPIRE g 10; TS.CREATE h LABELS l v", "gh");
    series.shard.commit();
    series.shard.advance(20);
    checkIndex("EXISTS h", "h");
    series.checkReplicas();
    checkIndex("DEL a c d h", "");
    assertEquals(0, series.shard.keyspaces().dataSizeBytes());
  }

  @Test
  void evictionLeavesTheIndexAndTheRulesValid() {
    series.shard.limitMemory(40_000, EvictionPolicy.ALLKEYS_RANDOM);
    for (int i = 0; i < 2000; i++) {
      int key = random.nextInt(150);
      series.ask("TS.ADD " + key + " " + i + " 1 LABELS l v");
      series.ask("TS.CREATERULE " + key + " " + random.nextInt(150) + " AGGREGATION sum 10");
    }
    String keys = series.ask("DBSIZE").substring(1);
    assertTrue(keys.length() <= "99|".length(), keys);
    assertTrue(series.ask("TS.QUERYINDEX l=v").startsWith("*" + keys));
    series.checkReplicas();
  }

  @Test
  void aWatchedDestinationChangesWithItsSource() {
    series.run("TS.CREATE a; TS.CREATE b; TS.CREATERULE a b AGGREGATION sum 10");
    assertEquals("+OK|:1|+OK|*-1|", series.ask("WATCH b; TS.ADD a 1 1; MULTI; EXEC"));
    assertEquals("+OK|:10|+OK|*-1|", series.ask("WATCH b; TS.ADD a 10 1; MULTI; EXEC"));
    assertEquals("+OK|:1|+OK|*-1|", series.ask("WATCH b; DEL a; MULTI; EXEC"));
    series.run("TS.CREATE a");
    assertEquals("+OK|:1|+OK|*0|", series.ask("WATCH b; TS.ADD a 1 1; MULTI; EXEC"));
  }

  @Test
  void thePolicyGivesImplicitlyCreatedSeriesTheirRules() {
    SeriesParameters.of(series.shard.limits()).series =
        new SeriesDefaults(0, true, 4096, "last", 0, 0, "max:10m:1h;avg:1M:2d:5m");
    series.run("TS.CREATE plain; TS.ADD a 1 3 LABELS l v; TS.ADD a 1 4; TS.ADD a 10 1");
    assertEquals(
        "*2|$13|a_AVG_60000_5|$8|a_MAX_10|*2|:0|+4|:4|",
        series.ask("TS.QUERYINDEX l=v aggregation!=; TS.GET a_MAX_10; DBSIZE"));
    series.checkReplicas();
  }

  private void checkBytesPerSample(double limit, LongSupplier step, Supplier<Number> value) {
    series.run("TS.CREATE a");
    long time = 1_700_000_000_000L;
    for (int batch = 0; batch < SAMPLES / 1000; batch++) {
      StringBuilder request = new StringBuilder("TS.MADD");
      for (int i = 0; i < 1000; i++) {
        time += step.getAsLong();
        request.append(" a ").append(time).append(' ').append(value.get());
      }
      series.run(request.toString());
    }
    double bytes = (double) series.shard.keyspaces().dataSizeBytes() / SAMPLES;
    assertTrue(bytes <= limit, bytes + " bytes per sample");
  }

  @Test
  void aCounterTakesOneBytePerSample() {
    long[] count = {0};
    checkBytesPerSample(1.0, () -> 15_000, () -> count[0] += random.nextInt(21));
  }

  @Test
  void aGaugeWithJitterTakesLittleMore() {
    long[] tenths = {200};
    checkBytesPerSample(
        1.6,
        () -> 1000 + random.nextInt(-10, 11),
        () -> (tenths[0] += random.nextInt(-5, 6)) / 10.0);
  }

  @Test
  void randomDoublesTakeNineBytes() {
    checkBytesPerSample(9.0, () -> random.nextInt(1, 2000), () -> random.nextDouble(1000));
  }

  @Test
  void aSmallSeriesTakes800BytesWithItsKeyAndIndex() {
    int count = 200;
    for (int i = 0; i < count; i++) {
      series.run("TS.CREATE sensor:" + i + " LABELS id " + i + " kind temperature zone z" + i % 10);
      for (int sample = 0; sample < 10; sample++) {
        series.run("TS.ADD sensor:" + i + " " + sample + " 20.5");
      }
    }
    long bytes = series.shard.keyspaces().dataSizeBytes() / count;
    assertTrue(bytes <= 800, bytes + " bytes per series");
  }
}
