package io.engramdb.node.scripts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.command.Args;
import io.engramdb.node.engine.value.ModuleValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueCodec;
import io.engramdb.node.feature.Features;
import io.engramdb.node.rdb.DatasetDigest;
import io.engramdb.node.rdb.ModuleDivision;
import io.engramdb.node.rdb.SeedFilter;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.timeseries.SeriesParts;
import io.engramdb.snapshot.rdb.DumpPayload;
import io.engramdb.snapshot.rdb.ModuleData;
import io.engramdb.snapshot.rdb.ModuleData.Blob;
import io.engramdb.snapshot.rdb.ModuleData.Float64;
import io.engramdb.snapshot.rdb.ModuleData.Int64;
import io.engramdb.snapshot.rdb.ModuleData.Item;
import io.engramdb.snapshot.rdb.RdbDigest;
import io.engramdb.snapshot.rdb.RdbKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The stored form of time series: in payloads, on flash, and in parts. */
@NullMarked
class SeriesFormatTest {
  /** RedisTimeSeries 1.12 wrote this: one chunk with 26 samples of all magnitudes. */
  private static final String PAYLOAD =
      """
      B4FNIMH5Ng8QCAUEe2p9YQIAAlAAAgICgQAAAZ/DaF3iBFzO5NeVeXgWAhoCAQIAAgAEAAAAAAAAAAACAgUCaWQFB3Uy
      ZjkxZjAFBHVuaXQFA8KwQwIAAgECUAACGgJIwwIAAoEAAAGUHyl8ZAKBAAABn8NoXeICgQAAAAJUC+QAAoEWeHmV1+TO
      XAIBAgEFw0FSUAAfD2W00Ks7a/Q77ff/uMCv+WFD5ifNyK3kGwjpizmeusEfix9EzY+/P47BAIDBP0TNZnXPHWn9peX5
      /5ehtzx53EoP8P9dGgYARDXXjvpGs///hUAZHwcNVV3vd5jqJh9C43JzN3Jjhz6trw7EPhkANPCfalY6H5aQgekrHd1t
      kkEqarH8//34ApUAAABAdeIl9IAdNz/hAwf9av8gAA7AH2rIkPPxKKX/fOALVAIgIgX4CT/oV/sgGh+LUeppOmPj/zzS
      T0AjXyM3LTXrxwUuLk3MDSoomX7gPB/46eOfZF12EcCVDv6DEokNAFTI1NtbXg4rYlPfctZXyB+opwgKWQfy//778QUq
      AQAAgJncqc6D2bFThz4A+PPH0AKAZwUgbuD/AOD/AOD/AOD/AOD/AOD/AOD/AOD/AOD/AOD/AOD/AOD/AOD/AOD/AOBp
      AAEAAAAOAD0oCIHVNhh7
      """;

  private static final String RULE = "TS.CREATE d; TS.CREATERULE k d AGGREGATION ";

  private final SeriesShard series = new SeriesShard();

  private String restore(String key, byte[] payload) {
    return series.shard.run(
        TestShard.args(List.of("RESTORE", key, "0", new String(payload, ISO_8859_1))));
  }

  @Test
  void aChunkIsSavedWithTheModulesBits() throws IOException {
    byte[] payload = Base64.getMimeDecoder().decode(PAYLOAD);
    assertEquals("+OK\r\n", restore("k", payload));
    ModuleData theirs = PayloadFuzz.itemsOf(new String(payload, ISO_8859_1));
    ModuleData ours = PayloadFuzz.itemsOf(series.shard.dump("k"));
    assertEquals(theirs.encodingVersion(), ours.encodingVersion());
    assertEquals(numbersOf(theirs), numbersOf(ours));
    byte[] bits = ((Blob) theirs.items().getLast()).bytes();
    assertArrayEquals(bits, Arrays.copyOf(((Blob) ours.items().getLast()).bytes(), bits.length));
  }

  /** All but the chunk's capacity, which the module chooses larger than necessary. */
  private static List<Item> numbersOf(ModuleData data) {
    List<Item> items = new ArrayList<>(data.items());
    items.remove(items.size() - 11);
    items.removeIf(Blob.class::isInstance);
    return items;
  }

  /** A series with the sample 1 → 5, and open rules for its sum and its minimum. */
  private static byte[] inEncoding(int version) throws IOException {
    List<Object> items = new ArrayList<>(List.of("k", 0, 48, 1, 1, 5.0, 1, 0, 0));
    items.addAll(version >= 8 ? List.of(0, 0.0) : List.of());
    items.addAll(List.of(1, "l", "v", 2));
    for (boolean isSum : List.of(true, false)) {
      items.addAll(List.of(isSum ? "sum" : "min", 10));
      items.addAll(version >= 6 ? List.of(0) : List.of());
      items.addAll(List.of(isSum ? 3 : 1, 0));
      items.addAll(version >= 9 ? List.of(1) : List.of());
      items.addAll(isSum ? List.of(5.0) : List.of(5.0, 5.0));
      items.addAll(isSum && version < 7 ? List.of(0) : List.of());
      items.addAll(!isSum && version < 6 ? List.of("0") : List.of());
    }
    ByteBuffer chunk =
        ByteBuffer.allocate(48).order(ByteOrder.LITTLE_ENDIAN).putLong(1).putDouble(5);
    items.addAll(List.of(1, 1, 1, 48, new String(chunk.array(), ISO_8859_1)));
    ModuleData data =
        new ModuleData("TSDB-TYPE", version, items.stream().map(SeriesFormatTest::item).toList());
    return DumpPayload.encode(11, false, to -> to.module(new RdbKey(), data));
  }

