package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.command.Args;
import io.engramdb.node.engine.value.ModuleTypes;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.ExportWriter;
import io.engramdb.node.rdb.ModuleDivision;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.RdbKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What retention removes, what rules remember of it, and how that is stored. */
@NullMarked
class SeriesHistoryTest {
  private static final long FUTURE = 9_000_000_000_000L;
  private static final String SUM = "TS.CREATE d; TS.CREATERULE k d AGGREGATION sum 100000";

  private SeriesShard series = new SeriesShard();

  private void addOnes(long from, long to) {
    series.add("k", LongStream.range(from, to), _ -> 1);
  }

  @Test
  void aRuleDoesNotSuspendTheRetention() {
    series.run("TS.CREATE plain RETENTION 600; TS.CREATE k RETENTION 600; " + SUM);
    for (String key : List.of("plain", "k")) {
      series.add(key, LongStream.range(0, 40_000), time -> (double) (time * 7919 % 10_007));
    }
    long plain = series.value("plain").sizeBytes();
    assertTrue(plain < 4000 && series.value("k").sizeBytes() < 2 * plain, plain + " bytes");
    long sum = LongStream.range(0, 40_000).map(time -> time * 7919 % 10_007).sum();
    assertEquals(
        ":39900|*2|:0|+" + (sum + 5) + "|",
        series.ask("TS.ADD k 39900 5 ON_DUPLICATE SUM; TS.GET d LATEST"));
    series.checkReplicas();
  }

  @Test
  void renamingEitherKeyKeepsWhatARuleHasFolded() {
    series.run("TS.CREATE k RETENTION 10; " + SUM);
    addOnes(0, 700);
    series.run("RENAME d e; RENAME k l; TS.ADD l 699 2 ON_DUPLICATE LAST");
    assertEquals("*2|:0|+701|", series.ask("TS.GET e LATEST"));
    series.checkReplicas();
  }

