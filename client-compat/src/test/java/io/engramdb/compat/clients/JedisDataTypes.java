package io.engramdb.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.args.ArrayAggregate;
import redis.clients.jedis.args.ArrayBitwise;
import redis.clients.jedis.bloom.CFReserveParams;
import redis.clients.jedis.bloom.TDigestMergeParams;
import redis.clients.jedis.params.ArgrepParams;
import redis.clients.jedis.params.VAddParams;
import redis.clients.jedis.params.VSimParams;
import redis.clients.jedis.resps.VSimScoreAttribs;
import redis.clients.jedis.timeseries.AggregationType;
import redis.clients.jedis.timeseries.DuplicatePolicy;
import redis.clients.jedis.timeseries.TSAddParams;
import redis.clients.jedis.timeseries.TSAlterParams;
import redis.clients.jedis.timeseries.TSCreateParams;
import redis.clients.jedis.timeseries.TSElement;
import redis.clients.jedis.timeseries.TSGetParams;
import redis.clients.jedis.timeseries.TSInfo;
import redis.clients.jedis.timeseries.TSMGetParams;
import redis.clients.jedis.timeseries.TSMRangeParams;
import redis.clients.jedis.timeseries.TSRangeParams;
import redis.clients.jedis.util.KeyValue;

/** Uses time series, the sketches, vector sets and arrays through Jedis, on an empty database. */
@NullMarked
record JedisDataTypes(UnifiedJedis jedis) {
  private static final List<String> SENSORS =
      IntStream.range(0, 12).mapToObj("sensor:%02d"::formatted).toList();

  void check() {
    oneSeries();
    labelQueries();
    cuckooFilter();
    countMinSketch();
    topK();
    digest();
    vectorSet();
    array();
  }

  private static TSElement sample(long time, double value) {
    return new TSElement(time, value);
  }

  @SuppressWarnings("unchecked") // Jedis takes an array of a generic type.
  private List<Long> addToEach(List<String> keys, TSElement sample) {
    return jedis.tsMAdd(keys.stream().map(key -> Map.entry(key, sample)).toArray(Map.Entry[]::new));
  }

  private void oneSeries() {
    String raw = "{t}raw";
    String sums = "{t}sums";
    jedis.tsCreate(raw, new TSCreateParams().retention(1000).chunkSize(128).label("unit", "C"));
    jedis.tsCreate(sums, new TSCreateParams().uncompressed());
    jedis.tsCreateRule(raw, sums, AggregationType.SUM, 10);
    assertNull(jedis.tsGet(raw));
    List<TSElement> rows = List.of(sample(1, 1.5), sample(2, 0.05), sample(11, 4));
    rows.forEach(row -> jedis.tsAdd(raw, row.getTimestamp(), row.getValue()));
    assertEquals(rows, jedis.tsRange(raw, 0, 20));
    assertEquals(2, jedis.tsAdd(raw, 2, 2.5, new TSAddParams().onDuplicate(DuplicatePolicy.MAX)));
    assertEquals(12, jedis.tsIncrBy(raw, 3, 12));
    assertEquals(13, jedis.tsDecrBy(raw, 1, 13));
    assertEquals(
        List.of(sample(10, 5.5), sample(0, 2)),
        jedis.tsRevRange(raw, new TSRangeParams(0, 12).aggregation(AggregationType.AVG, 10)));
    AggregationType[] extremes = {AggregationType.MIN, AggregationType.MAX};
    assertEquals(
        List.of(1.5, 7.0),
        jedis.tsRange(raw, new TSRangeParams().aggregation(extremes, 100)).getFirst().getValues());
    assertEquals(sample(10, 17), jedis.tsGet(sums, new TSGetParams().latest()));
    jedis.tsAlter(raw, new TSAlterParams().duplicatePolicy(DuplicatePolicy.LAST));
    TSInfo info = jedis.tsInfoDebug(raw);
    assertEquals(128, info.getIntegerProperty("chunkSize"));
    assertEquals(DuplicatePolicy.LAST, info.getProperty("duplicatePolicy"));
    assertEquals(Map.of("unit", "C"), info.getLabels());
    assertEquals(AggregationType.SUM, info.getRule(sums).getAggregator());
    assertEquals(5L, info.getChunks().getFirst().get("samples"));
    jedis.tsDeleteRule(raw, sums);
    assertEquals(2, jedis.tsDel(raw, 0, 10));
  }

