package io.engramdb.kafka;

import static io.engramdb.kafka.Copy.letters;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.SharedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A task against a real cluster, with the test in the place of Connect. */
@Tag("cluster")
@SharedCluster.Wants(SharedCluster.Kind.SINGLE)
@NullMarked
class SourceTaskIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long HUNDRED_YEARS_MS = 3_155_760_000_000L;

  private final MemoryOffsets offsets = new MemoryOffsets();
  private final List<SourceRecord> heartbeats = new ArrayList<>();
  private EngramSourceTask task = new EngramSourceTask();
  private Copy copy;
  private int port;
  private int ends;
  private int omittedRecords;
  private long largestPollBytes;

  @BeforeEach
  void connect(Cluster cluster) throws IOException {
    copy = new Copy(cluster);
    // A replica, so that values are read through redirects.
    port = cluster.othersThan(cluster.awaitPrimary()).getFirst();
    copy.write("FLUSHALL");
    copy.write(
        "ACL SETUSER feed on >secret %R~* +changes +@read +select +client|capa".split(" ", -1));
  }

  @AfterEach
  void stop() throws IOException {
    task.stop();
    copy.write("ACL", "DELUSER", "feed");
    copy.close();
  }

  /** Replaces the task, as after a crash, and waits until it has its cursor. */
  private void start(String... more) throws Exception {
    task.stop();
    Map<String, String> settings = new HashMap<>();
    settings.putAll(Map.of("addresses", "127.0.0.1:" + port, "user", "feed", "password", "secret"));
    settings.putAll(Map.of("topic", "t", "slot.ranges", "1", "task.slots", "0-16383"));
    settings.put("heartbeat.interval.ms", "100");
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    heartbeats.clear();
    task = new EngramSourceTask();
    task.initialize(offsets);
    task.start(settings);
    pollUntil(() -> !heartbeats.isEmpty());
  }

  private void pollUntil(BooleanSupplier done) throws Exception {
    long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
    while (!done.getAsBoolean()) {
      assertTrue(
          System.nanoTime() < deadlineNanos,
          () -> "only " + copy.records.size() + " records arrived");
      long bytes = 0;
      for (SourceRecord record : Objects.requireNonNullElse(task.poll(), List.<SourceRecord>of())) {
        if (record.topic().equals("t")) {
          Received change = Received.of((Struct) record.value());
          List<String> data = change.data();
          bytes += data == null ? 0 : data.stream().mapToLong(String::length).sum();
          omittedRecords += change.omitted() ? 1 : 0;
          copy.apply(change);
        } else {
          heartbeats.add(record);
        }
      }
      largestPollBytes = Math.max(largestPollBytes, bytes);
    }
  }

  private void catchUp() throws Exception {
    String end = "end" + ends++;
    copy.write("SET", end, "1");
    pollUntil(() -> copy.hasAll(List.of(end)));
  }

  private void storeFirstOffset() {
    offsets.store(heartbeats.getFirst().sourcePartition(), heartbeats.getFirst().sourceOffset());
  }

  private void writeMany(String head, int count, IntFunction<String> element) throws IOException {
    Stream<String> words = IntStream.range(0, count).mapToObj(element);
    copy.write(
        Stream.concat(Stream.of(head), words)
            .flatMap(text -> Stream.of(text.split(" ")))
            .toArray(String[]::new));
  }

  @Test
  void aSecondSnapshotReplacesTheFirst() throws Exception {
    copy.write("RPUSH", "list", "x", "y");
    copy.write("SET", "stale", "1");
    start("topic.partitions", "3");
    catchUp();
    task.stop();
    copy.write("DEL", "stale");
    start("topic.partitions", "3");
    catchUp();
    copy.assertExact("*");
  }

  @Test
  void nowDeliversNothingBeforeItsStartIsStored() throws Exception {
    start("start", "now");
    copy.write("RPUSH", "list", "x");
    int before = heartbeats.size();
    pollUntil(() -> heartbeats.size() > before + 2);
    assertEquals(List.of(), copy.records);
    storeFirstOffset();
    catchUp();
    copy.assertExact("*");
  }

  @Test
  void nowDoesNotWaitForHeartbeatsThatAreDropped() throws Exception {
    start("start", "now");
    task.commitRecord(heartbeats.getFirst(), null);
    catchUp();
    copy.assertExact("*");
  }

  @Test
  void splitCommandsGiveAnExactCopyAlsoWhenTheyAreRepeated() throws Exception {
    String large = letters(100_000);
    copy.write("SET", "old", letters(1_200_000));
    writeMany("RPUSH older", 100, i -> i + letters(500));
    start("record.max.bytes", "16384");
    storeFirstOffset();
    copy.write("SET", "set", large, "EX", "1000");
    copy.write("SETNX", "setnx", large);
    copy.write("GETSET", "old", large);
    copy.write("APPEND", "old", large);
    copy.write("SETRANGE", "old", "150001", large);
    copy.write("MSET", "m1", large, "m2", "small");
    copy.write("MSETNX", "n1", "small", "n2", large);
    for (String head :
        List.of("RPUSH l", "LPUSH l", "RPUSHX l", "SADD s", "PFADD p", "BF.MADD b")) {
      writeMany(head, 4000, i -> "member" + i);
    }
    writeMany("HSET h", 4000, i -> "member" + i + " " + i);
    writeMany("HSETEX x EX 1000 FIELDS 4000", 4000, i -> "member" + i + " " + i);
    writeMany("HSETEX x KEEPTTL FIELDS 4000", 4000, i -> "member" + i + " new");
    writeMany("HPERSIST x FIELDS 2000", 2000, i -> "member" + i);
    writeMany("ZADD z GT CH", 4000, i -> i + " member" + i);
    writeMany("GEOADD g", 4000, i -> i % 90 + " 1 member" + i);
    for (String head : List.of("SREM s", "HDEL h", "ZREM z")) {
      writeMany(head, 2000, i -> "member" + 2 * i);
    }
    catchUp();
    start("record.max.bytes", "16384");
    catchUp();
    assertEquals(
        List.of(), copy.records.stream().filter(Received::omitted).map(Received::key).toList());
    copy.assertExact("*");
    for (String read :
        List.of("PEXPIRETIME set", "HPEXPIRETIME x FIELDS 2 member1999 member3999")) {
      assertEquals(copy.source.call(read.split(" ", -1)), copy.target.call(read.split(" ", -1)));
    }
  }

  @Test
  @Tag("long")
  void theStreamsOfASnapshotFitIntoRecordsOfTheDefaultSize() throws Exception {
    fillStream("medium", 900, letters(1000));
    // The copy skips this database, whose many records would each take a durable write.
    copy.write("SELECT", "2");
    fillStream("backlog", 20_000, "v");
    copy.write("XREADGROUP", "GROUP", "g", "c", "STREAMS", "backlog", ">");
    copy.write("SELECT", "0");
    start();
    catchUp();
    assertEquals(0, omittedRecords);
    copy.assertExact("*");
  }

  @Test
  @Tag("long")
  void aConsumerMayReadALargeBacklogAtOnce() throws Exception {
    start("record.max.bytes", "16384");
    fillStream("backlog", 700, "v");
    copy.write("XREADGROUP", "GROUP", "g", "c", "STREAMS", "backlog", ">");
    catchUp();
    assertEquals(0, omittedRecords);
    assertEquals(
        copy.source.call("XPENDING", "backlog", "g"), copy.target.call("XPENDING", "backlog", "g"));
  }

  private void fillStream(String key, int entries, String value) throws IOException {
    String fill = "for i = 1, ARGV[1] do redis.call('XADD', KEYS[1], '*', 'f', ARGV[2]) end";
    copy.write("EVAL", fill, "1", key, Integer.toString(entries), value);
    copy.write("XGROUP", "CREATE", key, "g", "0");
  }

  @Test
  void whatCannotBeSplitIsMarked() throws Exception {
    String large = letters(1_000_000);
    start();
    copy.write("HSET", "hash", "f", large);
    copy.write("XADD", "stream", "*", "f", large);
    copy.write("JSON.SET", "json", "$", '"' + large + '"');
    copy.write("SET", large, "1");
    catchUp();
    List<Received> marked = copy.records.stream().filter(Received::omitted).toList();
    assertEquals(
        List.of("reset [DEL, hash]", "reset [DEL, stream]", "reset [DEL, json]", "client []"),
        marked.stream().map(record -> record.cause() + " " + record.command()).toList());
  }

  @Test
  @Tag("long")
  void aConnectorOfRelease03KeepsWholeRecordsUntilItGetsALimit() throws Exception {
    start();
    SourceRecord first = heartbeats.getFirst();
    offsets.store(
        first.sourcePartition(), Map.of("cursor", first.sourceOffset().get("cursor"), "match", ""));
    // The second task starts from an offset of the first.
    for (String key : List.of("first", "second")) {
      start("values", "true");
      storeFirstOffset();
      copy.write("HSET", key, "f", letters(1_000_000));
      copy.write("SET", key + "-string", letters(1_000_000));
      catchUp();
      assertEquals(1, copy.recordsOf(key + "-string").size());
      assertEquals(0, omittedRecords);
    }
    copy.assertExact("*");

    start("record.max.bytes", "1000000");
    copy.write("HSET", "third", "f", letters(1_000_000));
    catchUp();
    assertTrue(copy.recordsOf("third").getLast().omitted());
  }

  @Test
  void aValueAboveTheLimitIsMarked() throws Exception {
    start("values", "true", "values.max.bytes", "1000");
    copy.write("SET", "fits", letters(1000));
    copy.write("SET", "string", letters(1001));
    writeMany("HSET hash", 1000, i -> i + " " + letters(100));
    catchUp();
    Received fits = copy.recordsOf("fits").getFirst();
    assertEquals(List.of(letters(1000)), fits.data());
    assertFalse(fits.omitted());
    for (String key : List.of("string", "hash")) {
      assertTrue(copy.recordsOf(key).getFirst().omitted(), key);
      assertNull(copy.recordsOf(key).getFirst().data(), key);
    }
    copy.assertExact("*");
  }

  @Test
  @Tag("long")
  void aLargeValueIsNotRead() throws Exception {
    copy.write("ACL", "SETUSER", "feed", "-hgetall");
    writeMany("HSET hash", 1000, i -> i + " " + letters(100));
    start("values", "true", "values.max.bytes", "1000");
    catchUp();
    assertTrue(copy.recordsOf("hash").stream().allMatch(Received::omitted));
    copy.assertExact("*");
  }

  @Test
  void aUserWhoCannotMeasureValuesStillGetsThem() throws Exception {
    copy.write("ACL", "SETUSER", "feed", "-memory");
    start("values", "true");
    catchUp();
    assertEquals(List.of("1"), copy.records.getLast().data());
  }

  @Test
  @Tag("long")
  void manyValuesArriveInPollsOfBoundedSize() throws Exception {
    start("values", "true");
    storeFirstOffset();
    task.stop();
    copy.write("HSET", "hash", "large", letters(200_000));
    for (int i = 0; i < 200; i++) {
      copy.write("HINCRBY", "hash", "n", "1");
    }
    start("values", "true");
    catchUp();
    assertEquals(201, copy.recordsOf("hash").stream().filter(each -> each.data() != null).count());
    assertTrue(largestPollBytes < 2 * RangeReader.VALUE_BUDGET_BYTES, "" + largestPollBytes);
  }

  @Test
  @Tag("long")
  void aBatchWithTooManyValuesKeepsThatOfItsLastRecord() throws Exception {
    start("values", "true");
    copy.write("HSET", "hash", "large", letters(200_000));
    copy.write("EVAL", "for i = 1, 300 do redis.call('HINCRBY', KEYS[1], 'n', 1) end", "1", "hash");
    catchUp();
    List<Received> records = copy.recordsOf("hash");
    assertTrue(records.stream().allMatch(each -> each.omitted() == (each.data() == null)));
    assertFalse(records.getLast().omitted());
    assertTrue(largestPollBytes < RangeReader.BATCH_VALUE_BUDGET_BYTES, "" + largestPollBytes);
    copy.assertExact("*");
  }

  @Test
  void aCopyGetsPostponedExpiryTimes() throws Exception {
    copy.write("SET", "old", "1", "EX", "1000");
    start("copy", "true");
    copy.write("SET", "new", "1", "EX", "1000");
    catchUp();
    for (String key : List.of("old", "new")) {
      assertEquals(
          copy.source.call("PEXPIRETIME", key).number() + HUNDRED_YEARS_MS,
          copy.target.call("PEXPIRETIME", key).number());
    }
  }
}