  @Test
  void foldedSamplesThatAreSentAgainDoNotCountTwice() {
    series.run("TS.CREATE k RETENTION 10 DUPLICATE_POLICY LAST; " + SUM);
    addOnes(0, 700);
    series.run("TS.ALTER k RETENTION 0");
    addOnes(0, 700);
    assertEquals("*2|:0|+700|", series.ask("TS.GET d LATEST"));
    series.checkReplicas();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 128})
  void wrongTimestampsEraseNoHistory(int count) {
    series.run("TS.CREATE k RETENTION 5000");
    addOnes(0, 3000);
    String before = series.ask("TS.RANGE k - +");
    addOnes(FUTURE, FUTURE + count);
    assertEquals("*0|", series.ask("TS.RANGE k 0 3000"));
    series = SeriesShard.startedFrom(series.shard.keyspaces());
    assertEquals(":" + count + "|" + before, series.ask("TS.DEL k 3000 +; TS.RANGE k - +"));
    series.checkReplicas();
  }

  @Test
  void wrongTimestampsEraseNoHistoryOfADestination() {
    series.run("TS.CREATE k RETENTION 500; TS.CREATE d RETENTION 5000");
    series.run("TS.CREATERULE k d AGGREGATION twa 10");
    addOnes(0, 3005);
    String reads = "TS.RANGE k - +; TS.RANGE d - +; TS.GET d LATEST";
    String before = series.ask(reads);
    series.run("TS.INCRBY k 7 TIMESTAMP " + FUTURE + "; TS.ADD k " + (FUTURE + 100) + " 7");
    assertEquals(":2|" + before, series.ask("TS.DEL k " + FUTURE + " +; " + reads));
    series.checkReplicas();
  }

  @Test
  void furtherSamplesConfirmAJump() {
    series.run("TS.CREATE k RETENTION 5000");
    addOnes(0, 3000);
    addOnes(FUTURE, FUTURE + 129);
    assertEquals(":129|*0|", series.ask("TS.DEL k 3000 +; TS.RANGE k - +"));
  }

  @Test
  void deletedSamplesDoNotReturnEvenIfTheyWereHidden() {
    series.run("TS.CREATE k RETENTION 5; TS.MADD k 1 1 k 2 1 k 50 1 k 100 1");
    assertEquals(":0|:1|*1|*2|:50|+1|", series.ask("TS.DEL k 0 2; TS.DEL k 100 +; TS.RANGE k - +"));
    assertEquals(":100|:1|*0|", series.ask("TS.ADD k 100 1; TS.DEL k - +; TS.RANGE k - +"));
    series.checkReplicas();
  }

  @Test
  void beforeVersion4NothingIsLoggedOrStoredThatRelease04Lacks() {
    series = new SeriesShard(FeatureVersion.CLOCK_STEPS);
    series.run("TS.CREATE k RETENTION 10; " + SUM);
    addOnes(0, 700);
    assertTrue(series.ask("TS._LOAD k HISTORY").contains("needs feature version 4"));
    assertFalse(series.shard.commit().toString().contains("HISTORY"));
    assertEquals(8, series.value("k").moduleType().encodingVersion());

    series.shard.keyspaces().features().set(FeatureVersion.LATEST);
    series.run("TS.MADD k 700 1");
    assertEquals(List.of("TS._LOAD k HISTORY", "TS.MADD k 700 1"), series.shard.commit());
    series.checkReplicas();
  }

  /**
   * Each file has a source with a retention of 50 and the samples t → t from 0 to 599, but not 590,
   * and the destinations of its rules, whose buckets take 1,000 ms.
   */
  @ParameterizedTest
  @ValueSource(strings = {"release-0.4.txt", "version-4.txt"})
  void storedSeriesGiveTheSameResults(String file) throws IOException {
    try (InputStream in = getClass().getResourceAsStream("/timeseries/" + file)) {
      String text = new String(Objects.requireNonNull(in).readAllBytes(), ISO_8859_1);
      for (String line : text.lines().toList()) {
        String[] words = line.split(" ", 2);
        series.restore(words[0].getBytes(ISO_8859_1), Base64.getDecoder().decode(words[1]));
      }
    }
    assertEquals("*2|:0|+179110|", series.ask("TS.GET sum LATEST"));
    series.run("TS.ADD k 590 590");
    series.add("k", LongStream.range(600, 1001).filter(time -> time != 995), time -> (double) time);
    assertEquals(
        ":995|*2|:0|+499500|*2|:0|+0|*2|:0|+500|*2|:0|+83333.25|",
        series.ask("TS.ADD k 995 995; TS.GET sum; TS.GET min; TS.GET twa; TS.GET var.p"));
    series.checkReplicas();
  }

  @Test
  void partsKeepAHistoryWithoutRules() throws IOException {
    series.run("TS.CREATE k RETENTION 10; TS.MADD k 1 1 k " + FUTURE + " 2");
    SeriesShard target = new SeriesShard();
    new ModuleDivision(
            Features.installed().valueTypes(),
            words -> assertEquals("+OK\r\n", target.shard.run(Args.of(words))))
        .divide(new byte[] {'k'}, series.value("k"));
    assertEquals(":1|*2|:1|+1|", target.ask("TS.DEL k 2 +; TS.GET k"));
    target.checkReplicas();
  }

  @Test
  void otherServersGetTheModulesEncoding() throws Exception {
    series.run("TS.CREATE k RETENTION 10; " + SUM);
    addOnes(0, 700);
    byte[] own = ValueDump.encode(series.value("k"));
    assertTrue(ValueDump.isExtended(own, 0));
    assertEquals(8, PayloadFuzz.itemsOf(series.shard.dump("k")).encodingVersion());

    ModuleTypes types = Features.installed().valueTypes();
    byte[] exported = ValueDump.encode(ValueDump.decode(own, new ValueLimits(), types).exported());
    assertFalse(ValueDump.isExtended(exported, 0));
    SeriesShard other = new SeriesShard(FeatureVersion.CLOCK_STEPS);
    other.restore(new byte[] {'k'}, exported);
    other.restore(new byte[] {'d'}, ValueDump.encode(series.value("d")));
    String reads = "TS.RANGE k - +; TS.GET d LATEST";
    assertEquals(series.ask(reads), other.ask(reads));

    ModuleData data = PayloadFuzz.itemsOf(new String(own, ISO_8859_1));
    List<ModuleData.Item> ofModule = data.items().subList(2, data.items().size());
    assertArrayEquals(exportOf(new ModuleData(data.module(), 8, ofModule)), exportOf(data));
  }

  private static byte[] exportOf(ModuleData data) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    ExportWriter export = ExportWriter.ofFile(file, 11, Features.installed().valueTypes());
    export.header(export.version());
    export.module(new RdbKey(0, new byte[] {'k'}, RdbKey.NO_EXPIRY), data);
    export.end();
    return file.toByteArray();
  }
}
