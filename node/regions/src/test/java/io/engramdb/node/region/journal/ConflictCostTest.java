package io.engramdb.node.region.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.region.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** Small concurrent writes to a large value, and the bytes that they cost in the log. */
@NullMarked
class ConflictCostTest {
  private static final int ROUNDS = 3;

  /** For two writes, with their operations and marks. */
  private static final int MAX_BYTES_PER_ROUND = 1000;

  private final RegionPair pair = new RegionPair();

  private static String words(int count, String separator, IntFunction<String> word) {
    return IntStream.range(0, count).mapToObj(word).collect(Collectors.joining(separator));
  }

  private void prepare(String... requests) {
    for (String request : requests) {
      run(pair.a, request);
    }
    pair.converge();
  }

  private static void run(RegionShard shard, String request) {
    String reply = shard.run(request);
    assertTrue(!reply.startsWith("-"), reply);
  }

  private long loggedBytes() {
    return pair.a.records.stream().mapToLong(record -> record.bytes().length()).sum();
  }

  /** The first write of each round reaches the other region late. # is the round's number. */
  private void conflict(String late, String own) {
    conflict(ROUNDS, MAX_BYTES_PER_ROUND, late, own);
  }

  private void conflict(int rounds, int maxBytes, String late, String own) {
    for (int round = 0; round < rounds; round++) {
      long before = loggedBytes();
      int batches = pair.a.batches.size();
      long lateBefore = pair.a.journal.stats().lateOperations();
      run(pair.b, late.replace("#", "" + round));
      pair.advance(5);
      run(pair.a, own.replace("#", "" + round));
      pair.converge();
      assertTrue(pair.a.journal.stats().lateOperations() > lateBefore, "there was no conflict");
      long bytes = loggedBytes() - before;
      assertTrue(bytes < maxBytes, () -> late + ": " + bytes + pair.a.ordinaryEffects(batches));
    }
    List<Operation> all = new ArrayList<>(RegionPair.ownOperations(pair.a));
    all.addAll(RegionPair.ownOperations(pair.b));
    assertEquals(Data.ofOneServer(all, pair.a.primary.nowMs()), Data.of(pair.a.replica));
  }

  @Test
  void bloomFilters() {
    prepare("BF.RESERVE k 0.0001 20000", "BF.MADD k " + words(10_000, " ", i -> "i" + i));
    conflict("BF.ADD k b#", "BF.ADD k a#");
    conflict("BF.MADD k c# same#", "BF.INSERT k ITEMS d# same#");
  }

  @Test
  void cuckooFiltersAndCountMinSketches() {
    prepare("CF.RESERVE k 20000", "CF.INSERT k ITEMS " + words(10_000, " ", i -> "i" + i));
    conflict("CF.ADD k b#", "CF.ADD k a#");
    conflict("CF.DEL k i#", "CF.INSERT k ITEMS c# d#");
    prepare("CMS.INITBYDIM c 5000 4", "CMS.INCRBY c " + words(5000, " ", i -> i + " " + i));
    conflict("CMS.INCRBY c b# 1", "CMS.INCRBY c a# 2");
  }

  @Test
  void aBloomFilterThatGrowsDuringTheConflict() {
    prepare("BF.RESERVE k 0.001 20000", "BF.MADD k " + words(19_990, " ", i -> "i" + i));
    conflict(8, 4000, "BF.MADD k b# c#", "BF.ADD k a#");
    assertEquals(":2", pair.a.run("BF.INFO k FILTERS"));
  }

  @Test
  void aBloomFilterWithValkeysHashing() {
    prepare(
        "BF.INSERT k CAPACITY 20000 SEED " + "s".repeat(32) + " ITEMS first",
        "BF.MADD k " + words(5000, " ", i -> "i" + i));
    conflict("BF.ADD k b#", "BF.ADD k a#");
  }

