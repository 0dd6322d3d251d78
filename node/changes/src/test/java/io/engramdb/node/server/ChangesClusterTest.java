package io.engramdb.node.server;

import static io.engramdb.node.server.ChangeReader.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.server.ChangeReader.Event;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** CHANGES while slots move between three shards. The keys b, c and a begin on shards 0, 1, 2. */
@NullMarked
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharedFixture
class ChangesClusterTest {
  private static final String NO_SHARD = "9".repeat(40);

  private TestCluster cluster;
  private RespClient client;
  private ChangeReader reader;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 3);
    cluster.startShards("0-5000", "5001-10000", "10001-16383");
    for (int node = 0; node < 3; node++) {
      cluster.await(node, "MODULE LIST", "ReJSON");
    }
    client = ChangeReader.connect(cluster.endpointPort(0));
  }

  @BeforeEach
  void empty() throws Exception {
    run(client, "FLUSHALL");
    reader = new ChangeReader(cluster.node(1).port).start("NOW");
  }

  @AfterEach
  void disconnect() throws IOException {
    reader.close();
    cluster.disconnectClients();
  }

  @AfterAll
  void stop() throws IOException {
    client.close();
    cluster.close();
  }

  @Test
  void aReadSeesTheAcknowledgedWritesOfEveryShard() throws Exception {
    run(client, "SET a 1; SET b 1; SET c 1");
    assertEquals(Set.of("set a 1", "set b 1", "set c 1"), Set.copyOf(reader.lines()));
    run(client, "SET a 2; SET a 3; SET b 2; SET b 3; SET c 2; SET c 3");
    Set<String> first = new HashSet<>();
    for (int i = 0; i < 3; i++) {
      reader.read("COUNT 1").forEach(event -> first.add(event.toString()));
    }
    assertEquals(Set.of("set a 2", "set b 2", "set c 2"), first, "shards take turns");
  }

  @Test
  void theEventsOfAFurtherDatabaseFollowItsSlot() throws Exception {
    cluster.awaitLatestVersion();
    // Until then, MOVE would run as a transaction, whose events are DEL and SET.
    Eventually.holds("earlier slot moves have ended", () -> !cluster.node(1).exportsSlots());
    try (ChangeReader ofOne = new ChangeReader(cluster.node(0).port).start("NOW SLOTS 8192");
        ChangeReader ofSix = new ChangeReader(cluster.node(0).port).start("NOW SLOTS 6144");
        RespClient writer = ChangeReader.connect(cluster.endpointPort(0))) {
      run(writer, "SELECT 1; MSET a 1 b 2; MOVE a 6; SELECT 6; FLUSHDB; SELECT 1");
      cluster.moveDatabase(1, 2);
      run(writer, "INCR b");
      assertEquals(
          "[mset a 1 b 2 at 8192, move a 6 at 8192, flushdb in 0-16383, incr b at 8192]",
          reader.drain("").toString());
      assertEquals(
          "[mset a 1 b 2 at 8192, del a at 8192, incr b at 8192]", ofOne.drain("").toString());
      assertEquals("[reset: del a at 6144, flushdb in 0-16383]", ofSix.drain("").toString());
      assertEquals(
          "[snapshot: set b 3 at 8192]", ofOne.start("SNAPSHOT SLOTS 8192").drain("").toString());
    } finally {
      cluster.moveDatabase(1, 1);
    }
  }

  @Test
  void theShardsTogetherKeepToCount() throws Exception {
    run(client, "INCR a; INCR b; INCR c; ".repeat(4) + "PING");
    assertEquals(List.of(1, 2, 4, 5, 7), List.of(count(1), count(2), count(4), count(5), count(7)));
  }

  private int count(int wanted) throws IOException {
    return reader.peek("COUNT " + wanted).size();
  }

  @Test
  void blockWakesForAnotherShard() throws Exception {
    RespSocket socket = cluster.direct(1);
    socket.send("CHANGES READ " + reader.cursor + " BLOCK 0\r\n");
    cluster.await(1, "INFO changes", "changes_blocked_readers:1");
    run(client, "SET a woken");
    assertTrue(socket.reply().endsWith("|woken|"));
  }

  @Test
  void aBlockedReaderThatLosesTheCommandGetsNoCursorPastTheWrites() throws Exception {
    RespSocket admin = cluster.direct(1);
    Eventually.holds(
        "the user exists", () -> admin.ask("ACL SETUSER u on nopass +changes ~*").equals("+OK|"));
    RespSocket socket = cluster.direct(1);
    assertEquals("+OK|", socket.ask("AUTH u x"));
    socket.send("CHANGES READ " + reader.cursor + " BLOCK 10000\r\n");
    cluster.await(1, "INFO changes", "changes_blocked_readers:1");
    assertEquals("+OK|", admin.ask("ACL SETUSER u -changes"));
    run(client, "SET a 1");
    assertTrue(socket.reply().startsWith("-NOPERM"));
  }

  @Test
  void aFlushNamesTheSlotsOfItsShardThatTheCursorCovers() throws Exception {
    reader.start("NOW SLOTS 4000-5500");
    cluster.direct(0).ask("FLUSHALL");
    assertEquals(List.of("flushall in 4000-5000"), reader.lines());
  }

  @Test
  void everyKindOfReaderFollowsAKeyThroughMoves() throws Exception {
    run(client, "RPUSH moving 0");
    long timeMs = reader.peek("").getFirst().timeMs();
    try (ChangeReader late = new ChangeReader(cluster.endpointPort(2)).start("SNAPSHOT");
        ChangeReader past = new ChangeReader(cluster.node(0).port)) {
      List<Event> live = new ArrayList<>(reader.read(""));
      int owner = ownerOf("moving");
      for (int i = 1; i <= 4; i++) {
        owner = (owner + (i == 4 ? 2 : 1)) % 3;
        move("moving", owner);
        run(client, "RPUSH moving " + i);
        live.addAll(reader.read(""));
        assertEquals(i + 1, live.size());
      }
      assertEquals(
          IntStream.range(0, 5).mapToObj(i -> "rpush moving " + i).toList(),
          live.stream().map(Event::toString).toList());
      List<Event> copied = late.drain("COUNT 1");
      assertEquals("snapshot: rpush moving 0", copied.getFirst().toString());
      assertEquals(live.subList(1, 5), copied.subList(1, copied.size()));
      assertEquals(live, keyed(past.start("AT " + timeMs).drain("")));
    }
  }

  @Test
  void aCopyGetsPostponedTimesFromEveryShardAndTheExpiryOfAMovedKey() throws Exception {
    reader.start("NOW COPY");
    run(client, "SET a 1 PXAT 4000000000000; SET b 1 PXAT 4000000000000; SET leased 1");
    move("leased", (ownerOf("leased") + 1) % 3);
    run(client, "PEXPIRE leased 1");
    cluster.await(ownerOf("leased"), "EXISTS leased", ":0");
    List<String> lines = reader.drain("").stream().map(Event::toString).toList();
    assertTrue(lines.contains("set a 1 pxat 7155760000000"), lines::toString);
    assertTrue(lines.contains("set b 1 pxat 7155760000000"), lines::toString);
    assertTrue(lines.contains("expiry: del leased"), lines::toString);
  }

  @Test
  void aBatchOnMovedAndOtherSlotsStaysWhole() throws Exception {
    int target = (ownerOf("joining") + 1) % 3;
    move("joining", target);
    cluster.direct(target).ask("FLUSHALL");
    List<Event> events = reader.drain("COUNT 1");
    assertEquals(1, events.size());
    assertTrue(SlotSet.parse("" + events.getFirst().slots()).contains(SlotImports.slot("joining")));
  }

  @Test
  void aFlushOfReleasedSlotsCountsOnceTheyAreReclaimed() throws Exception {
    // A write for an endpoint joins the shard's slots, which the reply to a release reports.
    cluster.awaitLatestVersion();
    run(client, "SET b 1");
    reader.start("NOW SLOTS 0-1");
    RespSocket source = cluster.direct(0);
    String release = "CLUSTER MIGRATION RELEASE 1 " + NO_SHARD + " id";
    Eventually.holds("the slot is released", () -> source.ask(release).equals("+JOINED|"));
    source.ask("FLUSHALL");
    RespSocket waiting = cluster.direct(2);
    waiting.send("CHANGES READ " + reader.cursor + "\r\n");
    source.ask("CLUSTER MIGRATION RECLAIM id");
    assertTrue(waiting.reply().endsWith("|0-1|"));
    assertEquals(List.of("flushall in 0-1"), reader.lines());
  }

  private static List<Event> keyed(List<Event> events) {
    return events.stream().filter(event -> !event.keys().isEmpty()).toList();
  }

  private int ownerOf(String key) throws IOException {
    int node = 0;
    while (cluster.direct(node).ask("EXISTS " + key).startsWith("-MOVED")) {
      node++;
    }
    return node;
  }

  /** Waits until every node has seen the move end, so that the next can begin. */
  private void move(String key, int node) throws Exception {
    cluster.move(key, node);
    for (int other : List.of((node + 1) % 3, (node + 2) % 3)) {
      cluster.await(other, "EXISTS " + key, ":" + cluster.node(node).port + "|");
    }
  }
}
