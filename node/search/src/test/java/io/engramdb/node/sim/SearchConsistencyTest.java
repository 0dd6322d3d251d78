package io.engramdb.node.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.search.live.Answer;
import io.engramdb.node.search.live.IndexUnavailableException;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.shard.CommandSet;
import io.engramdb.node.shard.ShardState;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A search shows every acknowledged write, no other, and one state of the keys. */
@NullMarked
class SearchConsistencyTest {
  private final SearchWorld search;
  private final SimNode primary;
  private final SimNode replica;

  SearchConsistencyTest(@TempDir Path directory) {
    search = new SearchWorld(directory);
    primary = search.primary;
    replica = search.replica;
  }

  private IndexDefinition start() {
    search.start();
    IndexDefinition definition = search.define(SearchWorld.SCHEMA);
    search.call("HSET", "d:a", "n", "1");
    return definition;
  }

  @AfterEach
  void stop() {
    search.close();
  }

  /** Simulated time passes while real threads work, so a lease renewal may be in flight. */
  private void assertWritesAreCommitted() {
    int dataHeaderBytes = 18;
    // The open record counts with its header even while it is empty.
    long waitingBytes = primary.shard().pipeline().waitingBytes() - dataHeaderBytes;
    assertTrue(waitingBytes < dataHeaderBytes, waitingBytes + " bytes are not committed");
  }

  private void assertRows(String... rows) {
    assertEquals(List.of(rows), search.rows(primary));
    search.awaitReplica();
    assertEquals(List.of(rows), search.rows(replica));
  }

  @Test
  void aResultWaitsForTheWritesThatItShowsAndForNoOthers() {
    start();
    assertEquals(List.of("d:a=1"), search.rows(primary));
    search.stallReplicas(true);
    search.send("SET", "d:string", "v");
    search.world.runFor(5);
    var unaffected = search.search(primary, search.all());
    search.awaitWithoutTime(unaffected::isDone);
    assertTrue(unaffected.join().asPrimary());

    TestClient writer = search.send("HSET", "d:b", "n", "2");
    search.world.runFor(5);
    AtomicInteger hits = new AtomicInteger();
    SearchWorld.Range job = search.all();
    job.onHit = hits::incrementAndGet;
    var result = search.search(primary, job);
    search.awaitWithoutTime(() -> hits.get() == 2);
    search.world.runFor(50);
    assertFalse(result.isDone());
    assertEquals(List.of(), writer.replies());

    search.stallReplicas(false);
    assertEquals(List.of("d:a=1", "d:b=2"), search.get(result).part());
  }

  @Test
  void aDeposedPrimaryShowsNothingAndItsSuccessorIsReady() {
    start();
    assertRows("d:a=1");
    search.world.log().isolate("n1");
    search.world.runFor(260);
    var withoutLease = search.search(primary, search.all());
    search.send("HSET", "d:lost", "n", "2");
    search.world.runFor(5);
    var withLostWrite = search.search(primary, search.all());

    search.world.promote(replica);
    assertFalse(search.gauges(replica).backfilling());
    assertEquals("1", new TestClient(search.world, replica).call("HSET", "d:b", "n", "3"));
    assertEquals(List.of("d:a=1", "d:b=3"), search.rows(replica));
    search.world.log().heal();
    assertInstanceOf(IndexUnavailableException.class, search.failure(withoutLease));
    assertInstanceOf(IndexUnavailableException.class, search.failure(withLostWrite));

    search.await(() -> primary.shard().state() == ShardState.FOLLOWING);
    search.await(() -> primary.durable().appliedIndex() >= replica.durable().appliedIndex());
    assertEquals(List.of("d:a=1", "d:b=3"), search.rows(primary));
  }

  @Test
  void everyKindOfChangeReachesTheIndex() {
    start();
    search.call("COPY", "d:a", "d:b");
    search.call("RENAME", "d:a", "outside");
    assertRows("d:b=1");
    search.call("SET", "d:c", "v");
    search.call("RENAME", "outside", "d:c");
    search.call("SET", "d:b", "v");
    assertRows("d:c=1");
    search.call("MOVE", "d:c", "1");
    search.call("HSET", "d:d", "n", "4");
    assertRows("d:d=4");
    search.call("SWAPDB", "0", "1");
    assertRows("d:c=1");
    search.call("HSET", "d:c", "n", "not a number");
    assertRows();
    assertEquals(1, search.of(primary).indexingFailures());
    search.call("HSET", "d:e", "n", "5");
    search.call("FLUSHALL");
    assertRows();
  }

