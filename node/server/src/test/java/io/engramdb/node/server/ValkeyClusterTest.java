package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Valkey's cluster commands on three shards. Each test moves slots that no other relies on. */
@NullMarked
@SharedFixture
@Tag("long")
class ValkeyClusterTest {
  private static TestCluster cluster;

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 3);
    cluster.startShards("0-4999", "5000-9999", "10000-16383");
    cluster.start();
    for (TestNode node : cluster.nodes()) {
      node.await("CLUSTER INFO", "cluster_state:ok");
    }
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @AfterEach
  void reset() throws IOException {
    check(cluster.endpoint(0), "FLUSHALL", "+OK|");
    cluster.disconnectClients();
  }

  private static String id(int node) {
    return cluster.node(node).ask("CLUSTER MYID").substring(4, 44);
  }

  /** Waits until a node's migrations have ended, and returns their states. */
  private static List<String> outcomes(int node) throws Exception {
    Eventually.holds(
        "the migrations end",
        () -> Collections.disjoint(states(node), List.of("connecting", "replicating")));
    return states(node);
  }

  private static List<String> states(int node) {
    return field(node, "EXPORT", "state");
  }

  private static List<String> field(int node, String operation, String name) {
    return Stream.of(cluster.node(node).ask("CLUSTER GETSLOTMIGRATIONS").split("\\*24", -1))
        .filter(entry -> entry.contains("|" + operation + "|"))
        .map(entry -> List.of(entry.split("\\|", -1)))
        .map(words -> words.get(words.indexOf(name) + 2))
        .toList();
  }

  /** Adds the keys of one page, and returns the next cursor. */
  private static String page(RespSocket client, String request, Collection<String> keys)
      throws IOException {
    String reply = client.ask("CLUSTERSCAN " + request);
    assertTrue(reply.startsWith("*2|"), reply);
    List<String> words = List.of(reply.split("\\|", -1));
    for (int i = 5; i < words.size(); i += 2) {
      keys.add(words.get(i));
    }
    return words.get(2);
  }

  private static List<String> scan(RespSocket client, String options) throws IOException {
    List<String> keys = new ArrayList<>();
    String cursor = "0";
    do {
      cursor = page(client, cursor + " " + options, keys);
    } while (!cursor.equals("0"));
    return keys.stream().sorted().toList();
  }

  @Test
  void aScanMissesNoKeyWhileSlotsMigrate() throws Exception {
    RespSocket client = cluster.endpoint(1);
    List<String> all = IntStream.range(0, 600).mapToObj(i -> "k" + i).sorted().toList();
    check(client, "MSET " + String.join(" v ", all) + " v", "+OK|");
    assertEquals(all, scan(client, "COUNT 7"));

    Set<String> found = new TreeSet<>();
    String cursor = page(client, "0", found);
    assertEquals("0-{06S}-0", cursor);
    checkContains(cluster.direct(1), "CLUSTERSCAN " + cursor, "-MOVED 0 ");
    cursor = page(client, cursor + " COUNT 50", found);
    check(
        cluster.direct(0),
        "CLUSTER MIGRATESLOTS SLOTSRANGE 0 999 1500 1500 NODE %s SLOTSRANGE 2000 2999 NODE %s"
            .formatted(id(1), id(2)),
        "+OK|");
    assertEquals(List.of("success", "success"), outcomes(0));
    while (!cursor.equals("0")) {
      cursor = page(client, cursor, found);
    }
    assertEquals(all, List.copyOf(found));

    assertEquals(List.of("0-999 1500-1500", "2000-2999"), field(0, "EXPORT", "slot_ranges"));
    assertTrue(field(1, "IMPORT", "name").contains(field(0, "EXPORT", "name").getFirst()));
  }

  @Test
  void aScanTakesASlotAPatternAndAType() throws IOException {
    RespSocket client = cluster.endpoint(0);
    check(client, "MSET a 1 {a}s 1 b 1; SADD {a}t 1", "+OK|:1|");
    assertEquals(List.of("a", "{a}s", "{a}t"), scan(client, "SLOT 15495"));
    assertEquals(List.of("{a}t"), scan(client, "TYPE set"));
    assertEquals(List.of("a", "b"), scan(client, "MATCH ?"));
    assertEquals(List.of("{a}s", "{a}t"), scan(client, "MATCH {a}*"));
    assertEquals(15495, SlotImports.slot(page(client, "0 MATCH {a}*", new ArrayList<>())));
    check(
        client,
        "CLUSTERSCAN 5; CLUSTERSCAN 0-{a}-x; CLUSTERSCAN 0-{a}-0 SLOT 1; CLUSTERSCAN 0 SLOT 16384",
        "-ERR Invalid cursor|-ERR Invalid cursor|-ERR Cursor slot mismatch with SLOT argument|"
            + "-ERR Invalid or out of range slot|");
  }

  @Test
  void flushSlotDeletesOneSlotDurably() throws Exception {
    check(
        cluster.direct(2),
        "MSET a 1 {a}b 1; SET foo 1; CLUSTER FLUSHSLOT 15495 ASYNC",
        "+OK|".repeat(3));
    RespSocket client = cluster.direct(2);
    check(client, "KEYS *", "*1|$3|foo|");
    checkContains(client, "CLUSTER FLUSHSLOT 1 x", "syntax error");

    cluster.disconnectClients();
    cluster.stop(2);
    cluster.start(2, List.of(2), "cluster-enabled yes", "cluster-slots 10000-16383");
    cluster.node(2).await("SET foo 2", "+OK|");
    check(cluster.direct(2), "KEYS *", "*1|$3|foo|");
    for (TestNode node : cluster.nodes()) {
      node.await("CLUSTER INFO", "cluster_state:ok");
    }
  }

  @Test
  void migrationsAreCheckedAndCanBeCancelled() throws Exception {
    RespSocket source = cluster.direct(1);
    String migrate = "CLUSTER MIGRATESLOTS SLOTSRANGE ";
    String target = " NODE " + id(2);
    checkContains(source, migrate + "16000 16000" + target, "not served by this node");
    checkContains(source, migrate + "6000 6001 6001 6002" + target, "overlaps");
    checkContains(source, migrate + "6000 6000 NODE " + id(1), "can not be this node");
    checkContains(source, migrate + "6000 6000 NODE x", "Invalid node name: x");
    checkContains(source, migrate + "6000 6000 6001", "syntax error");
    check(source, "CLUSTER CANCELSLOTMIGRATIONS", "-ERR No migrations ongoing|");

    // A paused target neither begins an import nor loads a key. The source therefore withholds
    // its key, in slot 7365, until the import has begun and the target is paused.
    String orders = migrate + "7365 7365" + target + " SLOTSRANGE 7000 7000" + target;
    check(source, "SET c 1; " + orders + "; CLIENT PAUSE 60000 ALL", "+OK|".repeat(3));
    Eventually.holds("an import begins", () -> field(2, "IMPORT", "state").contains("replicating"));
    check(cluster.direct(2), "CLIENT PAUSE 60000 WRITE", "+OK|");
    check(source, "CLIENT UNPAUSE", "+OK|");
    Eventually.holds("a copy runs", () -> states(1).equals(List.of("replicating", "connecting")));

    check(source, "CLUSTER CANCELSLOTMIGRATIONS", "+OK|");
    Eventually.holds(
        "the target gives up",
        () -> field(2, "IMPORT", "message").stream().anyMatch(text -> !text.isEmpty()));
    check(cluster.direct(2), "CLIENT UNPAUSE", "+OK|");
    assertEquals(List.of("cancelled", "cancelled"), outcomes(1));
    checkContains(source, "CLUSTER NODES", "5000-9999");
    check(source, "CLUSTER KEYSLOT c; GET c", ":7365|$1|1|");
  }

  @Test
  void theEndpointMergesLogsAndRefusesWhatOneShardCannotKnow() throws IOException {
    RespSocket client = cluster.endpoint(0);
    String value = "x".repeat(300);
    check(
        client,
        "CONFIG SET commandlog-request-larger-than 200; SET a %s; SET b %s".formatted(value, value),
        "+OK|".repeat(3));
    check(
        client,
        "CONFIG SET commandlog-request-larger-than -1; COMMANDLOG LEN large-request",
        "+OK|:2|");
    assertTrue(client.ask("COMMANDLOG GET 1 large-request").startsWith("*1|*6|"));
    check(client, "COMMANDLOG RESET large-request; COMMANDLOG LEN large-request", "+OK|:0|");

    check(cluster.endpoint(2), "CLIENT SETNAME other; CLIENT LIST NAME nobody", "+OK|$0||");
    checkContains(client, "CLIENT LIST NAME other", " name=other ");
    checkContains(client, "CLIENT KILL IDLE 1", "the filter IDLE is not available");
    checkContains(client, "CLUSTER FLUSHSLOT 1", "cluster support disabled");
  }

  @Test
  void theIdentityIsClusterWide() throws Exception {
    check(cluster.endpoint(0), "CONFIG SET server-identity valkey-9.1", "+OK|");
    for (int node = 0; node < 3; node++) {
      checkContains(cluster.direct(node), "INFO server", "server_mode:cluster");
      checkContains(cluster.endpoint(node), "INFO server", "server_mode:standalone");
      checkContains(cluster.endpoint(node), "HELLO", "|valkey|$7|version|$5|9.1.0|");
    }
  }

  @Test
  void theOnlyNodeOfAShardRefusesASafeShutdown() throws IOException {
    checkContains(cluster.direct(0), "SHUTDOWN SAFE", "no replica would take over");
  }
}