  private static Map<String, String> labels(int sensor) {
    return Map.of("kind", "sensor", "side", sensor % 2 == 0 ? "a" : "b");
  }

  private void labelQueries() {
    for (int n = 0; n < SENSORS.size(); n++) {
      jedis.tsAdd(SENSORS.get(n), 1, n, new TSAddParams().labels(labels(n)));
    }
    // Only the endpoint takes keys of several slots.
    List<List<String>> batches =
        jedis instanceof RedisClusterClient
            ? SENSORS.stream().map(List::of).toList()
            : List.of(SENSORS);
    for (List<String> batch : batches) {
      assertEquals(batch.stream().map(_ -> 2L).toList(), addToEach(batch, sample(2, 0.5)));
    }
    String all = "kind=sensor";
    assertEquals(SENSORS, jedis.tsQueryIndex(all));
    var last = jedis.tsMGet(new TSMGetParams().withLabels(), all);
    var ranges = jedis.tsMRange(0, 9, all);
    assertEquals(Set.copyOf(SENSORS), last.keySet());
    assertEquals(Set.copyOf(SENSORS), ranges.keySet());
    for (int n = 0; n < SENSORS.size(); n++) {
      assertEquals(labels(n), last.get(SENSORS.get(n)).getLabels());
      assertEquals(sample(2, 0.5), last.get(SENSORS.get(n)).getElement());
      assertEquals(List.of(sample(1, n), sample(2, 0.5)), ranges.get(SENSORS.get(n)).getElements());
    }
    var groups = jedis.tsMRevRange(new TSMRangeParams().filter(all).groupBy("side", "sum"));
    assertEquals(Set.of("side=a", "side=b"), groups.keySet());
    assertEquals(List.of(sample(2, 3), sample(1, 30)), groups.get("side=a").getElements());
    assertEquals(List.of(sample(2, 3), sample(1, 36)), groups.get("side=b").getElements());
  }

  private void cuckooFilter() {
    jedis.cfReserve("seen", 1000, new CFReserveParams().bucketSize(4).expansion(2));
    assertTrue(jedis.cfAdd("seen", "a"));
    assertFalse(jedis.cfAddNx("seen", "a"));
    assertEquals(List.of(true, true), jedis.cfInsert("seen", "a", "b"));
    assertEquals(List.of(false, true), jedis.cfInsertNx("seen", "b", "c"));
    assertTrue(jedis.cfDel("seen", "b"));
    assertEquals(3L, jedis.cfInfo("seen").get("Number of items inserted"));
    var chunk = jedis.cfScanDump("seen", 0);
    for (; chunk.getKey() != 0; chunk = jedis.cfScanDump("seen", chunk.getKey())) {
      jedis.cfLoadChunk("copy", chunk.getKey(), chunk.getValue());
    }
    assertEquals(2, jedis.cfCount("copy", "a"));
    assertEquals(List.of(false, true), jedis.cfMExists("copy", "b", "c"));
  }

  private void countMinSketch() {
    jedis.cmsInitByDim("{c}day", 200, 7);
    jedis.cmsInitByProb("{c}week", 0.01, 0.01);
    assertEquals(5, jedis.cmsIncrBy("{c}day", "a", 5));
    jedis.cmsMerge("{c}week", Map.of("{c}day", 7L));
    assertEquals(List.of(35L, 0L), jedis.cmsQuery("{c}week", "a", "b"));
    assertEquals(Map.of("width", 200L, "depth", 7L, "count", 35L), jedis.cmsInfo("{c}week"));
  }

  private void topK() {
    jedis.topkReserve("top", 2, 1000, 4, 0.9);
    assertEquals(Arrays.asList(null, null, null), jedis.topkAdd("top", "a", "b", "b"));
    assertEquals("a", jedis.topkIncrBy("top", "c", 5));
    assertEquals(List.of(false, true), jedis.topkQuery("top", "a", "b"));
    assertEquals(Map.of("c", 5L, "b", 2L), jedis.topkListWithCount("top"));
    assertEquals(2L, jedis.topkInfo("top").get("k"));
  }

