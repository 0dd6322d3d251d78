package io.engramdb.node.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.replication.ServerAddress;
import io.engramdb.node.replication.SourceLink;
import io.engramdb.snapshot.rdb.KeyVisitor;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.snapshot.rdb.RdbKey;
import io.engramdb.snapshot.rdb.RdbLimits;
import io.engramdb.snapshot.rdb.RdbReader;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients see when the slot of {@code {go}} moves to a shard that has no slots. */
@NullMarked
@SharedFixture
@Tag("cluster")
class SlotMoveTest {
  private static final int SLOT = SlotImports.slot("go");

  private static TestCluster cluster;
  private static List<TestNode> sourceShard;
  private static List<TestNode> targetShard;

  private final List<RespSocket> connections = new ArrayList<>();
  private TestNode source;
  private TestNode sourceReplica;
  private TestNode target;
  private TestNode targetReplica;

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root);
    sourceShard = cluster.addShard("0-16383", 3);
    targetShard = cluster.addShard("", 3);
    cluster.start(
        "enable-debug-command yes",
        "notify-keyspace-events EAn",
        "election-timeout-min-ms 2500",
        "election-timeout-max-ms 4000",
        "watchdog-timeout-ms 20000");
    cluster.nodes().forEach(node -> node.await("CLUSTER INFO", "cluster_known_nodes:6"));
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @BeforeEach
  void findNodes() throws Exception {
    source = TestCluster.awaitPrimary(sourceShard);
    sourceReplica = TestCluster.awaitReplicas(sourceShard).getFirst();
    target = TestCluster.awaitPrimary(targetShard);
    targetReplica = TestCluster.awaitReplicas(targetShard).getFirst();
  }

  @AfterEach
  void reset() throws Exception {
    cluster.disconnectClients();
    for (TestNode primary : List.of(source, target)) {
      primary.run("CLIENT UNPAUSE", "FLUSHALL", "FUNCTION FLUSH", "SCRIPT FLUSH", "WAIT 2 0");
    }
    if (source.ask("EXISTS go").startsWith("-MOVED")) {
      move(source, "go");
    }
    sourceReplica.awaitStoredKeys(0);
    targetReplica.awaitStoredKeys(0);
  }

  private RespSocket connect(TestNode node, String... commands) throws IOException {
    RespSocket connection = node.connect(commands);
    connections.add(connection);
    return connection;
  }

  private static void move(TestNode to, String key) throws Exception {
    finishMove(to, key, SlotImports.beginMove(to.connect(), key));
  }

  /** Waits until a move has succeeded and every node names the new owner. */
  private static void finishMove(TestNode to, String key, String id) throws Exception {
    SlotImports.awaitCompletion(to.connect(), id);
    for (TestNode node : cluster.nodes()) {
      if (node.port != to.port) {
        node.await("DEL {" + key + "}absent", ":" + to.port + "|");
      }
    }
  }

  private String moved() {
    return "-MOVED " + SLOT + " 127.0.0.1:" + target.port + "|";
  }

  private static String load(String library, String function, int result) {
    return String.format(
        Locale.ROOT,
        "FUNCTION LOAD REPLACE \"#!lua name=%s\\n"
            + "redis.register_function('%s', function() return %d end)\"",
        library,
        function,
        result);
  }

  private static void assertContains(String part, String reply) {
    assertTrue(reply.contains(part), reply);
  }

  @Test
  void copyAndCleanupCauseNoEvents() throws Exception {
    source.run("SET {go}a 1 EX 1000", "HSET {go}b f v");
    sourceReplica.awaitStoredKeys(2);
    List<RespSocket> listeners = new ArrayList<>();
    for (TestNode node : List.of(source, sourceReplica, target, targetReplica)) {
      listeners.add(connect(node, "PSUBSCRIBE __keyevent*"));
    }
    listeners.add(connect(target, "HELLO 3", "CLIENT TRACKING ON BCAST"));
    move(target, "go");
    sourceReplica.awaitStoredKeys(0);
    source.run("SET {stay}marker 1");
    target.run("SET {go}marker 1");
    for (RespSocket listener : listeners) {
      assertContains("}marker|", listener.reply());
    }
    assertEquals(":3|", target.ask("DBSIZE"));
    assertContains("keys=3,expires=1,", target.ask("INFO keyspace"));
  }

  @Test
  void shardSubscribersLoseOnlyTheMovedChannel() throws Exception {
    RespSocket resp2 = connect(source, "SSUBSCRIBE go", "SSUBSCRIBE stay");
    RespSocket resp3 = connect(sourceReplica, "HELLO 3", "SSUBSCRIBE go", "SSUBSCRIBE stay");
    move(target, "go");
    assertEquals("*3|$12|sunsubscribe|$2|go|:1|", resp2.reply());
    assertEquals(">3|$12|sunsubscribe|$2|go|:1|", resp3.reply());
    source.run("SPUBLISH stay hello");
    assertContains("|hello|", resp2.reply());
    assertContains("|hello|", resp3.reply());
  }

  @Test
  void blockedClientsAreRedirected() throws Exception {
    source.run("XGROUP CREATE {go}s g $ MKSTREAM");
    connect(source).send("BLPOP {go}l 0\r\n");
    connect(source).send("XREADGROUP GROUP g c BLOCK 0 STREAMS {go}s >\r\n");
    connect(sourceReplica, "READONLY").send("XREAD BLOCK 0 STREAMS {go}s $\r\n");
    source.await("INFO clients", "blocked_clients:2");
    sourceReplica.await("INFO clients", "blocked_clients:1");
    move(target, "go");
    for (RespSocket blocked : connections) {
      assertEquals(moved(), blocked.reply());
    }
  }

  @Test
  void onlyWatchesAndCachesOfMovedKeysAreInvalidated() throws Exception {
    RespSocket unaffected = connect(source, "WATCH stay", "MULTI", "PING");
    RespSocket broken = connect(source, "WATCH go", "MULTI", "PING");
    RespSocket redirected = connect(source, "WATCH go", "MULTI", "SET go 1");
    RespSocket broadcast = connect(sourceReplica, "HELLO 3", "CLIENT TRACKING ON BCAST");
    String[] reads = {"HELLO 3", "READONLY", "CLIENT TRACKING ON", "GET stay", "GET go"};
    List<RespSocket> caches = List.of(connect(source, reads), connect(sourceReplica, reads));
    move(target, "go");
    assertEquals("*1|+PONG|", unaffected.ask("EXEC"));
    assertEquals("*-1|", broken.ask("EXEC"));
    assertEquals(moved(), redirected.ask("EXEC"));
    assertEquals(">2|$10|invalidate|_|", broadcast.reply());
    for (RespSocket cache : caches) {
      assertEquals(">2|$10|invalidate|*1|$2|go|", cache.reply());
      assertEquals("+PONG|", cache.ask("PING"));
    }
  }

  @Test
  void releasedSlotsAreHiddenAndRedirectedUntilTheyComeBack() throws Exception {
    source.run("SET go 1 EX 1000", "SET stay 1");
    // No shard has this id, so the handover stays open.
    source.run("CLUSTER MIGRATION RELEASE " + SLOT + " " + "c".repeat(40) + " move");
    RespSocket held = connect(source);
    held.send("DBSIZE\r\n");
    RespSocket replica = sourceReplica.connect("READONLY");
    sourceReplica.await("INFO raft", "raft_slots_leaving:" + SLOT);
    assertEquals(":1|", replica.ask("DBSIZE"));
    assertEquals("*1|$4|stay|", replica.ask("KEYS *"));
    assertEquals("*2|$1|0|*1|$4|stay|", replica.ask("SCAN 0 COUNT 1000"));
    assertEquals(":0|", replica.ask("CLUSTER COUNTKEYSINSLOT " + SLOT));
    assertContains("keys=1,expires=0,avg_ttl=0", source.ask("INFO keyspace"));
    assertContains("-MOVED", target.ask("GET go"));
    source.run("CLUSTER MIGRATION RECLAIM move");
    assertEquals(":2|", held.reply());
  }

  @Test
  void aNewShardCopiesFunctionsAndScripts() throws Exception {
    source.run(load("shop", "price", 2), load("other", "tax", 3));
    target.run(load("shop", "price", 1), load("own", "local_only", 4));
    String sha = source.ask("SCRIPT LOAD \"return 7\"").substring(4, 44);
    move(target, "go");
    assertEquals(":2|", target.ask("FCALL price 1 go"));
    assertEquals(":3|", target.ask("FCALL tax 1 go"));
    assertEquals(":4|", target.ask("FCALL local_only 1 go"));
    assertEquals(":7|", target.ask("EVALSHA " + sha + " 1 go"));
    assertEquals("*1|:1|", targetReplica.ask("SCRIPT EXISTS " + sha));
    assertContains("|tax|", targetReplica.ask("FUNCTION LIST"));

    // A shard that serves slots keeps its own version.
    target.run(load("shop", "price", 5));
    move(source, "go");
    assertEquals(":2|", source.ask("FCALL price 1 go"));
    assertEquals(":4|", source.ask("FCALL local_only 1 go"));
  }

  @Test
  void aFunctionConflictFailsTheMove() throws Exception {
    source.run(load("shop", "price", 1), "SET go 1");
    target.run(load("renamed", "price", 2));
    assertContains(
        "cannot copy function library shop",
        SlotImports.outcome(target.connect(), SlotImports.beginMove(target.connect(), "go")));
    assertEquals(":0|", target.ask("DBSIZE"));
    assertEquals("$1|1|", source.ask("GET go"));
    target.awaitStoredKeys(0);
  }

  @Test
  void changesDuringTheCopyArrive() throws Exception {
    source.run("SET go 1", load("old", "gone", 1));
    String id = beginPausedMove("go");
    source.run("INCR go", "SET stay 1", "FUNCTION DELETE old", load("late", "added", 2));
    String sha = source.ask("SCRIPT LOAD \"return 8\"").substring(4, 44);
    target.run("CLIENT UNPAUSE");
    finishMove(target, "go", id);
    assertEquals("$1|2|", target.ask("GET go"));
    assertEquals(":2|", target.ask("FCALL added 1 go"));
    assertEquals("-ERR Function not found|", target.ask("FCALL gone 1 go"));
    assertEquals(":8|", target.ask("EVALSHA " + sha + " 1 go"));
  }

  /** Returns once the source has exported the slot. The paused target cannot apply any of it. */
  private String beginPausedMove(String key) throws Exception {
    Eventually.holds(
        "earlier importers are gone", () -> !source.ask("CLIENT LIST").contains("flags=S"));
    int slot = SlotImports.slot(key);
    RespSocket importer = target.connect();
    importer.send(
        String.format(
            Locale.ROOT,
            "CLUSTER MIGRATION IMPORT %d %d\r\nCLIENT PAUSE 60000 WRITE\r\n",
            slot,
            slot));
    String id = importer.reply().substring(4, 44);
    assertEquals("+OK|", importer.reply());
    source.await("CLIENT LIST", "flags=S");
    // Exports run in order.
    try (SourceLink later = openImport()) {
      later.beginFullSync();
    }
    return id;
  }

  private SourceLink openImport() throws IOException {
    ServerAddress address = new ServerAddress("127.0.0.1", source.port, false, null, null, null);
    return SourceLink.openWithSlots(
        RespClient.connect(address, 30_000), SlotSet.of(SLOT, SLOT), FeatureVersion.LATEST);
  }

  private long saves() throws IOException {
    return Long.parseLong(
        source.ask("INFO persistence").replaceAll("(?s).*rdb_saves:(\\d+).*", "$1"));
  }

  @Test
  void writesOfAllKindsDuringTheCopyArrive() throws Exception {
    String id;
    try (RandomWriter writer = new RandomWriter(source.port, 22, 1).withoutShortLived()) {
      writer.write(150);
      id = beginPausedMove("t");
      writer.write(400);
    }
    fillStream("{t}stream", 20, 1);
    source.run("HSETEX {t}hash EX 5000 FIELDS 2 a 1 b 2", "HSETEX {t}hash KEEPTTL FIELDS 1 a 3");
    List<String> queries =
        List.of("DEBUG DIGEST", "XINFO STREAM {t}stream FULL", "HPEXPIRETIME {t}hash FIELDS 2 a b");
    String ignored = "radix-tree-\\w+|seen-time|active-time|iids-duplicates";
    List<String> before = answers(source, queries, ignored);
    assertContains("connected_slaves:2", source.ask("INFO replication"));

    target.run("CLIENT UNPAUSE");
    finishMove(target, "t", id);

    assertIterableEquals(before, answers(target, queries, ignored));
    move(source, "t");
  }

  @Test
  void aShardCanBeDrainedAndRefilled() throws Exception {
    source.run("SET go 1", "SET stay 2");
    long saves = saves();
    for (List<TestNode> move : List.of(List.of(source, target), List.of(target, source))) {
      TestNode from = move.getFirst();
      TestNode to = move.getLast();
      finishMove(to, "go", to.ask("CLUSTER MIGRATION IMPORT 0 16383").substring(4, 44));
      from.awaitStoredKeys(0);
      assertEquals(":2|", to.ask("DBSIZE"));
      assertContains("cluster_state:ok", from.ask("CLUSTER INFO"));
    }
    assertEquals(saves, saves(), "a move takes no snapshot");
  }

  @Test
  void theSourceSendsOnlyTheRequestedSlots() throws Exception {
    assertContains("-ERR", connect(source).ask("REPLCONF slot-filter 5-16384"));
    source.run("SET go 1", "SET stay 1");
    List<String> keys = new ArrayList<>();
    try (SourceLink link = openImport()) {
      link.beginFullSync();
      RdbReader reader = RdbReader.of(link.snapshot(), RdbLimits.DEFAULT, ModulePolicy.FAIL);
      reader.read(
          new KeyVisitor() {
            @Override
            protected void begin(RdbKey key, Kind kind, long count) {
              keys.add(new String(key.name(), UTF_8));
            }
          });
      link.endFullSync(reader.unconsumed());
      link.acknowledge(link.offset());
      source.run("SET {stay}later 1", "SET {go}later 1");
      while (!keys.contains("{go}later")) {
        byte[][] command = link.next();
        if (SourceLink.name(command).equals("SET")) {
          keys.add(new String(command[1], UTF_8));
        }
      }
    }
    assertEquals(List.of("go", "{go}later"), keys);
  }

  @Test
  void smallAndLargeValuesKeepAllTheirParts() throws Exception {
    List<String> queries = new ArrayList<>();
    for (int size : new int[] {20, 1500}) {
      String stream = "{go}s" + size;
      String hash = "{go}h" + size;
      fillStream(stream, size, 1000);
      repeat(hash, size, "'HSET', KEYS[1], i, string.rep('v', 1000)");
      source.run("HEXPIRE " + hash + " 5000 FIELDS 2 1 20", "EXPIRE " + hash + " 9000");
      queries.add("XINFO STREAM " + stream + " FULL COUNT 0");
      queries.add("PEXPIRETIME " + stream);
      queries.add("HPEXPIRETIME " + hash + " FIELDS 3 1 2 20");
      queries.add("PEXPIRETIME " + hash);
      queries.add("HLEN " + hash);
    }
    assertSameAfterMove(queries, "radix-tree-\\w+");
    String length = target.ask("XLEN {go}s1500");
    target.run("XADD {go}s1500 IDMP producer message * f v");
    assertEquals(length, target.ask("XLEN {go}s1500"));
  }

  @Test
  @Tag("long")
  void aVeryLongPendingListIsKept() throws Exception {
    fillStream("go", 8200, 1);
    // Together these exceed what one RESTORE carries, before the group with the special cases.
    for (int i = 0; i < 8; i++) {
      source.run("XGROUP CREATE go a" + i + " 0");
      repeat("go", 1, "'XREADGROUP', 'GROUP', 'a" + i + "', 'c', 'STREAMS', KEYS[1], '>'");
    }
    assertSameAfterMove(
        List.of("XINFO STREAM go FULL COUNT 20"), "radix-tree-\\w+|seen-time|active-time");
  }

  private void repeat(String key, int times, String arguments) throws IOException {
    source.run(
        String.format(
            Locale.ROOT,
            "EVAL \"for i = 1, %d do redis.call(%s) end\" 1 %s",
            times,
            arguments,
            key));
  }

  private void fillStream(String key, int entries, int valueBytes) throws IOException {
    repeat(key, entries, "'XADD', KEYS[1], i .. '-0', 'f', string.rep('v', " + valueBytes + ")");
    for (String command :
        List.of(
            "XGROUP CREATE # g 0",
            "XGROUP CREATECONSUMER # g never-active",
            "XREADGROUP GROUP g second COUNT 6 STREAMS # >",
            "XREADGROUP GROUP g first COUNT 6 STREAMS # >",
            "XCLAIM # g first 0 3-0 TIME 12345 RETRYCOUNT 9",
            "XNACK # g FAIL IDS 2 8-0 4-0",
            "XDEL # 2-0 8-0",
            "XTRIM # MINID 2",
            "XCFGSET # IDMP-DURATION 5000",
            "XADD # IDMP producer message * f v",
            "XADD # IDMP producer message * f v",
            "EXPIRE # 9000")) {
      source.run(command.replace("#", key));
    }
  }

  private void assertSameAfterMove(List<String> queries, String ignoredFields) throws Exception {
    List<String> before = answers(source, queries, ignoredFields);
    move(target, "go");
    assertIterableEquals(before, answers(target, queries, ignoredFields));
    assertIterableEquals(before, answers(targetReplica, queries, ignoredFields));
  }

  private static List<String> answers(TestNode node, List<String> queries, String ignoredFields)
      throws IOException {
    List<String> parts = new ArrayList<>();
    RespSocket client = node.connect("READONLY");
    for (String query : queries) {
      String reply = client.ask(query);
      assertFalse(reply.startsWith("-"), reply);
      parts.addAll(
          List.of(reply.replaceAll("(" + ignoredFields + ")\\|:\\d+", "").split("\\$", -1)));
    }
    return parts;
  }
}
