package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.exec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests across three shards. Node 0 has the key b, node 1 has c, and node 2 has a and d. */
@Tag("cluster")
@SharedFixture
class TransactionsTest {
  private static TestCluster cluster;

  private final RespSocket client = cluster.endpoint(0);
  private final RespSocket other = cluster.endpoint(1);

  TransactionsTest() throws IOException {
    check(other, "FLUSHALL", "+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 3);
    cluster.startShards("0-5460", "5461-10922", "10923-16383");
    cluster.awaitLatestVersion();
    check(cluster.endpoint(0), "CONFIG SET atomic-multi-key yes", "+OK|");
  }

  @AfterEach
  void disconnect() throws IOException {
    cluster.disconnectClients();
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @Test
  void aTransactionSeesItsOwnWritesOnAllShards() throws Exception {
    assertEquals(
        "*7|+OK|:1|:2|+PONG|*3|$1|2|$1|1|$-1|-WRONGTYPE Operation against a key holding the wrong"
            + " kind of value|:1|",
        exec(client, "SET a 1; INCR b; INCR a; PING; MGET a b c; LPUSH a x; RPUSH c x"));
    check(other, "MGET a b; LRANGE c 0 -1; EXISTS a b c d", "*2|$1|2|$1|1|*1|$1|x|:3|");
    assertEquals("*4|+OK|+OK|+OK|:3|", exec(client, "SELECT 1; SET a 1; SELECT 0; DEL a b c"));
    check(client, "DBSIZE; SELECT 1; MOVE a 2; SELECT 2; GET a", ":0|+OK|:1|+OK|$1|1|");
    checkContains(client, "SELECT 0; MULTI; SET a 1; SET b 1; NOPE; EXEC", "-EXECABORT");
    checkContains(cluster.direct(0), "MSET a 1 b 1", "-CROSSSLOT");
  }

  @Test
  void aChangeOfAnyWatchedKeyFailsTheTransaction() throws Exception {
    for (String key : List.of("a", "b", "c")) {
      check(client, "WATCH a b; WATCH c", "+OK|+OK|");
      check(other, "SET " + key + " 1", "+OK|");
      assertEquals("*-1|", exec(client, "SET b 2"));
    }
    check(client, "WATCH a b c", "+OK|");
    assertEquals("*1|:2|", exec(client, "INCR b"));
    check(client, "WATCH a", "+OK|");
    assertEquals("*2|+OK|+OK|", exec(other, "SET b 1; SET a 2"));
    assertEquals("*-1|", exec(client, "SET a 3"));
    check(client, "WATCH a b; UNWATCH; SET b 3", "+OK|+OK|+OK|");
    assertEquals("*2|$1|2|$1|3|", exec(client, "GET a; GET b"));
  }

  @Test
  void aSecondWatchDoesNotHideALostOne() throws Exception {
    String key = "moving";
    check(client, "WATCH b " + key, "+OK|");
    int owner = SlotImports.slot(key) / 5461;
    cluster.move(key, owner == 1 ? 2 : 1);
    check(other, "SET " + key + " 1", "+OK|");
    check(client, "WATCH a " + key, "+OK|");
    assertEquals("*-1|", exec(client, "SET b 1"));
  }

  @Test
  void aClientThatHasClosedItsSideGetsWhatNeedsNoWait() throws Exception {
    check(other, "RPUSH c job", ":1|");
    client.send("BLPOP a b c 0\r\nBLPOP a b c 0\r\n");
    client.halfClose();
    assertEquals("*2|$1|c|$3|job|", client.reply());
    assertEquals("", client.rest());
    check(other, "RPUSH c next; LLEN c", ":1|:1|");
  }

  /** Node 1 delays the pop, and node 2 the link that carries the request. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aClientThatHasClosedItsSideGetsTheElementOfASlowPop(int slowNode) throws Exception {
    check(other, "RPUSH c job", ":1|");
    CompletableFuture<?> stall = cluster.node(slowNode).stall(Duration.ofMillis(400));
    client.send("BLPOP a b c 0\r\n");
    client.halfClose();
    assertEquals("*2|$1|c|$3|job|", client.reply());
    stall.get();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SUNIONSTORE c a b",
        "ZUNIONSTORE c 2 a b",
        "SORT a ALPHA BY b* STORE c",
        "COPY a c"
      })
  void aSlowRequestThatSetsNoTtlRunsOnce(String request) throws Exception {
    check(client, "SADD a x; SADD b y; CONFIG RESETSTAT", ":1|:1|+OK|");
    CompletableFuture<?> stall = cluster.node(2).stall(Duration.ofMillis(200));
    checkContains(client, request + "; EXISTS c", "|:1|");
    stall.get();
    for (int node = 0; node < 3; node++) {
      checkContains(cluster.direct(node), "INFO everything", "transactions_restarts:0");
    }
  }

  @Test
  void everyWayOfCrossingShardsGivesTheResultOfOneServer() throws Exception {
    check(client, "SET a x EX 100; RENAME a b; TTL b; EXISTS a", "+OK|+OK|:100|:0|");
    check(client, "MSETNX a 1 b 2; DEL b; MSETNX a 1 b 2; DEL a b", ":0|:1|:1|:2|");
    check(client, "RPUSH c 1 2 3; LMOVE c a LEFT RIGHT; RPOPLPUSH c a", ":3|$1|1|$1|3|");
    check(client, "LMPOP 3 b a c LEFT COUNT 5", "*2|$1|a|*2|$1|3|$1|1|");
    check(client, "MSET w2 9 o2 two; SORT c BY w* GET o* STORE b", "+OK|:1|");
    check(client, "SET d2 old; SORT c GET d* STORE d2; LPOP d2", "+OK|:1|$3|old|");
    check(client, "BRPOP a b 0; DEL c", "*2|$1|b|$3|two|:1|");
    check(client, "SADD a 1 2; SMOVE a b 2; SUNIONSTORE c a b; SINTER b c", ":2|:1|:2|*1|$1|2|");
    checkContains(client, "SET d x; SMOVE a d 1; SMOVE b d 2", "+OK|-WRONGTYPE");
    check(client, "DEL a b; XADD a 1 f v; XADD b 2 f v", ":2|$3|1-0|$3|2-0|");
    check(client, "XREAD STREAMS b a 0 1", "*1|*2|$1|b|*1|*2|$3|2-0|*2|$1|f|$1|v|");
    checkContains(client, "XGROUP CREATE a g 0; XREADGROUP GROUP g c STREAMS a b > >", "-NOGROUP");
    checkContains(client, "XPENDING a g", "*4|:0|");
  }

  @Test
  void aBlockedCommandTakesFromAnyShard() throws Exception {
    check(client, "BLPOP a b c 0.05", "*-1|");
    for (String command : List.of("BLPOP b a c 0", "BLMOVE c a LEFT LEFT 0")) {
      client.send(command + "\r\n");
      cluster.await(command.startsWith("BLPOP") ? 0 : 1, "CLIENT LIST", "flags=b");
      check(other, "RPUSH c job", ":1|");
      assertTrue(client.reply().endsWith("$3|job|"), command);
    }
    check(other, "LRANGE a 0 -1; EXISTS c", "*1|$3|job|:0|");
  }

  @Test
  void aLargeCollectionIsUnchangedUntilTheCommit() throws Exception {
    String members =
        IntStream.range(0, 600).mapToObj(i -> i + " m" + i).collect(Collectors.joining(" "));
    check(client, "ZADD a " + members + "; RPUSH c 1", ":600|:1|");
    assertEquals(
        "*5|:1|*2|$2|m0|$1|0|$1|1|:600|*1|$2|m1|",
        exec(client, "ZADD a 1000 new; ZPOPMIN a; LMOVE c b LEFT LEFT; ZCARD a; ZRANGE a 0 0"));
    check(other, "ZCARD a; ZSCORE a new; ZSCORE a m0", ":600|$4|1000|$-1|");
  }

  @Test
  void eventsAreThoseOfTheOriginalCommand() throws Exception {
    check(client, "SET a 1; CONFIG SET notify-keyspace-events EA", "+OK|+OK|");
    RespSocket events = cluster.endpoint(2);
    events.ask("PSUBSCRIBE __keyevent@0__:*");
    check(client, "RENAME a b; CONFIG SET notify-keyspace-events E$", "+OK|+OK|");
    String both = events.reply() + events.reply();
    assertTrue(both.contains("rename_from|$1|a|") && both.contains("rename_to|$1|b|"), both);
  }

  @Test
  void aCachedValueIsInvalidatedFromAnyShard() throws Exception {
    client.ask("HELLO 3");
    check(client, "CLIENT TRACKING ON; MGET a b", "+OK|*2|_|_|");
    assertEquals("*2|+OK|+OK|", exec(other, "SET c 1; SET b 1"));
    assertEquals(">2|$10|invalidate|*1|$1|b|", client.reply());
  }

  @Test
  void concurrentTransfersKeepTheTotalInEveryRead() throws Exception {
    check(client, "MSET a 0 b 0 c 0 d 0", "+OK|");
    List<Callable<Integer>> clients = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      RespSocket socket = cluster.endpoint(i % 3);
      SplittableRandom random = new SplittableRandom(i);
      clients.add(() -> transfer(socket, random));
    }
    int transfers = 0;
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<Integer> each : threads.invokeAll(clients)) {
        transfers += each.get();
      }
    }
    check(client, "INCRBY count 0", ":" + transfers + "|");
  }

  private static int transfer(RespSocket socket, SplittableRandom random) throws IOException {
    int transfers = 0;
    for (int round = 0; round < 30; round++) {
      char from = (char) ('a' + random.nextInt(4));
      char to = (char) ('a' + random.nextInt(4));
      String watch = random.nextInt(4) == 0 ? socket.ask("WATCH " + to + " " + from) : "";
      String reply = exec(socket, "DECR " + from + "; INCR " + to + "; INCR count");
      assertTrue(reply.startsWith("*3|") || (!watch.isEmpty() && reply.equals("*-1|")), reply);
      transfers += reply.startsWith("*3|") ? 1 : 0;
      String[] read = socket.ask("MGET a b c d").split("\\|", -1);
      assertEquals(0, IntStream.of(2, 4, 6, 8).map(i -> Integer.parseInt(read[i])).sum());
    }
    return transfers;
  }
}