  private void digest() {
    String key = "{d}all";
    jedis.tdigestCreate("{d}part", 50);
    jedis.tdigestAdd("{d}part", 1, 2, 3, 4, 5);
    jedis.tdigestMerge(new TDigestMergeParams().compression(200).override(), key, "{d}part");
    assertEquals(5, jedis.tdigestMax(key));
    assertEquals(3, jedis.tdigestTrimmedMean(key, 0.2, 0.8));
    assertEquals(List.of(3.0, 5.0), jedis.tdigestQuantile(key, 0.5, 1));
    assertEquals(List.of(0.5), jedis.tdigestCDF(key, 3));
    assertEquals(List.of(-1L, 1L), jedis.tdigestRank(key, 0, 2));
    assertEquals(List.of(3L), jedis.tdigestRevRank(key, 2));
    assertEquals(List.of(2.0, Double.POSITIVE_INFINITY), jedis.tdigestByRank(key, 1, 5));
    assertEquals(List.of(4.0, Double.NEGATIVE_INFINITY), jedis.tdigestByRevRank(key, 1, 5));
    assertEquals(200L, jedis.tdigestInfo(key).get("Compression"));
    jedis.tdigestReset(key);
    assertEquals(Double.NaN, jedis.tdigestMin(key));
  }

  private void vectorSet() {
    String key = "compass";
    float[] east = {2, 0};
    assertTrue(jedis.vadd(key, east, "east", new VAddParams().noQuant().setAttr("{\"n\":1}")));
    assertTrue(jedis.vadd(key, new float[] {0, 1}, "north", new VAddParams().noQuant()));
    assertTrue(jedis.vadd(key, new float[] {-1, 0}, "west", new VAddParams().noQuant().cas()));
    assertTrue(jedis.vsetattr(key, "west", "{\"n\":3}"));
    assertEquals("{\"n\":1}", jedis.vgetattr(key, "east"));
    assertEquals(2, jedis.vdim(key));
    assertEquals(
        Map.of("east", 1.0, "north", 0.5, "west", 0.0),
        jedis.vsimWithScores(key, east, new VSimParams()));
    assertEquals(
        Map.of("west", new VSimScoreAttribs(0.0, "{\"n\":3}")),
        jedis.vsimByElementWithScoresAndAttribs(key, "east", new VSimParams().filter(".n > 1")));
    assertEquals(List.of(2.0, 0.0), jedis.vemb(key, "east"));
    assertEquals(2.0, jedis.vembRaw(key, "east").getNorm());
    assertEquals(List.of(Map.of("north", 0.5, "west", 0.0)), jedis.vlinksWithScores(key, "east"));
    assertEquals("f32", jedis.vinfo(key).getType());
    assertTrue(jedis.vrem(key, "north"));
    assertFalse(jedis.vismember(key, "north"));
    assertEquals(2, jedis.vcard(key));
    assertEquals(Set.of("east", "west"), Set.copyOf(jedis.vrandmember(key, 5)));
  }

  private void array() {
    String key = "cells";
    assertEquals(2, jedis.arset(key, 1, "3", "4"));
    assertEquals(1, jedis.armset(key, Map.of(1000L, "far")));
    assertEquals("far", jedis.arget(key, 1000));
    assertEquals(Arrays.asList("4", null), jedis.armget(key, 2, 3));
    assertEquals(Arrays.asList(null, "3", "4"), jedis.argetrange(key, 0, 2));
    assertEquals(List.of(KeyValue.of(2L, "4")), jedis.arscan(key, 2, 2000, 1));
    assertEquals(
        List.of(KeyValue.of(1000L, "far")),
        jedis.argrepWithValues(key, ArgrepParams.unbounded().glob("f*")));
    assertEquals("7", jedis.aropAggregate(key, 0, 2000, ArrayAggregate.SUM));
    assertEquals(7, jedis.aropBitwise(key, 0, 2000, ArrayBitwise.XOR));
    assertEquals(1001, jedis.arinfoFull(key).getLength());
    assertEquals(1, jedis.ardel(key, 1000));
    assertEquals(3, jedis.arlen(key));
    assertEquals(1, jedis.ardelrange(key, 0, 1));
    assertEquals(1, jedis.arcount(key));
    assertEquals(1, jedis.arseek(key, 5));
    assertEquals(6, jedis.arinsert(key, "x", "y"));
    assertEquals(7, jedis.arnext(key));
    assertEquals(0, jedis.arring("ring", 2, "a", "b", "c"));
    assertEquals(List.of("c", "b"), jedis.arlastitems("ring", 2, true));
  }
}
