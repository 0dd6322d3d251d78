package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.PinnedValue;
import io.engramdb.node.engine.SnapshotWalk;
import io.engramdb.node.engine.value.StringValue;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.sim.TieredShard.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which commands read from flash, when they wait, and what a failed read does. */
@NullMarked
class ColdReadTest {

  private final TieredShard node = new TieredShard(TieredShard.Mode.SPILL_ALL);

  @BeforeEach
  void fill() {
    Stream.of("MSET a 1 b 2 c 3", "RPUSH list a b", "HSET hash f 1 g 2", "SADD set x")
        .forEach(node::call);
    assertEquals(6, node.stats().flashItems());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          EXISTS a list none        | 2
          TYPE hash                 | +hash
          TTL a                     | -1
          EXPIRE list 100           | 1
          TOUCH a set               | 2
          SCAN 0 TYPE set COUNT 100 | [0, [set]]
          KEYS l*                   | [list]
          DEL a list hash           | 3
          UNLINK set                | 1
          SET a new                 | +OK
          SET hash new EX 100       | +OK
          SET a GET XX KEEPTTL      | +OK
          SETEX a 100 new           | +OK
          SETNX a new               | 0
          MSET a 5 list 6 a 7       | +OK
          SWAPDB 0 1                | +OK
          FLUSHALL                  | +OK
          """)
  void readsNothing(String request, String reply) {
    assertEquals(reply, node.call(request));
    assertEquals(0, node.stats().reads());
    node.verify();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          GET a               | 1                | 1
          MGET a b none c     | [1, 2, (nil), 3] | 3
          SET a new GET       | 1                | 1
          DELIFEQ a 1         | 1                | 1
          RENAME list a       | +OK              | 1
          COPY hash a REPLACE | 1                | 1
          MOVE set 1          | 1                | 1
          BLPOP list 0        | [list, a]        | 1
          EVAL return(redis.call("incr",KEYS[1])) 1 b | 3 | 1
          """)
  void readsInOneAsynchronousBatch(String request, String reply, int reads) {
    assertEquals(reply, node.call(request));
    assertEquals(reads, node.stats().reads());
    assertEquals(0, node.stats().blockingReads());
    assertEquals(1, node.store.asyncBatches);
    node.verify();
  }

  @Test
  void aPipelineWaitsInOrderWhileOthersChangeItsKeys() {
    Client waiting = node.connect();
    node.readsStalled = true;
    waiting.send("GET a", "SET later 1", "GET b", "GET c");
    assertEquals(3, node.stats().reads());
    assertEquals(1, node.store.asyncBatches);

    assertEquals("0", node.call("EXISTS later"));
    node.call("SET a changed");
    node.call("DEL b");
    assertEquals(List.of(), waiting.replies());

    node.readsStalled = false;
    node.settle();
    assertEquals(List.of("changed", "+OK", SimReply.NIL, "3"), waiting.replies());
    assertEquals(0, node.stats().blockingReads());
    node.verify();
  }

  @Test
  void aTransactionPrefetchesAndAMoveBreaksNoWatch() {
    node.call("WATCH a");
    node.connect().send("GET a");
    Stream.of("MULTI", "INCR a", "LLEN list").forEach(node::call);
    assertEquals("[2, 2]", node.call("EXEC"));
    assertEquals(2, node.store.asyncBatches);
    assertEquals(0, node.stats().blockingReads());
  }

  @Test
  void aDuplicatePrefetchesItsMarker() {
    node.keyspaces.features().set(FeatureVersion.LATEST);
    for (int round = 0; round < 2; round++) {
      Stream.of("MULTI", "ONCE marker 60", "INCR a").forEach(node::call);
      assertEquals("[+OK, 2]", node.call("EXEC"));
      assertEquals(7, node.stats().flashItems());
    }
    assertEquals(0, node.stats().blockingReads());
    node.verify();
  }

  @Test
  void aPushPrefetchesForTheClientThatItWakes() {
    Client worker = node.connect();
    worker.send("BLMOVE jobs list LEFT LEFT 0");
    node.tick(100);
    node.tick(100);
    node.call("RPUSH jobs job");
    assertEquals(List.of("job"), worker.replies());
    assertEquals(1, node.stats().blockingReads(), "only the list that the push has just spilled");
    assertEquals("[job, a, b]", node.call("LRANGE list 0 -1"));
  }

  @Test
  void clientsQueueForThePrefetchBudget() {
    String value = "v".repeat(400_000);
    IntStream.range(0, 20).forEach(i -> node.call("SET big" + i + " " + value));
    node.readsStalled = true;
    List<Client> clients = Stream.generate(node::connect).limit(20).toList();
    IntStream.range(0, 20).forEach(i -> clients.get(i).send("STRLEN big" + i));
    assertEquals(5, node.stats().reads());
    clients.getFirst().close();

    node.readsStalled = false;
    node.settle();
    clients.stream().skip(1).forEach(each -> assertEquals(List.of("400000"), each.replies()));
    assertEquals(0, node.stats().blockingReads());
    node.verify();
  }

