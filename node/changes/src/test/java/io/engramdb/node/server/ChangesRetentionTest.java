package io.engramdb.node.server;

import static io.engramdb.node.server.ChangeReader.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.server.ChangeReader.Event;
import io.engramdb.node.shard.Shard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cursors across compactions, restarts, failovers and the removal of a shard. */
@NullMarked
@Tag("long")
class ChangesRetentionTest {
  /** Together more than three log segments. */
  private static final int WRITES = 28;

  @TempDir Path root;
  private TestCluster cluster;

  @BeforeEach
  void create() throws IOException {
    cluster = new TestCluster(root, 3);
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @Test
  void aReaderKeepsItsPlaceAndAForgottenCursorExpires() throws Exception {
    cluster.start(0, List.of(0));
    try (ChangeReader active = reader(0).start("NOW MATCH rare");
        ChangeReader forgotten = reader(0).start("NOW")) {
      fill(0);
      assertEquals(List.of(), active.drain(""));
      assertEquals(List.of(), active.drain(""));
      fill(0);
      compactBeyond(0, 10);
      assertTrue(forgotten.error().contains("CURSOREXPIRED"));
      run(active.client(), "SET rare 1");
      assertEquals("[set rare 1]", active.drain("").toString());
      Pipelines.checkContains(cluster.direct(0), "CHANGES START AT 1", "-CURSOREXPIRED");
      cluster.await(0, "INFO changes", "changes_expired_cursors:2");
    }
  }

  @Test
  void aReadThatFailsOnOneShardKeepsItsCursorOnTheOther() throws Exception {
    String otherSlots = "0-7628,7630-16383";
    cluster.startShards("7629", otherSlots);
    fill(0);
    try (ChangeReader reader = reader(0).start("NOW MATCH rare")) {
      assertEquals(List.of(), reader.drain(""));
      fill(0);
      cluster.stop(1);
      assertTrue(reader.error().matches(".*(TRYAGAIN|CLUSTERDOWN).*"));
      compactBeyond(0, 10);

      cluster.start(1, List.of(1), "cluster-enabled yes", "cluster-slots " + otherSlots);
      cluster.await(1, "SET rare 1", "+OK");
      assertEquals("[set rare 1]", reader.drain("").toString());
    }
  }

  @Test
  void retentionKeepsTheLogThroughARestartUntilItsTimeHasPassed() throws Exception {
    cluster.start(0, List.of(0));
    cluster.await(0, "INFO catalog", "catalog_state:active");
    try (ChangeReader reader = reader(0).start("NOW")) {
      Pipelines.checkContains(cluster.direct(0), "CONFIG SET changes-retention 60", "-ERR");
      run(reader.client(), "CONFIG SET changes-retention 1h");
      long beforeMs = System.currentTimeMillis();
      fill(0);
      snapshotTwice(0);
      restart(0);
      reader.moveTo(port(0));
      snapshotTwice(0);
      assertEquals(WRITES, big(reader.start("AT " + beforeMs).drain("")).size());
      run(reader.client(), "CONFIG SET changes-retention 300ms");
      compactBeyond(0, 10);
    }
  }

  @Test
  void aCursorOfAnIdleShardOutlivesItsRecords() throws Exception {
    cluster.start(0, List.of(0));
    try (ChangeReader reader = reader(0).start("NOW")) {
      fill(0);
      snapshotTwice(0);
      reader.start("NOW");
      long index = info(0, "raft", "raft_commit_index");
      // Each start begins a segment, and each read renews the lease.
      for (int i = 0; i < 2; i++) {
        restart(0);
        cluster.await(0, "EXISTS k", ":1");
        snapshot(0);
      }
      Eventually.holds("compacted", () -> info(0, "raft", "raft_first_index") > index + 1);
      reader.moveTo(port(0));
      run(reader.client(), "SET next 1");
      assertEquals("[set next 1]", reader.drain("").toString());
    }
  }

  @Test
  void aLostSnapshotStartsAgainAndAnotherHistoryIsForeign() throws Exception {
    cluster.start(0, List.of(0));
    try (ChangeReader reader = reader(0).start("NOW")) {
      run(reader.client(), "MSET a 1 b 2");
      assertEquals(1, reader.start("SNAPSHOT").read("COUNT 1").size());
      restart(0);
      reader.moveTo(port(0));
      run(reader.client(), "DEL a");
      assertEquals("[reset: flushall in 0-16383, snapshot: set b 2]", reader.drain("").toString());
      cluster.await(0, "INFO changes", "changes_snapshots:0");

      cluster.stop(0);
      Files.move(root.resolve("n0"), root.resolve("old"));
      cluster.start(0, List.of(0));
      cluster.await(0, "MODULE LIST", "ReJSON");
      reader.moveTo(port(0));
      assertTrue(reader.error().contains("CURSORFOREIGN"));
    }
  }

  @Test
  void replicasServeACursorThroughFailoversAndKeepOlderRecordsForEachOther() throws Exception {
    List<Integer> shard = List.of(0, 1, 2);
    for (int node : shard) {
      cluster.start(node, shard, "snapshot-log-size 2mb");
    }
    int primary = cluster.primary();
    int replica = (primary + 1) % 3;
    try (ChangeReader reader = reader(replica).start("NOW");
        ChangeReader old = reader(primary).start("NOW");
        RespClient writer = ChangeReader.connect(cluster.endpointPort(replica))) {
      for (int i = 0; i < 50; i++) {
        run(writer, "INCR n");
        assertEquals(List.of("incr n"), reader.lines());
      }
      // Only the replica knows of a reader.
      String ahead = reader.cursor;
      reader.cursor = old.cursor;
      assertEquals(50, reader.peek("").size());
      fill(primary);
      writeUntilCompactedBeyond(primary, 60);
      assertEquals(WRITES, big(old.drain("")).size());

      reader.cursor = ahead;
      assertEquals(WRITES, big(reader.drain("")).size());
      cluster.stop(primary);
      cluster.primary();
      run(writer, "SET after 1");
      assertTrue(reader.drain("").toString().endsWith("set after 1]"));
    }
  }

  @Test
  void theArchiveServesCompactedRecordsAndRemovedShards() throws Exception {
    for (int node = 0; node < 2; node++) {
      cluster.start(
          node,
          List.of(node),
          "cluster-enabled yes",
          "cluster-slots " + (node == 0 ? "0-7628,7630-16383" : "7629"),
          "snapshot-store file:" + root.resolve("store/shard-" + (node + 1)),
          "archive-interval-ms 200");
    }
    try (ChangeReader reader = reader(0).start("NOW");
        ChangeReader past = reader(0)) {
      long beforeMs = System.currentTimeMillis();
      fill(1);
      compactBeyond(1, 10);
      assertEquals(1, reader.peek("COUNT 1").size());
      assertNotEquals(0, info(1, "changes", "changes_archive_reads"));

      long beforeMoveMs = System.currentTimeMillis();
      cluster.move("k", 0);
      run(reader.client(), "SET k moved");
      cluster.await(1, "ENGRAM ARCHIVE", "+OK");
      cluster.await(0, "ENGRAM FORGET " + "2".repeat(40), "+OK");
      cluster.stop(1);
      List<Event> events = reader.drain("");
      assertEquals(WRITES, big(events).size());
      assertEquals("set k moved", events.getLast().toString());
      assertEquals(events, past.start("AT " + beforeMs).drain(""));
      try (ChangeReader recent = reader(0).start("AT " + beforeMoveMs)) {
        assertEquals(List.of(events.getLast()), recent.drain(""));
      }
    }
  }

  @Test
  void withoutAnArchiveADrainedShardReportsItsReadersUntilTheyHaveFinished() throws Exception {
    cluster.startShards("0-7628,7630-16383", "7629");
    AdminCredentials anonymous = new AdminCredentials(null, null, false, null, null, null);
    try (ChangeReader active = reader(0).start("NOW");
        ChangeReader late = reader(0).start("NOW");
        AdminClient admin = AdminClient.connect("127.0.0.1", port(1), anonymous)) {
      assertEquals(List.of(), active.lines());
      cluster.direct(1).ask("SET k 1");
      cluster.move("k", 0);
      assertEquals(1, admin.status().getAwaitedReaders());
      assertEquals(List.of("set k 1"), active.lines());
      Eventually.holds("no reader is left", () -> admin.status().getAwaitedReaders() == 0);
      cluster.await(0, "ENGRAM FORGET " + "2".repeat(40), "+OK");
      assertTrue(late.error().contains("CURSOREXPIRED"));
    }
  }

  @Test
  void aRepeatedTimeIsRefusedAfterItsStepHasLeftTheLog() throws Exception {
    cluster.start(0, List.of(0));
    try (ChangeReader reader = reader(0).start("NOW")) {
      long twiceMs = stepForthAndBack();
      fill(0);
      compactBeyond(0, 10);
      for (int i = 0; i < 2; i++) {
        cluster.await(0, "CHANGES START AT " + twiceMs, "occurred more than once");
        restart(0);
      }
      reader.moveTo(port(0));
      Eventually.holds("the time has passed", () -> System.currentTimeMillis() > twiceMs + 1000);
      reader.start("NOW");
      run(reader.client(), "SET later 1");
      long laterMs = reader.peek("").getFirst().timeMs();
      assertEquals("[set later 1]", reader.start("AT " + laterMs).drain("").toString());
    }
  }

  @Test
  void startAtReadsTheArchiveAcrossAStep() throws Exception {
    cluster.start(
        0, List.of(0), "snapshot-store file:" + root.resolve("store"), "archive-interval-ms 200");
    try (ChangeReader reader = reader(0).start("NOW")) {
      long beforeMs = System.currentTimeMillis() - 1000;
      run(reader.client(), "SET before 1");
      long twiceMs = stepForthAndBack();
      fill(0);
      compactBeyond(0, 10);
      assertEquals(0, info(0, "changes", "changes_archive_reads"));
      List<Event> events = reader.start("AT " + beforeMs).drain("");
      assertEquals("set before 1", events.getFirst().toString());
      assertEquals(WRITES, big(events).size());
      assertNotEquals(0, info(0, "changes", "changes_archive_reads"));
      cluster.await(0, "CHANGES START AT " + twiceMs, "occurred more than once");
    }
  }

  /** Lets the first node's clock be fast for a moment. Returns a time that will soon come again. */
  private long stepForthAndBack() {
    Function<Shard, Long> steps =
        shard -> {
          assertNotEquals(0, shard.time().correct(System.currentTimeMillis() + 6000));
          long twiceMs = shard.time().currentMs() + 2;
          while (shard.time().currentMs() < twiceMs + 5) {
            Thread.onSpinWait();
          }
          assertNotEquals(0, shard.time().correct(System.currentTimeMillis()));
          return twiceMs;
        };
    return cluster.node(0).onShard(steps);
  }

  private int port(int node) {
    return cluster.node(node).port;
  }

  private ChangeReader reader(int node) throws IOException {
    return new ChangeReader(port(node));
  }

  private void restart(int node) throws Exception {
    cluster.stop(node);
    cluster.start(node, List.of(node));
    cluster.await(node, "INFO raft", "raft_state:leading");
  }

  /** The key k is in slot 7629. */
  private void fill(int node) throws IOException {
    try (RespClient client = ChangeReader.connect(port(node))) {
      for (int i = 0; i < WRITES; i++) {
        client.call("SET", "k", "v".repeat(1 << 20));
      }
    }
  }

  private static List<Event> big(List<Event> events) {
    return events.stream().filter(event -> event.command().getLast().length() > 1000).toList();
  }

  private long info(int node, String section, String field) throws IOException {
    try (RespSocket socket = cluster.direct(node)) {
      return SearchReplies.number(socket.ask("INFO " + section), field + ":(\\d+)");
    }
  }

  private void snapshot(int node) throws Exception {
    cluster.await(node, "SAVE", "+OK");
  }

  private void snapshotTwice(int node) throws Exception {
    for (int i = 0; i < 2; i++) {
      cluster.direct(node).ask("APPEND k x");
      snapshot(node);
    }
  }

  /** A primary with replicas asks for their snapshots only as its log grows. */
  private void writeUntilCompactedBeyond(int primary, long index) throws Exception {
    try (RespClient client = ChangeReader.connect(port(primary))) {
      Eventually.holds(
          "the log is compacted",
          () -> {
            client.call("HSET", "padding", "f".repeat(100_000), "1");
            return info(primary, "raft", "raft_first_index") > index;
          });
    }
  }

  private void compactBeyond(int node, long index) throws Exception {
    snapshotTwice(node);
    Eventually.holds("the log is compacted", () -> info(node, "raft", "raft_first_index") > index);
  }
}
