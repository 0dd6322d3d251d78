package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.checkpoint.ShardSeed;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Cluster-wide users and parameters on real nodes. */
@NullMarked
@Timeout(180)
@Tag("cluster")
class CatalogTest {
  private static final String OK = "+OK|";
  private static final String LOW = "0-8191";
  private static final String HIGH = "8192-16383";

  @Test
  void changesReachEveryNodeAndOutliveTheHomeShard(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode home = cluster.addShard(LOW, 1).getFirst();
      List<TestNode> other = cluster.addShard(HIGH, 3);
      cluster.start();
      assertFanOutWorks(cluster.nodes());
      assertConcurrentChangesAllHold(cluster.nodes());
      assertEquals(OK, home.ask("CONFIG SET maxmemory-policy volatile-ttl maxclients 77"));

      home.stop();
      TestCluster.awaitPrimary(other).stop();
      TestNode successor = TestCluster.awaitPrimary(other);

      assertEquals(OK + OK, successor.ask("AUTH app new", "SET foo 1"));
      assertContains("volatile-ttl", successor.ask("CONFIG GET maxmemory-policy"));
      assertFalse(successor.ask("CONFIG GET maxclients").contains("|77|"));
      assertContains(
          "-ERR No confirmation from the home shard " + home.shardId,
          successor.ask("ACL DELUSER app"));
    }
  }

  private static void assertFanOutWorks(List<TestNode> nodes) {
    assertEquals(OK, nodes.getLast().ask("ACL SETUSER app on >old ~* +set"));
    for (TestNode node : nodes) {
      assertEquals(OK + OK, node.ask("ACL SETUSER app <old >new (+get ~a)", "AUTH app new"));
      assertContains("selectors|*1|", node.ask("ACL GETUSER app"));
      assertContains("does not exist", node.ask("ACL SETUSER app <typo"));
      assertEquals(
          OK
              + "+QUEUED|".repeat(6)
              + "*6|+OK|$1|a|:1|-ERR Error in ACL SETUSER modifier 'x': Syntax error|"
              + "+OK|*2|$7|timeout|$3|900|+PONG|",
          node.ask(
              "MULTI",
              "ACL SETUSER brief",
              "ECHO a",
              "ACL DELUSER brief nobody",
              "ACL SETUSER app x",
              "CONFIG SET timeout 900",
              "CONFIG GET timeout",
              "EXEC",
              "PING"));
      assertEquals("*2|$3|app|$7|default|", node.ask("ACL USERS"));
    }
  }

  private static void assertConcurrentChangesAllHold(List<TestNode> nodes) throws IOException {
    List<RespSocket> clients = new ArrayList<>();
    for (TestNode node : nodes) {
      clients.add(new RespSocket(node.port));
      clients.getLast().send("ACL SETUSER shared ~" + node.name + "\r\n");
    }
    for (RespSocket client : clients) {
      try (client) {
        assertEquals(OK, client.reply());
      }
    }
    nodes.forEach(
        node -> assertContains("~" + node.name, nodes.getFirst().ask("ACL GETUSER shared")));
  }

  @Test
  @Tag("long")
  void aNewShardGetsTheCatalogAndIsNamedWhileItIsDown(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode home = cluster.addShard("0-16383", 1).getFirst();
      cluster.start();
      assertEquals(
          OK.repeat(3),
          home.ask(
              "ACL SETUSER shop on >pw ~* +@all",
              "ACL SETUSER default -set",
              "CONFIG SET maxmemory-policy volatile-lru"));
      TestNode added = cluster.addShard("", 1).getFirst();
      cluster.start();
      assertEquals(OK, added.ask("AUTH shop pw"));
      assertContains("-NOPERM", added.ask("SET foo 1"));
      assertContains("volatile-lru", added.ask("CONFIG GET maxmemory-policy"));

      assertEquals(OK, home.ask("SAVE"));
      added.stop();
      home.stop();
      home.start();
      TestCluster.awaitPrimary(List.of(home));
      assertContains("volatile-lru", home.ask("CONFIG GET maxmemory-policy"));
      assertEquals(
          "-ERR The change is stored, but shard " + added.shardId + " (n1) has not confirmed it|",
          home.ask("ACL DELUSER shop"));

      cluster.start();
      assertContains("-WRONGPASS", added.ask("AUTH shop pw"));
      assertEquals(OK, added.ask("CONFIG SET requirepass sesame"));
      assertEquals("-NOAUTH Authentication required.|" + OK, home.ask("PING", "AUTH sesame"));
    }
  }

  @Test
  @Tag("long")
  void shardsWithDifferentUsersKeepThemUntilAReset(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode home = cluster.addShard(LOW, 1).getFirst();
      TestNode other = cluster.addShard(HIGH, 1).getFirst();
      // With different secrets the catalog stays inactive, as it does beside an earlier release.
      String secret = secretDirective(root, "a");
      home.start(secret);
      other.start(secretDirective(root, "b"));
      cluster.nodes().forEach(node -> node.await("INFO raft", "raft_state:leading"));
      assertEquals(OK + OK, home.ask("ACL SETUSER app on >pw ~* +@all", "ACL SETUSER left on >pw"));
      assertEquals(
          OK + OK, other.ask("ACL SETUSER app on >pw ~* +get", "ACL SETUSER right on >pw +@all"));
      assertContains("catalog_state:inactive", home.ask("INFO catalog"));
      assertRevocationsNameTheOtherShard(home, other);

      other.stop();
      cluster.start(secret);

      assertContains("catalog_conflict_users:app,left,right", home.ask("INFO catalog"));
      assertContains("-WRONGPASS", other.ask("AUTH left pw"));
      assertContains("-WRONGPASS", home.ask("AUTH right pw"));
      assertContains("-NOPERM", other.ask("AUTH right pw", "ACL SETUSER more on nopass +@all"));
      assertContains(other.shardId + " (n1) keeps different", home.ask("ACL SETUSER app -del"));
      assertContains("-NOPERM", other.ask("AUTH app pw", "SET foo 1"));
      assertContains(home.shardId + " (n0) keeps different", other.ask("ACL SETUSER app off"));
      assertContains("-WRONGPASS", other.ask("AUTH app pw"));

      assertEquals(
          OK + ":1|", home.ask("ACL SETUSER app reset on >pw ~* +set", "ACL DELUSER left right"));
      assertEquals(home.ask("ACL LIST"), other.ask("ACL LIST"));
      assertContains("catalog_conflict_shards:\r", home.ask("INFO catalog"));
    }
  }

  private static void assertRevocationsNameTheOtherShard(TestNode node, TestNode other) {
    node.await("CLUSTER INFO", "cluster_state:ok");
    assertEquals(OK + OK, node.ask("ACL SETUSER u reset on nopass -@all", "ACL SETUSER u +get ~*"));
    for (String change :
        List.of("SETUSER u >pw", "SETUSER u -get", "SETUSER u OFF", "DELUSER u", "DELUSER right")) {
      assertContains("repeated there: " + other.shardId + "|", node.ask("ACL " + change));
    }
    assertEquals("$-1|", node.ask("ACL GETUSER u"));
  }

  private static String secretDirective(Path root, String letter) throws IOException {
    Files.writeString(root.resolve(letter), letter.repeat(32));
    return "cluster-secret-file ../" + letter;
  }

  @Test
  void repliesKeepTheirPlace(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode node = cluster.addShard("0-16383", 1).getFirst();
      cluster.start();
      String large = "$300001|" + "\0".repeat(300_000) + "x|";
      assertEquals(
          ":300001|" + OK + "+QUEUED|".repeat(5) + "*5|" + OK + large + ":0|" + large + ":1|",
          node.ask(
              "SETRANGE k 300000 x",
              "MULTI",
              "ACL SETUSER self on >pw +@all",
              "GET k",
              "ACL DELUSER nobody",
              "GET k",
              "DEL k",
              "EXEC"));
      try (RespSocket client = new RespSocket(node.port)) {
        assertEquals("+PONG|", client.ask("CLIENT REPLY SKIP\r\nACL SETUSER quiet\r\nPING"));
        client.send("ACL DELUSER quiet\r\n");
        client.halfClose();
        assertEquals(":1|", client.reply());
      }
      assertEquals(OK + ":1|", node.ask("AUTH self pw", "ACL DELUSER self"));
    }
  }

  @Test
  void aclLoadReplacesTheUsersOfEveryShard(@TempDir Path root) throws Exception {
    Path file = Files.writeString(root.resolve("users.acl"), "user old on >pw\n");
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode home = cluster.addShard(LOW, 1).getFirst();
      TestNode other = cluster.addShard(HIGH, 1).getFirst();
      cluster.start("aclfile ../users.acl");
      Files.writeString(file, "user new on >pw\n");
      assertEquals(OK, other.ask("ACL LOAD"));
      assertEquals("*2|$7|default|$3|new|" + OK, home.ask("ACL USERS", "ACL LOAD"));
    }
  }

  @Test
  void snapshotsDropOldTombstonesAndRestoresDropTheCatalog(@TempDir Path root) throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode node = cluster.addShard("0-16383", 1).getFirst();
      cluster.start("user configured on >pw");
      assertEquals(":1|", node.ask("ACL DELUSER configured"));
      for (int i = 0; i < 100; i++) {
        assertEquals(":0|", node.ask("ACL DELUSER temporary" + i));
      }
      assertEquals("*1|$7|default|" + OK + OK, node.ask("ACL USERS", "SET k v", "SAVE"));
      Path snapshot;
      try (Stream<Path> files = Files.list(node.directory.resolve("snapshots"))) {
        snapshot = files.filter(file -> file.toString().endsWith(".rdb")).findFirst().orElseThrow();
      }
      // The head, the shard, the configured user's entry, and 65 recent tombstones.
      assertEquals(68, countFields(snapshot, "engram-state-catalog"));
      assertEquals(1, countFields(snapshot, "engram-user"));

      Path seeds = root.resolve("seeds");
      ShardSeed.Target target =
          new ShardSeed.Target(new UUID(1, 1), new UUID(1, 2), SlotSet.ALL, List.of(seeds));
      ShardSeed.plant(List.of(snapshot), 1, List.of(target), 1000, ShardSeed.Terms.NONE);
      assertEquals(0, countFields(seeds.resolve("seed.rdb"), "engram-state-catalog"));
      assertEquals(0, countFields(seeds.resolve("seed.rdb"), "engram-user"));
    }
  }

  private static int countFields(Path rdb, String name) throws IOException {
    return Files.readString(rdb, StandardCharsets.ISO_8859_1).split(name, -1).length - 1;
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }
}
