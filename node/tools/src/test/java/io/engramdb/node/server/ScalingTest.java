package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.MemberStatus;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.base.DataCapacity;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.restore.SeedFile;
import io.engramdb.snapshot.rdb.ModulePolicy;
import io.engramdb.txlog.ratis.RatisLogCluster;
import io.engramdb.txlog.ratis.TestAuthority;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Adding and removing members and shards of real nodes in this JVM. */
@NullMarked
@Timeout(180)
@Tag("cluster")
class ScalingTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String OK = "+OK|";
  private static final String ALL = "0-16383";

  @TempDir Path root;
  private TestCluster cluster;

  @BeforeEach
  void create() {
    cluster = new TestCluster(root);
  }

  @AfterEach
  void close() throws Exception {
    cluster.close();
  }

  private static <T> T admin(TestNode node, Function<AdminClient, T> call) {
    AdminCredentials anonymous = new AdminCredentials(null, null, false, null, null, null);
    try (AdminClient client = AdminClient.connect("127.0.0.1", node.port, anonymous)) {
      return call.apply(client);
    }
  }

  private static boolean changes(TestNode node, Predicate<AdminClient> call) {
    return admin(node, call::test);
  }

  private static Reason refusal(TestNode node, Predicate<AdminClient> call) {
    return assertThrows(AdminException.class, () -> changes(node, call)).reason();
  }

  private TestNode join(TestNode primary, String role, String... directives) throws Exception {
    TestNode node = cluster.addJoining(primary, role);
    node.start(directives);
    primary.await("ENGRAM MEMBERS", "|" + node.name + "|");
    CompletableFuture<String> reply =
        CompletableFuture.supplyAsync(() -> primary.ask("ENGRAM ADD " + node.name));
    RatisLogCluster.await(
        "the catch-up",
        () -> {
          node.maintain();
          return reply.isDone();
        });
    assertEquals(OK, reply.get());
    return node;
  }

  private static void remove(TestNode primary, TestNode node) {
    assertEquals(OK, primary.ask("ENGRAM REMOVE " + node.name));
    node.awaitFailure("was removed from the shard");
    node.stop();
  }

  private static void replacePrimary(TestNode primary, TestNode successor) {
    successor.await("INFO raft", "raft_state:following");
    primary.await("ENGRAM REMOVE " + primary.name, "has handed over");
    remove(TestCluster.awaitPrimary(List.of(successor)), primary);
  }

  private static void awaitNodes(TestNode node, int count) {
    node.await("CLUSTER INFO", "cluster_state:ok");
    node.await("CLUSTER INFO", "cluster_known_nodes:" + count + "\r");
  }

  /** Seeds the node with a value that takes several messages to fetch. */
  private void seed(TestNode node) throws IOException {
    byte[] value = new byte[600_000];
    new Random(1).nextBytes(value);
    Path file = root.resolve("seed.rdb");
    try (DataOutputStream rdb = new DataOutputStream(Files.newOutputStream(file))) {
      rdb.writeBytes("REDIS0009\0\3foo\200");
      rdb.writeInt(value.length);
      rdb.write(value);
      rdb.write(0xff);
      rdb.writeLong(0);
    }
    SeedFile.Shard shard = new SeedFile.Shard(node.shardId, SlotSet.ALL, List.of(node.directory));
    SeedFile.plant(
        List.of(file),
        List.of(shard),
        1,
        DataCapacity.ofMemory(64 << 20),
        ModulePolicy.FAIL,
        (_, _) -> {});
  }

  @Test
  @Tag("long")
  void aVoterWithoutTheSeedDeclinesToLeadAndFetchesItAfterARestart() throws Exception {
    TestNode first = cluster.addShard(ALL, 1).getFirst();
    seed(first);
    cluster.start();
    assertEquals(OK, first.ask("SET bar 1"));
    TestNode second = join(first, "data", "snapshot-fetch-rate 1");
    first.await("FAILOVER TO 127.0.0.1 " + second.port, OK);
    first.await("INFO raft", "raft_promotions:2");
    assertTrue(second.ask("INFO raft").contains("raft_promotions:0"));
    assertEquals(":600000|:2|", first.ask("STRLEN foo", "INCR bar"));

    second.stop();
    second.joins = false;
    second.start();
    RatisLogCluster.await(
        "the seed",
        () -> {
          second.maintain();
          return second.ask("INFO keyspace").contains("keys=2");
        });
    assertEquals("", first.failure + second.failure);
  }

  @Test
  @Tag("long")
  void aShardMovesToAnotherNode() throws Exception {
    TestNode first = cluster.addShard(ALL, 1).getFirst();
    cluster.start();
    assertEquals(":100001|" + OK, first.ask("SETRANGE foo 100000 x", "SET bar 1"));
    assertEquals(Reason.FAILED_PRECONDITION, refusal(first, c -> c.removeMember("n0", LIMIT)));
    assertEquals(Reason.FAILED_PRECONDITION, refusal(first, c -> c.addMember("n1", LIMIT)));
    TestNode second = join(first, "data");
    assertFalse(changes(first, c -> c.addMember("n1", LIMIT)));
    assertEquals(OK + ":1|", first.ask("SET bar 2", "WAIT 1 0"));
    RatisLogCluster.await("readiness", () -> admin(second, AdminClient::status).getPromotable());
    assertTrue(changes(first, c -> c.recordOperation("scaling", LIMIT)));
    replacePrimary(first, second);
    assertFalse(changes(second, c -> c.removeMember("n0", LIMIT)));
    assertEquals(":3|", second.ask("INCR bar"));
    awaitNodes(second, 1);

    MemberStatus status = admin(second, AdminClient::status);
    assertEquals(List.of("n0"), status.getRetiredList());
    assertEquals(first.shardId, status.getCatalog().getHomeShard());
    assertEquals("scaling", status.getCatalog().getOperation());
    assertTrue(status.getUsedMemoryBytes() < status.getMaxMemoryBytes());
    long[] bytes = admin(second, c -> c.slotBytes(LIMIT));
    assertEquals(2, Arrays.stream(bytes).filter(size -> size > 0).count());
    assertTrue(bytes[12182] > 100_000 && bytes[5061] < 10_000, "the slots of foo and bar");
  }

  @Test
  @Tag("long")
  void anEmptyShardIsForgottenForGood() throws Exception {
    TestNode home = cluster.addShard("0-16382", 1).getFirst();
    TestNode other = cluster.addShard("16383", 1).getFirst();
    cluster.start();
    assertEquals(Reason.BUSY, refusal(home, c -> c.removeShard(other.shardId, LIMIT)));
    assertEquals(
        Reason.FAILED_PRECONDITION, refusal(home, c -> c.removeShard(home.shardId, LIMIT)));
    assertEquals(Reason.NOT_FOUND, refusal(home, c -> c.removeShard("f".repeat(40), LIMIT)));
    assertTrue(changes(home, c -> c.importSlots("16383", LIMIT)));
    home.await("ENGRAM FORGET " + other.shardId, OK);
    assertFalse(changes(home, c -> c.removeShard(other.shardId, LIMIT)));
    RatisLogCluster.await(
        "the tombstone",
        () -> admin(other, AdminClient::status).getCatalog().getRemovedShardsCount() == 1);
    assertEquals(Reason.FAILED_PRECONDITION, refusal(other, c -> c.importSlots("0", LIMIT)));
    assertEquals(OK, home.ask("SAVE"));
    home.stop();
    home.start();
    TestCluster.awaitPrimary(List.of(home));
    assertEquals(OK, home.ask("ACL SETUSER late"));
    other.await("ACL USERS", "late");
    awaitNodes(home, 1);
    other.stop();
    assertEquals(":1|", home.ask("ACL DELUSER late"));
  }

  @Test
  @Tag("long")
  void aStandaloneNodeGrowsCompactsFailsOverAndShrinks() throws Exception {
    String[] identity;
    try (LoneNode lone =
        new LoneNode(Files.createDirectory(root.resolve("n0")), "--node-name", "n0")) {
      assertEquals(OK, lone.client.ask("SET kept 1"));
      assertTrue(lone.client.ask("ENGRAM ADD n1").contains("ENGRAM CONFIG"));
      String[] lines = lone.client.ask("ENGRAM CONFIG").split("\\|", -1);
      identity = new String[] {lines[2], lines[4], "cluster-enabled no", "snapshot-log-size 1mb"};
    }
    TestNode first = cluster.addShard(ALL, 1).getFirst();
    first.known = List.of(first);
    cluster.start(identity);
    writeUntilCompacted(first, first);
    TestNode voter = join(first, "log-voter", identity);
    TestNode second = join(first, "data", identity);
    TestNode snapshotter = join(first, "snapshotter", identity);
    writeUntilCompacted(first, second);
    first.stop();
    assertEquals(":2|", TestCluster.awaitPrimary(List.of(second)).ask("INCR kept"));
    first.start(identity);
    first.await("GET kept", "|2|");
    assertEquals("", snapshotter.failure);
    for (TestNode node : List.of(snapshotter, first, voter)) {
      remove(second, node);
    }

    second.stop();
    second.start(identity);
    assertEquals(":3|", TestCluster.awaitPrimary(List.of(second)).ask("INCR kept"));
    writeUntilCompacted(second, second);
  }

  private static long firstIndex(TestNode node) {
    return Long.parseLong(
        node.ask("INFO everything").replaceFirst("(?s).*first_index:(-?\\d+).*", "$1"));
  }

  private static void writeUntilCompacted(TestNode primary, TestNode observed) {
    long before = Math.max(0, firstIndex(observed));
    String write = "SET filler " + "x".repeat(60_000);
    RatisLogCluster.await(
        "compaction",
        () -> {
          assertEquals(OK, primary.ask(write));
          return firstIndex(observed) > before;
        });
  }

  @Test
  @Tag("long")
  void shardsAddedUnderTlsFindEachOtherWithoutTheirFirstMembersAndTheHome() throws Exception {
    new TestAuthority(root).issue("node", "/CN=node", 1, "subjectAltName=IP:127.0.0.1");
    Files.writeString(root.resolve("secret"), "s".repeat(32));
    String[] secure = {
      "tls-cluster yes",
      "tls-ca-cert-file " + root.resolve("ca.crt"),
      "tls-cert-file " + root.resolve("node.crt"),
      "tls-key-file " + root.resolve("node.key"),
      "cluster-secret-file ../secret",
      "masteruser mover",
      "masterauth pw"
    };
    TestNode home = cluster.addShard(ALL, 1).getFirst();
    cluster.start(secure);
    assertEquals(OK + OK, home.ask("SET foo 1", "ACL SETUSER mover on >pw ~* &* +@all"));
    List<TestNode> added =
        List.of(cluster.addShard("", 1).getFirst(), cluster.addShard("", 1).getFirst());
    added.forEach(node -> node.known = List.of(home, node));
    cluster.start(secure);
    added.forEach(node -> awaitNodes(node, 3));
    assertTrue(added.getFirst().ask("CLUSTER MIGRATION IMPORT 12182 12182").startsWith("$40"));
    added.getFirst().await("CLUSTER MIGRATION STATUS ALL", "completed");

    List<TestNode> successors = new ArrayList<>();
    for (TestNode node : added) {
      successors.add(join(node, "data", secure));
      replacePrimary(node, successors.getLast());
    }
    assertEquals(OK, home.ask("ACL SETUSER barrier"));
    cluster.close();
    for (TestNode node : successors) {
      node.start(secure);
    }
    successors.getLast().await("GET foo", "-MOVED 12182 127.0.0.1:" + successors.getFirst().port);
    assertEquals(OK + ":2|", successors.getFirst().ask("AUTH mover pw", "INCR foo"));
  }
}
