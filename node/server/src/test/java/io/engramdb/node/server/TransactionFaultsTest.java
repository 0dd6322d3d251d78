package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.exec;
import static io.engramdb.node.server.Pipelines.execReply;
import static io.engramdb.node.server.Pipelines.sendExec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.shard.KeyChangeListener;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.transaction.records.TransactionRecords;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Transactions across three replicated shards, which are named after a key that they own. A test
 * uses the endpoint of a shard whose nodes it leaves running.
 */
@NullMarked
@Tag("long")
@SharedFixture
class TransactionFaultsTest {
  private static final List<Integer> B = List.of(0, 1, 2);
  private static final List<Integer> C = List.of(3, 4, 5);
  private static final List<Integer> A = List.of(6, 7, 8);
  private static final List<List<Integer>> SHARDS = List.of(B, C, A);
  private static final List<String> SLOTS = List.of("0-5460", "5461-10922", "10923-16383");
  private static final long HEAP_BYTES = 256 << 20;
  private static final int LIMIT_BYTES = (int) (HEAP_BYTES / 32);
  private static final String TIMEOUT = "endpoint-timeout-ms 19000";
  private static final String INCREMENTS = "INCR b; INCR c; INCR a";

  private static TestCluster cluster;

  private final RespSocket client = cluster.endpoint(A.getFirst());
  private final RespSocket other = cluster.endpoint(A.getLast());