  @Test
  void readsInFlightAreLimited() {
    int keys = 400;
    IntStream.range(0, keys).forEach(i -> node.call("SET k" + i + " v" + i));
    node.readsStalled = true;
    List<Client> clients = Stream.generate(node::connect).limit(keys / 2).toList();
    IntStream.range(0, keys / 2)
        .forEach(i -> clients.get(i).send("GET k" + 2 * i, "GET k" + (2 * i + 1)));
    assertEquals(256, node.stats().reads());
    node.readsStalled = false;
    node.settle();
    for (int i = 0; i < keys / 2; i++) {
      assertEquals(List.of("v" + 2 * i, "v" + (2 * i + 1)), clients.get(i).replies());
    }
    assertEquals(0, node.stats().blockingReads());
    node.verify();
  }

  @Test
  void undeclaredKeysAreReadOnTheSpot() {
    assertEquals("[2, 1]", node.call("SORT list BY * DESC GET *"));
    assertEquals("4", node.call("EVAL return(redis.call('incr','c')) 0"));
    node.verify();
  }

  @Test
  void activeExpiryReadsOnlyHashesThatKeepFields() {
    Stream.of("PEXPIRE a 500", "HSET whole f 1", "HPEXPIRE whole 500 FIELDS 1 f")
        .forEach(node::call);
    for (int i = 0; i < 150; i++) {
      node.call("HSET part" + i + " f 1 g 2");
      node.call("HPEXPIRE part" + i + " 5000 FIELDS 1 f");
    }
    long before = node.stats().reads();
    node.tick(6000);
    assertEquals(1, node.keyspaces.stats().expiredKeys);
    assertEquals(151, node.keyspaces.stats().expiredFields);
    assertEquals(150, node.stats().reads() - before);
    assertEquals(0, node.stats().blockingReads());
    node.verify();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          EXISTS hash      | 1      | 0
          SET hash v       | +OK    | 0
          HGETALL hash     | [g, 2] | 1
          HINCRBY hash f 5 | 5      | 1
          RENAME hash a    | +OK    | 1
          """)
  void fieldsExpireWhenTheirHashIsLoaded(String request, String reply, int reads) {
    node.shard.limits().backgroundExpiry = false;
    node.call("HPEXPIRE hash 500 FIELDS 1 f");
    node.tick(1000);
    assertEquals(reply, node.call(request));
    assertEquals(1 + reads, node.stats().reads());
    node.verify();
  }

  @Test
  void anExpiredFieldOfAColdHashBreaksAWatch() {
    node.shard.limits().backgroundExpiry = false;
    Stream.of("HPEXPIRE hash 500 FIELDS 1 f", "WATCH hash", "MULTI", "SET a 2").forEach(node::call);
    node.tick(1000);
    assertEquals(SimReply.NIL, node.call("EXEC"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET a",
        "MGET none a",
        "INCR a",
        "RENAME a b",
        "COPY a b REPLACE",
        "EVAL redis.pcall('get','a')return(1) 0"
      })
  void aFailedReadIsAnErrorAndChangesNothing(String request) {
    node.store.unreadable = true;
    String reply = node.call(request);
    assertTrue(reply.startsWith("-TRYAGAIN"), reply);
    node.store.unreadable = false;
    assertEquals("[1, 2]", node.call("MGET a b"));
    node.verify();
  }

  @Test
  void aFailedReadAfterAChangeLogsNothingAndRollsBack() {
    long before = Digest.of(node.keyspaces);
    Stream.of("MULTI", "SET b half", "INCR a").forEach(node::call);
    node.store.unreadable = true;
    assertTrue(node.call("EXEC").startsWith("-EXECABORT"));
    assertEquals(ShardState.ROLLING_BACK, node.shard.state());
    assertEquals(before, Digest.of(node.replayInto(new Keyspaces(2, null))));
    assertEquals(0, node.store.storedBytes());
  }

  @Test
  void aSnapshotKeepsColdValuesThatAreOverwrittenOrFlushed() {
    List<PinnedValue> pins = new ArrayList<>();
    SnapshotWalk walk = SnapshotWalk.begin(node.keyspaces, (_, entry, _) -> pins.add(entry.pin()));
    Stream.of("SET a new", "DEL b", "FLUSHALL").forEach(node::call);
    assertTrue(walk.step(100));
    assertEquals(0, node.stats().reads());

    List<Value> values = PinnedValue.read(pins);
    assertEquals(6, values.size());
    assertEquals(1, ((StringValue) values.get(0)).longValue());
    assertEquals(2, ((StringValue) values.get(1)).longValue());
    pins.forEach(PinnedValue::close);
    assertEquals(0, node.store.storedBytes());
  }
}