  @Test
  void jsonDocumentsAreFollowedToo() {
    start();
    search.call("JSON.SET", "d:old", "$", "{\"n\":1}");
    search.define("idx ON JSON PREFIX 1 d: SCHEMA $.n AS n NUMERIC");
    search.call("JSON.SET", "d:new", "$", "{\"n\":2}");
    search.call("JSON.NUMINCRBY", "d:old", "$.n", "5");
    assertRows("d:new={\"n\":2}", "d:old={\"n\":6}");
  }

  @Test
  void transactionsAreWholeWhileSearchesOverlapThem() {
    start();
    search.call("DEL", "d:a");
    search.fill(20, 100);
    Random random = new Random(1);
    List<CompletableFuture<Answer<List<String>>>> results = new ArrayList<>();
    TestClient writer = new TestClient(search.world, primary);
    for (int i = 0; i < 150; i++) {
      writer.send("MULTI");
      writer.send("HINCRBY", "d:" + random.nextInt(20), "n", "-1");
      writer.send(i % 3 == 0 ? "FT.ROWS" : "DBSIZE");
      writer.send("HINCRBY", "d:" + random.nextInt(20), "n", "1");
      writer.send("EXEC");
      results.add(search.search(i % 2 == 0 ? primary : replica, search.all()));
      search.world.runFor(1);
      search.get(results.get(Math.max(0, i - 5)));
    }
    search.awaitReplica();
    for (int i = 0; i < results.size(); i++) {
      List<String> rows = search.get(results.get(i)).part();
      int sum = rows.stream().mapToInt(row -> Integer.parseInt(row.split("=", -1)[1])).sum();
      assertTrue(sum == 2000 || (i % 2 == 1 && sum <= 1 && rows.size() <= 1), rows::toString);
    }
  }

  @Test
  void aHitThatKeepsChangingIsReturnedAsItWasSelected() {
    start();
    SearchWorld.Gate gate = search.gate();
    SearchWorld.Range job = search.range(1, 2);
    job.onSelect = gate;
    var result = search.search(primary, job);
    gate.awaitArrival();
    search.call("HSET", "d:a", "n", "2");
    gate.pass();
    gate.awaitArrival();
    search.call("HSET", "d:a", "n", "3");
    search.call("HSET", "d:b", "n", "1");
    gate.pass();
    assertEquals(List.of("d:a=2"), search.get(result).part());
  }

  @Test
  void costlyWorkOnOneSmallHitLeavesTheShardThreadFree() {
    start();
    Thread shardThread = Thread.currentThread();
    SearchWorld.Range job = search.range(1, 1);
    job.linear = false;
    job.onHit = () -> assertNotSame(shardThread, Thread.currentThread());
    assertEquals(List.of("d:a=1"), search.get(search.search(primary, job)).part());
  }

  @Test
  void aLargeResultIsOneStateAlthoughWritesGoOn() {
    start();
    search.fill(3000, 1);
    SearchWorld.Gate gate = search.gate();
    SearchWorld.Range job = search.all();
    job.onHit = gate;
    var result = search.search(primary, job);
    gate.awaitArrival();
    search.fill(3000, 2);
    search.call("DEL", "d:2999", "d:a");
    gate.open();
    List<String> rows = search.get(result).part();
    assertEquals(3001, rows.stream().filter(row -> row.endsWith("=1")).count());
    assertEquals(0, search.of(primary).memory().usedBytes());
  }

  @Test
  void aSlowQueryDelaysOnlyTheQueriesThatNeedALaterWriteOfItsIndex() {
    IndexDefinition slow = start();
    SearchWorld.Gate gate = search.gate();
    SearchWorld.Range job = search.all();
    job.onSelect = gate;
    var blocked = search.search(primary, job);
    gate.awaitArrival();
    assertEquals(List.of("d:a=1"), search.rows(primary));

    search.call("HSET", "d:b", "n", "2");
    QueryBudget brief = new QueryBudget(search.of(primary).memory(), 1);
    var late = search.of(primary).run(slow, search.all(), brief);
    assertEquals(SearchErrors.TIMEOUT, search.failure(late));
    search.define("other PREFIX 1 d: SCHEMA n NUMERIC");
    assertEquals(List.of("d:a=1", "d:b=2"), search.rows(primary));
    gate.open();
    assertEquals(List.of("d:a=1"), search.get(blocked).part());
  }