  TransactionFaultsTest() throws IOException {
    check(other, "FLUSHALL", "+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 9, HEAP_BYTES);
    startStoppedNodes();
    check(cluster.endpoint(0), "CONFIG SET atomic-multi-key yes", "+OK|");
  }

  private static void startNode(int node) throws Exception {
    cluster.start(
        node,
        SHARDS.get(node / 3),
        "cluster-enabled yes",
        "cluster-slots " + SLOTS.get(node / 3),
        "enable-debug-command yes",
        "watchdog-timeout-ms 60000",
        TIMEOUT);
  }

  private static void startStoppedNodes() throws Exception {
    for (int node = 0; node < cluster.nodes().size(); node++) {
      if (!cluster.node(node).isRunning()) {
        startNode(node);
      }
    }
    for (TestNode node : cluster.nodes()) {
      node.await("INFO catalog", "feature_version:" + FeatureVersion.LATEST.number());
      node.await("INFO persistence", "\nloading:0");
      node.await("CLUSTER INFO", "cluster_state:ok");
    }
  }

  @AfterEach
  void nothingIsLeftAndReplicasAgree() throws Exception {
    cluster.disconnectClients();
    startStoppedNodes();
    for (TestNode node : cluster.nodes()) {
      node.run("CLIENT UNPAUSE", "CONFIG SET maxmemory 0 " + TIMEOUT);
    }
    awaitIdle(cluster.nodes());
    for (List<Integer> shard : SHARDS) {
      Eventually.holds(
          "equal digests",
          () ->
              nodes(shard).stream().map(node -> node.ask("DEBUG DIGEST")).distinct().count() == 1);
    }
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  private static void awaitIdle(List<TestNode> nodes) throws Exception {
    for (TestNode node : nodes) {
      Eventually.holds(node.name + " is idle", () -> node.onShard(TransactionFaultsTest::isIdle));
    }
  }

  /** A shard keeps its lock check while it has a draft, prepare, decision, wakeup or job. */
  private static boolean isIdle(Shard shard) {
    return shard.limits().locks == null
        && shard.memory().budget().usedBytes(MemoryBudget.Use.REQUESTS) == 0;
  }

  private static void awaitTransaction(TestNode node) throws Exception {
    Eventually.holds("a transaction", () -> node.onShard(shard -> shard.limits().locks != null));
  }

  private static List<TestNode> nodes(List<Integer> shard) {
    return shard.stream().map(cluster::node).toList();
  }

  private static TestNode primary(List<Integer> shard) {
    return TestCluster.awaitPrimary(nodes(shard));
  }

  private static TestNode replica(List<Integer> shard) {
    return TestCluster.awaitReplicas(nodes(shard)).getFirst();
  }

  private static void failOver(List<Integer> shard) {
    TestNode next = replica(shard);
    primary(shard).await("FAILOVER TO 127.0.0.1 " + next.port, "+OK");
    next.await("INFO raft", "raft_state:leading");
  }

  private static void letTimePass(double seconds) {
    assertEquals("*-1|", primary(A).ask("BLPOP {a}none " + seconds));
  }

  private static List<String> during(ClientLoad.Work work, ClientLoad.Step... steps)
      throws Exception {
    return ClientLoad.during(cluster.endpointPort(A.getFirst()), work, steps);
  }

  /**
   * Sends a transaction, and runs the step while a primary is about to apply its part. If that is
   * the coordinator, the others have prepared and the decision is not logged.
   */
  private static void whileFrozen(
      TestNode node, RespSocket client, String commands, ClientLoad.Step step) throws Exception {
    CompletableFuture<Boolean> frozen = new CompletableFuture<>();
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    KeyChangeListener freezer =
        new KeyChangeListener() {
          @Override
          public void changing(int database, Entry entry) {
            frozen.complete(true);
            resumed.join();
          }
        };
    node.runOnShard(shard -> shard.changes().subscribe(freezer));
    try {
      sendExec(client, commands);
      frozen.get(20, TimeUnit.SECONDS);
      step.run();
    } finally {
      resumed.complete(true);
      node.runOnShard(shard -> shard.changes().unsubscribe(freezer));
    }
  }

  @Test
  void noClientNoticesAPlannedFailover() throws Exception {
    Bank bank = new Bank(client);
    assertEquals(List.of(), during(bank, () -> failOver(B), () -> failOver(C), () -> failOver(A)));
    bank.audit(client);
  }

  @Test
  void aBankAndABlockedClientSurviveTheStopOfAPrimary() throws Exception {
    Bank bank = new Bank(client);
    other.send("BLPOP a b 0\r\n");
    primary(A).await("CLIENT LIST", "flags=b");
    for (String failure : during(bank, () -> primary(B).stop())) {
      assertFalse(failure.startsWith("-") && !failure.startsWith("-TRYAGAIN"), failure);
    }
    bank.audit(client);
    check(client, "RPUSH b job", ":1|");
    assertEquals("*2|$1|b|$3|job|", other.reply());
  }

  @Test
  void aTransactionRunsOnceIfItsCoordinatorFailsBeforeTheDecision() throws Exception {
    TestNode coordinator = primary(B);
    TestNode next = replica(B);
    whileFrozen(
        coordinator,
        client,
        INCREMENTS,
        () -> {
          coordinator.depose(next.name);
          next.await("INFO raft", "raft_state:leading");
          assertEquals("*3|:1|:1|:1|", execReply(client));
          assertEquals("*3|:2|:2|:2|", exec(other, INCREMENTS));
        });
    check(other, "MGET a b c", "*3|$1|2|$1|2|$1|2|");
  }

  @Test
  void theNextPrimaryOfAParticipantAppliesTheDecision() throws Exception {
    TestNode participant = primary(C);
    TestNode next = replica(C);
    whileFrozen(
        participant,
        client,
        INCREMENTS,
        () -> {
          participant.depose(next.name);
          assertEquals("*3|:1|:1|:1|", execReply(client));
        });
    assertEquals("*3|:2|:2|:2|", exec(other, INCREMENTS));
  }

  @Test
  void slotsMoveUnderRequestsAcrossThem() throws Exception {
    Bank bank = new Bank(client);
    int a = cluster.nodes().indexOf(primary(A));
    int c = cluster.nodes().indexOf(primary(C));
    other.send("BLPOP b c 0\r\n");
    assertEquals(List.of(), during(bank, () -> cluster.move("c", a), () -> cluster.move("c", c)));
    bank.audit(client);
    check(client, "RPUSH c job", ":1|");
    assertEquals("*2|$1|c|$3|job|", other.reply());
  }

  @Test
  void aBlockedCommandKeepsWaitingAndItsDeadlineThroughFailovers() throws Exception {
    other.send("BLPOP b c 0\r\n");
    for (List<Integer> shard : List.of(B, C)) {
      client.send("BLPOP {b}timed {c}timed 3\r\n");
      letTimePass(1.5);
      failOver(shard);
      letTimePass(2);
      assertEquals(":1|:1|", primary(C).ask("RPUSH {c}timed late", "DEL {c}timed"));
      assertEquals("*-1|", client.reply());
    }
    check(client, "RPUSH c job", ":1|");
    assertEquals("*2|$1|c|$3|job|", other.reply());
  }

  @Test
  void aFullParticipantRefusesWhatStoresAndAcceptsWhatDeletes() throws Exception {
    check(client, "MSET b 1 c 1; RPUSH {b}list x; RPUSH {c}list y", "+OK|:1|:1|");
    primary(C).run("CONFIG SET maxmemory 1");
    assertTrue(exec(client, "INCR b; INCR c").contains("OOM command not allowed"));
    for (String command :
        List.of("MSET b 2 c 2", "RENAME b c", "LMOVE {b}list {c}list LEFT LEFT")) {
      checkContains(client, command, "-OOM command not allowed");
    }
    check(client, "MGET b c; LLEN {b}list", "*2|$1|1|$1|1|:1|");
    assertEquals("*2|:2|$1|1|", exec(client, "INCR b; GET c"));
    check(client, "BLPOP a {c}list 0; DEL b c", "*2|$7|{c}list|$1|y|:2|");
  }

  @Test
  void aFullParticipantEvicts() throws Exception {
    TestNode full = primary(C);
    check(client, "CONFIG SET maxmemory-policy allkeys-lru", "+OK|");
    try {
      full.await("CONFIG GET maxmemory-policy", "allkeys-lru");
      full.run("CONFIG SET maxmemory 1mb");
      String value = " " + "x".repeat(25_000);
      for (int i = 0; i < 80; i++) {
        check(client, "MSET {b}" + i + " x {c}" + i + value, "+OK|");
      }
      check(client, "STRLEN {c}79", ":25000|");
      assertTrue(Integer.parseInt(full.ask("DBSIZE").replaceAll("\\D", "")) < 50);
    } finally {
      check(client, "CONFIG SET maxmemory-policy noeviction", "+OK|");
    }
  }

  @Test
  void anAbsentShardDelaysOnlyTheTransactionsThatUseIt() throws Exception {
    TestNode coordinator = primary(B);
    nodes(C).forEach(TestNode::stop);
    coordinator.run("CONFIG SET endpoint-timeout-ms 500");
    assertTrue(exec(client, INCREMENTS).startsWith("-CLUSTERDOWN A shard of the transaction"));
    checkContains(client, "MGET b c", "-CLUSTERDOWN");
    check(client, "MGET b a", "*2|$-1|$-1|");
    awaitIdle(nodes(B));
    awaitIdle(nodes(A));

    coordinator.run("CONFIG SET " + TIMEOUT);
    sendExec(client, INCREMENTS);
    awaitTransaction(coordinator);
    assertEquals("*2|:1|:1|", exec(other, "INCR b; INCR a"));
    check(other, "INCR b; INCR a", ":2|:2|");
    startStoppedNodes();
    assertEquals("*3|:3|:1|:3|", execReply(client));
  }

  @Test
  void aLockedKeyDoesNotHoldUpTheRestOfItsBatch() throws Exception {
    List<RespSocket> waiting = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      waiting.add(cluster.endpoint(A.getFirst()));
      check(waiting.getLast(), "GET b", "$-1|");
    }
    check(other, "GET b", "$-1|");
    whileFrozen(
        primary(C),
        client,
        "INCR c; INCR {a}0; INCR {a}1; INCR {a}2",
        () -> {
          sendExec(waiting.get(0), "INCR {b}0; INCR {a}0");
          sendExec(waiting.get(1), "INCR {b}1; INCR {a}1");
          awaitTransaction(primary(B));
          // These two then arrive together at a busy coordinator.
          Semaphore stalled = primary(B).stall();
          sendExec(waiting.get(2), "INCR {b}2; INCR {a}2");
          sendExec(other, "INCR b; INCR a");
          letTimePass(0.2);
          stalled.release();
          assertEquals("*2|:1|:1|", execReply(other));
        });
    for (RespSocket each : waiting) {
      assertEquals("*2|:1|:2|", execReply(each));
    }
  }

  @Test
  void aHotKeySharesItsCommitsAgainAfterADelay() throws Exception {
    int clients = 80;
    int rounds = 10;
    TestNode participant = primary(C);
    List<Callable<Integer>> tasks = new ArrayList<>();
    for (int i = 0; i < clients; i++) {
      RespSocket socket = cluster.endpoint(A.getFirst());
      check(socket, "GET b", "$-1|");
      tasks.add(
          () -> {
            for (int round = 0; round < rounds; round++) {
              assertTrue(exec(socket, "INCR b; INCR c").startsWith("*2|"));
            }
            return rounds;
          });
    }
    long before = recordsOf(participant);
    participant.run("CLIENT PAUSE 1500 WRITE");
    int transactions = 0;
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<Integer> each : threads.invokeAll(tasks)) {
        transactions += each.get();
      }
    }
    // Alone, each would take two records.
    long records = recordsOf(participant) - before;
    assertTrue(records < transactions, records + " records");
    check(client, "INCR b; INCR c", (":" + (transactions + 1) + "|").repeat(2));
  }

  private static long recordsOf(TestNode node) {
    return node.onShard(shard -> shard.position().sequence());
  }

  @Test
  void aboveTheSizeLimitOnlyCommandsThatCanBeSplitRun() throws Exception {
    String value = "x".repeat(LIMIT_BYTES * 3 / 8);
    String mset = Pipelines.request("MSET", "b", "1", "c", value, "{c}2", value, "{c}3", value);
    client.send("MULTI\r\n" + mset + "EXEC\r\n");
    assertTrue(execReply(client).contains("OOM the request is too large"));
    check(client, "DBSIZE", ":0|");

    client.send(mset + "APPEND c y\r\nMGET b c {c}2 {c}3\r\nSET {c}3 z\r\n");
    assertEquals("+OK|:" + (value.length() + 1) + "|", client.reply() + client.reply());
    String values = client.reply().replace(value, "X").replaceAll("\\$\\d+\\|", "");
    assertEquals("*4|1|Xy|X|X|+OK|", values + client.reply());

    assertEquals("*3|:2|:1|:1|", exec(client, "INCR b; COPY c a; COPY {c}2 {a}2"));
    assertTrue(exec(client, "INCR b; GET c; GET {c}2; GET a").contains("OOM the request is too"));
    check(client, "GET b", "$1|2|");
  }

  @Test
  void aClientThatLeavesCommitsItsTransactionAndTakesNoElement() throws Exception {
    whileFrozen(primary(B), client, INCREMENTS, client::close);
    check(other, "MGET a b c", "*3|$1|1|$1|1|$1|1|");
    awaitIdle(cluster.nodes());
    try (RespSocket blocked = cluster.endpoint(A.getFirst())) {
      blocked.send("BLPOP {b}list {c}list 0\r\n");
      awaitTransaction(primary(C));
    }
    awaitIdle(cluster.nodes());
    check(other, "RPUSH {c}list x; LLEN {c}list", ":1|:1|");
  }

  @Test
  void nothingChangesDuringAPause() throws Exception {
    Bank bank = new Bank(client);
    ClientLoad.Step pause =
        () -> {
          check(other, "CLIENT PAUSE 60000 WRITE", "+OK|");
          List<Long> balances = bank.balances(other);
          for (int i = 0; i < 20; i++) {
            assertEquals(balances, bank.balances(other));
          }
          check(other, "CLIENT UNPAUSE", "+OK|");
        };
    assertEquals(List.of(), during(bank, pause, pause, pause));
    bank.audit(client);
  }

  @Test
  void aTransactionThatAPauseInterruptsDoesNotTimeOut() throws Exception {
    TestNode coordinator = primary(B);
    coordinator.run("CONFIG SET endpoint-timeout-ms 2000");
    primary(C).run("CLIENT PAUSE 60000 WRITE");
    sendExec(client, INCREMENTS);
    awaitTransaction(coordinator);
    coordinator.run("CLIENT PAUSE 60000 WRITE");
    letTimePass(2.5);
    check(other, "CLIENT UNPAUSE", "+OK|");
    assertEquals("*3|:1|:1|:1|", execReply(client));
  }

  @Test
  void flushesGetThroughALoadOfTransactions() throws Exception {
    ClientLoad.Work work =
        (socket, _) -> assertTrue(exec(socket, INCREMENTS).matches("\\*3\\|(:\\d+\\|){3}"));
    ClientLoad.Step flush = () -> check(other, "FLUSHALL", "+OK|");
    assertEquals(List.of(), during(work, flush, flush, flush));
  }

  @Test
  void aPreparedKeyExpiresOnlyAfterTheCommit() throws Exception {
    TestNode participant = primary(C);
    check(client, "SET c 1 PX 2000; SET {c}2 1 PX 2000", "+OK|+OK|");
    whileFrozen(
        primary(B),
        client,
        "INCR b; INCR c; PERSIST c; INCR {c}2",
        () -> {
          letTimePass(2.2);
          participant.run("KEYS *", "SCAN 0", "RANDOMKEY");
        });
    assertEquals("*4|:1|:2|:1|:2|", execReply(client));
    check(client, "MGET b c {c}2", "*3|$1|1|$1|2|$-1|");
  }

  @Test
  void waitCoversTheReplicasOfEveryParticipant() throws Exception {
    assertEquals("*3|:1|:1|:1|", exec(client, INCREMENTS));
    check(client, "WAIT 2 0", ":2|");
    replica(C).stop();
    assertEquals("*3|:2|:2|:2|", exec(client, INCREMENTS));
    check(client, "WAIT 1 0", ":1|");
    check(client, "WAIT 2 300", ":1|");
  }

  @Test
  void aUserNeedsPermissionsForItsOwnCommandsOnly() throws Exception {
    check(other, "ACL SETUSER u on >p ~b ~c +@transaction +mset +rename +incr", "+OK|");
    check(client, "AUTH u p; MSET b 1 c 2; RENAME b c; WATCH b c", "+OK|+OK|+OK|+OK|");
    assertEquals("*2|:1|:2|", exec(client, "INCR b; INCR c"));
    checkContains(client, "MSET b 5 a 5", "-NOPERM");
    check(client, "MULTI; INCR b; INCR c", "+OK|+QUEUED|+QUEUED|");
    check(other, "ACL SETUSER u resetkeys ~b", "+OK|");
    checkContains(client, "EXEC", "*2|:2|-NOPERM");
    check(other, "MGET a b c; ACL DELUSER u", "*3|$-1|$1|2|$1|2|:1|");
  }

  @Test
  void aSnapshotKeepsAPrepare() throws Exception {
    whileFrozen(
        primary(B),
        client,
        INCREMENTS,
        () -> {
          for (TestNode node : nodes(C)) {
            Eventually.holds("a prepare", () -> hasPrepare(node));
            node.run("SAVE");
          }
          nodes(C).forEach(TestNode::stop);
          for (int node : C) {
            startNode(node);
          }
          assertTrue(hasPrepare(primary(C)));
        });
    assertEquals("*3|:1|:1|:1|", execReply(client));
    check(other, "MGET a b c", "*3|$1|1|$1|1|$1|1|");
  }

  private static boolean hasPrepare(TestNode node) {
    return node.onShard(shard -> !TransactionRecords.of(shard.keyspaces()).prepares().isEmpty());
  }
}