  private static Item item(Object value) {
    return switch (value) {
      case Integer number -> new Int64(number);
      case Double real -> new Float64(real);
      default -> new Blob(value.toString().getBytes(ISO_8859_1));
    };
  }

  @Test
  void everyEncodingKeepsItsOpenBuckets() throws IOException {
    for (int version = 5; version <= 9; version++) {
      assertEquals("+OK\r\n", restore("k", inEncoding(version)));
      series.run(
          "TS.CREATE sum; TS._LOAD sum LINKS 1 k 0; TS.CREATE min; TS._LOAD min LINKS 1 k 0");
      assertEquals(
          "*2|:2|:10|*2|:0|+12|*2|:0|+5|*1|$1|k|+OK|",
          series.ask("TS.MADD k 2 7 k 10 0; TS.GET sum; TS.GET min; TS.QUERYINDEX l=v; FLUSHALL"));
    }
    assertTrue(restore("k", inEncoding(4)).contains("encodings 5 to 9"));
  }

  private static void fill(SeriesShard shard, String key, List<Integer> times) {
    times.forEach(time -> shard.run("TS.ADD " + key + " " + time + " " + time % 97 / 10.0));
  }

  @Test
  void theOrderOfArrivalChangesNoDigest() {
    List<Integer> times = new ArrayList<>(IntStream.range(0, 3000).boxed().toList());
    fill(series, "k", times);
    SeriesShard other = new SeriesShard();
    Collections.shuffle(times, new Random(1));
    fill(other, "k", times);
    assertFalse(series.ask("TS.INFO k").equals(other.ask("TS.INFO k")), "the blocks differ");
    assertEquals(
        DatasetDigest.of(series.value("k"), false), DatasetDigest.of(other.value("k"), false));
  }

  @Test
  void flashAndPartsKeepSamplesAndRules() throws IOException {
    series.run("TS.CREATE k RETENTION 20000 LABELS l v; " + RULE + "twa 700 3");
    fill(series, "k", IntStream.range(0, 25_000).boxed().toList());
    series.run("TS.ADD k 25000 nan");
    SeriesShard target = new SeriesShard();
    SeriesShard redis = new SeriesShard();
    ModuleDivision division =
        new ModuleDivision(
            Features.installed().valueTypes(),
            words -> {
              assertEquals("+OK\r\n", target.shard.run(Args.of(words)));
              if (Args.of(words).is(0, "TS._LOAD")) {
                SeriesParts.inRedisDialect(words).forEach(each -> redis.shard.run(Args.of(each)));
              } else {
                redis.shard.run(Args.of(words));
              }
            });
    for (String key : List.of("k", "d")) {
      ModuleValue value = series.value(key);
      Value read = ValueCodec.decode(ValueCodec.encode(value), value.moduleType());
      assertArrayEquals(ValueDump.encode(value), ValueDump.encode(read));
      division.divide(key.getBytes(ISO_8859_1), value);
    }
    assertEquals(series.data(), target.data());
    String reads = "TS.RANGE k - +; TS.RANGE d - + LATEST; TS.QUERYINDEX l=v";
    assertEquals(series.ask(reads), redis.ask(reads));
  }

  @Test
  void aSeedNamesTheLinksThatItsShardsCut() throws IOException {
    SeedFilter filter = new SeedFilter(List.of(new RdbDigest(), new RdbDigest()), 1, 0);
    filter.convertModules(Features.installed().valueTypes());
    ModuleData source = PayloadFuzz.itemsOf(new String(inEncoding(9), ISO_8859_1));
    filter.module(new RdbKey(0, new byte[] {'k'}, RdbKey.NO_EXPIRY), source);
    assertEquals(List.of(), filter.warnings());
    filter.route(key -> key.name()[0] == 'm' ? 1 : 0);
    filter.module(new RdbKey(0, new byte[] {'l'}, RdbKey.NO_EXPIRY), source);
    assertTrue(filter.warnings().getFirst().contains("l and min"), filter.warnings()::toString);
  }

  @Test
  void damagedPayloadsAreRefusedOrUsable() throws IOException {
    String samples = "TS.MADD k 1 1.5 k 20 -7 k 21 nan k 4000 1e300 k 4001 1e300 k 99999999999 0.1";
    series.run("TS.CREATE k RETENTION 9; " + RULE + "twa 1000");
    fill(series, "k", IntStream.range(0, 140).boxed().toList());
    String withFold = new String(ValueDump.encode(series.value("k")), ISO_8859_1);
    new PayloadFuzz()
        .from(PayloadFuzz.itemsOf(withFold))
        .from("TS.CREATE k RETENTION 99999999990 LABELS l v", samples)
        .from("TS.CREATE k UNCOMPRESSED DUPLICATE_POLICY SUM IGNORE 1 1", samples)
        .from(PayloadFuzz.itemsOf(new String(inEncoding(9), ISO_8859_1)))
        .check(
            "TS.INFO k DEBUG",
            "TS.REVRANGE k - + AGGREGATION twa,std.s,last 7 EMPTY COUNT 5",
            "TS.ADD k 19 2",
            "TS.INCRBY k 1 TIMESTAMP 999999999999",
            "TS.DEL k 20 4000");
  }
}