  @Test
  void hyperLogLogs() {
    prepare("PFADD k " + words(800, " ", i -> "i" + i));
    conflict("PFADD k b# c# d#", "PFADD k a#");
    prepare("PFADD k " + words(5000, " ", i -> "j" + i));
    conflict("PFADD k e# f# g# h#", "PFADD k k#");
  }

  @Test
  void bitmaps() {
    prepare("SET k " + words(20_000, "", i -> "" + i));
    conflict("BITFIELD k SET u8 8 # SET u8 600000 #", "SETBIT k 30# 1");
    conflict("SETBIT k 1#00000 1", "SETBIT k 40# 1");
    conflict(1, MAX_BYTES_PER_ROUND, "DEL k", "SETBIT k 900000 1");
  }

  @Test
  void hashesWithExpiringFields() {
    prepare("HSET k " + words(5000, " ", i -> "f" + i + " " + i), "HEXPIRE k 900 FIELDS 2 f1 f2");
    conflict("HINCRBY k f1 1", "HSET k a# v");
    conflict("HEXPIRE k 50# FIELDS 2 f3 f2#", "HINCRBY k f3 1");
    conflict("HPERSIST k FIELDS 1 f2#", "HDEL k f4#");
    conflict(1, MAX_BYTES_PER_ROUND, "DEL k", "HSET k a v");
  }

  @Test
  void lists() {
    prepare("RPUSH k " + words(10_000, " ", i -> "e" + i));
    conflict("LSET k 500# b", "RPUSH k a");
    conflict("LINSERT k AFTER e400# b", "LINSERT k AFTER e400# a");
    conflict("LREM k 1 e600#", "LPUSH k a");
    conflict("LINSERT k BEFORE e300# b", "LSET k 7000 a#");
    conflict(1, MAX_BYTES_PER_ROUND, "LREM k 0 b", "LPOP k");
  }

  @Test
  void aListOfFewDistinctElements() {
    prepare("RPUSH k " + words(10_000, " ", i -> i == 5000 ? "middle" : "e" + i % 3));
    conflict("LINSERT k AFTER middle e1", "RPUSH k e#");
    conflict("LSET k 300# b", "LPUSH k e1");
    conflict("LREM k -500 e2", "LPUSH k e2");
    conflict(1, MAX_BYTES_PER_ROUND, "LREM k 0 e1", "RPUSH k e1");
  }

  @Test
  void jsonDocuments() {
    String members = words(2000, ",", i -> "\"m" + i + "\":{\"n\":" + i + "}");
    String elements = words(5000, ",", i -> "{\"n\":" + i + "}");
    String text = words(5000, "", i -> "" + i);
    prepare(
        "JSON.SET k $ {\"o\":{" + members + "},\"a\":[" + elements + "],\"s\":\"" + text + "\"}");
    conflict("JSON.NUMINCRBY k $.o.m7.n 2", "JSON.NUMMULTBY k $.o.m7.n 3");
    conflict("JSON.SET k $.o.b# 1", "JSON.SET k $.o.a# 2");
    conflict("JSON.DEL k $.o.m10#", "JSON.SET k $.new# 2");
    conflict("JSON.ARRINSERT k $.a 2000 \"b\"", "JSON.SET k $.a[3000] 7");
    conflict("JSON.ARRAPPEND k $.a 1#", "JSON.ARRAPPEND k $.a 2#");
    conflict("JSON.ARRPOP k $.a 0", "JSON.NUMINCRBY k $.a[100].n 1");
    conflict("JSON.STRAPPEND k $.s \"b\"", "JSON.MERGE k $.o {\"m1\":{\"x\":#}}");
  }

  @Test
  void aLateDeletionOfASetOrStream() {
    prepare("SADD k " + words(5000, " ", i -> "m" + i));
    conflict(1, MAX_BYTES_PER_ROUND, "DEL k", "SADD k a");
    prepare(IntStream.range(0, 2000).mapToObj(_ -> "XADD s * f v").toArray(String[]::new));
    conflict(1, MAX_BYTES_PER_ROUND, "DEL s", "XADD s * f v");
  }
}