  @Test
  void aPrimaryDeletesWhatHasExpiredAndAReplicaHidesIt() {
    start();
    primary.shard().limits().backgroundExpiry = false;
    search.call("HSET", "d:key", "n", "2");
    search.call("HSET", "d:field", "n", "3", "t", "stays");
    search.call("PEXPIRE", "d:key", "60000");
    search.call("HPEXPIRE", "d:field", "60000", "FIELDS", "1", "n");
    assertRows("d:a=1", "d:field=3", "d:key=2");
    search.call("PEXPIRE", "d:key", "50");
    search.call("HPEXPIRE", "d:field", "50", "FIELDS", "1", "n");
    search.world.runFor(100);

    Answer<List<String>> hidden = search.get(search.search(replica, search.all()));
    assertEquals(List.of("d:a=1"), hidden.part());
    assertTrue(hidden.hidExpired() && !hidden.asPrimary());
    assertEquals(2, search.status(replica).statistics().documents());

    // Active expiry does not run during a pause.
    primary.shard().limits().dataStill = true;
    assertEquals(List.of("d:a=1"), search.rows(primary));
    assertWritesAreCommitted();
    search.awaitReplica();
    assertFalse(replica.shard().keyspaces().database(0).holds(Bytes.utf8("d:key").array()));
    assertFalse(search.get(search.search(replica, search.all())).hidExpired());
  }

  @Test
  @Tag("long")
  void moreExpiredKeysThanOneSliceAreAllDeleted() {
    start();
    primary.shard().limits().backgroundExpiry = false;
    search.fill(11_000, 1);
    search.call("EVAL", "for i = 0, 10999 do redis.call('pexpire', 'd:' .. i, 20) end", "0");
    search.world.runFor(30);
    assertEquals(1, search.status(primary).statistics().documents());
  }

  @Test
  void aScriptSeesItsWritesWhichARollbackRemoves() {
    start();
    String writes = "redis.call('hset', 'd:b', 'n', ARGV[1]) local rows = redis.call('ft.rows')";
    assertEquals("d:a=1 d:b=2", search.call("EVAL", writes + " return rows", "0", "2"));
    assertEquals(
        "d:b=3",
        search.call("EVAL", "redis.call('flushall') " + writes + " return rows", "0", "3"));

    String aborts = " for i = 1, 20 do redis.pcall('set', 'big', string.rep('v', 100000)) end";
    assertTrue(search.call("EVAL", writes + aborts, "0", "4").contains("OOM"));
    search.await(() -> primary.shard().state() == ShardState.LEADING);
    assertRows("d:b=3");
  }

  @Test
  void onlyOwnedSlotsAreSearchedAndDeleted() {
    search.world.joinCluster(_ -> CommandSet.of(search.world.table()));
    IndexDefinition definition = start();
    search.call("HSET", "d:b", "n", "2");
    SearchWorld.Gate gate = search.gate();
    SearchWorld.Range job = search.all();
    job.onSelect = gate;
    var overlapping = search.search(primary, job);
    gate.awaitArrival();
    int slot = SlotHash.slotOf(Bytes.utf8("d:b").array(), 0, 3);
    SlotSet owned = SlotSet.ALL.minus(SlotSet.of(slot, slot));
    primary.shard().beginTurn();
    primary.shard().replicated().decideSlots(ShardSlots.words(owned, null, null, false));
    gate.open();
    assertEquals(new Answer<>(List.of("d:a=1"), owned, true, false), search.get(overlapping));

    var deletion = search.of(primary).deleteDocuments(definition, QueryBudget.unlimited());
    assertEquals(1, search.get(deletion).part());
    assertTrue(primary.shard().keyspaces().database(0).holds(Bytes.utf8("d:b").array()));
  }

  @Test
  void exactlyTheIndexedKeysAreDeleted() {
    IndexDefinition definition = start();
    search.fill(1200, 1);
    search.call("HSET", "d:invalid", "n", "x");
    search.call("SET", "d:string", "v");
    var deletion = search.of(primary).deleteDocuments(definition, QueryBudget.unlimited());
    assertEquals(1201, search.get(deletion).part());
    assertWritesAreCommitted();

    String script = "redis.call('hset', 'd:b', 'n', 1) return redis.call('ft.purge')";
    assertEquals("1", search.call("EVAL", script, "0"));
    assertRows();
    assertEquals(3, replica.shard().keyspaces().keyCount());
  }
}
