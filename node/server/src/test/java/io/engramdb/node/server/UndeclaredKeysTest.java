package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.exec;
import static io.engramdb.node.server.Pipelines.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts that start in place and leave. Node 0 has the key b, node 1 has c, and node 2 has a. */
@NullMarked
@Tag("long")
@SharedFixture
class UndeclaredKeysTest {
  private static final String COUNT_AND_CALL =
      "redis.call('incr', 'b') return redis.call(unpack(ARGV))";

  /** Writes b only while it runs in place, because a worker has other variables. */
  private static final String LIBRARY =
      "#!lua name=lib\\nlocal armed"
          + " redis.register_function('arm', function() armed = true end)"
          + " redis.register_function('leave', function() if armed then"
          + " redis.call('set', 'b', 'undone') redis.call('rpush', '{b}list', 'undone')"
          + " redis.call('publish', 'news', 'undone') end return redis.call('exists', 'a') end)";

  private static TestCluster cluster;

  private final RespSocket client = cluster.endpoint(0);
  private final RespSocket other = cluster.endpoint(1);

  UndeclaredKeysTest() throws IOException {
    check(other, "FLUSHALL", "+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 3, 256 << 20);
    cluster.startShards("0-5460", "5461-10922", "10923-16383");
    cluster.awaitLatestVersion();
  }

  @AfterEach
  void disconnect() throws IOException {
    cluster.disconnectClients();
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  private static String eval(String script, String words) {
    return "EVAL \"" + script + "\" " + words;
  }

  @ParameterizedTest
  @CsvSource({
    "GET a, $1|7|",
    "GET b, $1|1|",
    "MGET a b, *2|$1|7|$1|1|",
    "MSET f 1 {b}x 2, +OK|",
    "RENAME a c, +OK|",
    "SORT {b}list BY nosort GET *, *1|$1|7|",
    "COPY b b DB 2, :1|",
    "MOVE {b}list 1, :1|",
    "SELECT 2, +OK|"
  })
  void everyKindOfScriptMakesAnyCallOnce(String call, String reply) throws Exception {
    client.ask(
        "FUNCTION LOAD REPLACE \"#!lua name=lib\\nredis.register_function('f', function(_, ARGV) "
            + COUNT_AND_CALL
            + " end)\"");
    String flagged = "#!lua flags=no-cluster\\n" + COUNT_AND_CALL;
    for (String script : List.of(eval(COUNT_AND_CALL, ""), eval(flagged, ""), "FCALL f ")) {
      for (String keys : List.of("0 ", "1 b ", "1 c ")) {
        check(client, "FLUSHALL; SET a 7; RPUSH {b}list a", "+OK|+OK|:1|");
        check(client, script + keys + call + "; GET b", reply + "$1|1|");
      }
    }
  }

  @Test
  void aFunctionThatWasReplacedElsewhereKeepsItsPlaceInAPipeline() throws Exception {
    String load =
        "FUNCTION LOAD REPLACE \"#!lua name=lib\\nredis.register_function('f', function(k) return ";
    client.ask(load + "redis.call('incr', k[1]) end)\"");
    // Only the shard of the key c gets the new source, as if the others were behind.
    assertEquals("$3|lib|", cluster.direct(1).ask(load + "redis.call('incr', 'a') end)\""));

    check(client, "FCALL f 1 c; INCR a; FCALL f 1 c; GET a", ":1|:2|:3|$1|3|");
  }

  @Test
  void neitherPcallNorACoroutineSeesTheStop() throws Exception {
    String body = "pcall(coroutine.wrap(function() n = redis.pcall('get', 'a') end)) return n";
    check(client, "SET a 7; EVAL_RO \"local n " + body + "\" 1 b", "+OK|$1|7|");
  }

  @Test
  void aClusterPortStillRefusesAnotherShardsKey() throws Exception {
    checkContains(cluster.direct(0), eval(COUNT_AND_CALL, "1 b GET a"), "non local key");
  }

  @Test
  void aTransactionLeavesWithItsWatches() throws Exception {
    String commands = "INCR b; UNWATCH; " + eval(COUNT_AND_CALL, "1 b INCR a") + "; INCR b";
    check(client, "WATCH b", "+OK|");
    assertEquals("*4|:1|+OK|:1|:3|", exec(client, commands));

    String await =
        "redis.call('echo', ('x'):rep(70000)) while redis.call('pubsub', 'numsub', 'go')[2] == 0 do"
            + " end";
    check(client, "CONFIG RESETSTAT; WATCH {b}w", "+OK|+OK|");
    other.send(eval(await + " return redis.call('incr', '{b}w')", "2 c a") + "\r\n");
    cluster.await(1, "INFO commandstats", "cmdstat_echo:");
    Pipelines.sendExec(client, commands);
    cluster.await(0, "INFO commandstats", "cmdstat_incr:");
    cluster.direct(1).ask("SUBSCRIBE go");
    assertEquals(":1|*-1|", other.reply() + Pipelines.execReply(client));
    check(client, "MGET a b", "*2|$1|1|$1|3|");
  }

  @Test
  void anUndoneRunIsInvisibleToOtherClients() throws Exception {
    pipeline(client, "FUNCTION LOAD REPLACE \"" + LIBRARY + "\"; FCALL arm 1 b; SET b 1 EX 999");
    check(client, "CONFIG SET notify-keyspace-events KA", "+OK|");
    RespSocket observer = cluster.direct(0);
    pipeline(observer, "HELLO 3; CLIENT TRACKING ON; GET b; WATCH b; PSUBSCRIBE *");
    RespSocket broadcast = cluster.direct(0);
    pipeline(broadcast, "HELLO 3; CLIENT TRACKING ON BCAST");
    other.send("BLPOP {b}list 0\r\n");
    cluster.await(0, "INFO clients", "blocked_clients:1");
    RespSocket monitor = cluster.direct(0);
    check(monitor, "MONITOR", "+OK|");

    check(client, "FCALL leave 1 b; CONFIG SET notify-keyspace-events \"\"", ":0|+OK|");

    assertTrue(monitor.reply().contains("FCALL") && monitor.reply().contains("exists"));
    check(broadcast, "GET b", "$1|1|");
    assertEquals("*1|+PONG|", exec(observer, "PING"));
    check(client, "PERSIST b; RPUSH {b}list x", ":1|:1|");
    assertEquals(">2|$10|invalidate|*1|$1|b|", observer.reply());
    assertEquals("*2|$7|{b}list|$1|x|", other.reply());
  }

  @ParameterizedTest
  @ValueSource(strings = {"SYNC", "ASYNC"})
  void aPipelineKeepsItsOrderWhileASlotMoves(String durability) throws Exception {
    check(client, "CLIENT DURABILITY " + durability, "+OK|");
    String script = eval(COUNT_AND_CALL, "1 b INCR moving");
    String round = "INCR moving; " + script + "; " + script + "; INCR moving";
    FutureTask<Boolean> moves =
        new FutureTask<>(
            () -> {
              cluster.move("moving", 0);
              return cluster.move("moving", 1);
            });
    Thread.ofPlatform().start(moves);
    int count = 0;
    for (; count < 20 || !moves.isDone(); count += 4) {
      check(
          client, round, ":%s|:%s|:%s|:%s|".formatted(count + 1, count + 2, count + 3, count + 4));
    }
    assertTrue(moves.get());
    check(client, "INCRBY b 0", ":" + count / 2 + "|");
  }

  @Test
  void aSlowScriptInAPipelineKeepsItsArguments() throws Exception {
    String script = "for i = 1, ARGV[2] do end return redis.call('incr', ARGV[1])";
    check(client, "CONFIG SET busy-reply-threshold 1", "+OK|");
    for (RespSocket socket : List.of(client, other)) {
      check(socket, "SET a 0; " + eval(script, "1 b a 0"), "+OK|:1|");
      socket.send(
          eval(script, "1 b {b}" + socket.hashCode() + " 0\r\n") + eval(script, "1 b a 3e7\r\n"));
      socket.send(Pipelines.set("b", "x".repeat(1 << 20)));
      assertEquals(":1|:2|+OK|", socket.reply() + socket.reply() + socket.reply());
    }
    check(client, "CONFIG SET busy-reply-threshold 5000", "+OK|");
  }

  @Test
  void concurrentSchedulersMoveEachJobOnce() throws Exception {
    List<String> queues = List.of("a", "b", "c", "f");
    for (String queue : queues) {
      client.ask("RPUSH {b}due" + (" " + queue + " b").repeat(30));
    }
    String move = eval("redis.call('incr', redis.call('lpop', '{b}due'))", "1 {b}none\r\n");
    List<RespSocket> schedulers = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      schedulers.add(cluster.endpoint(i % 3));
      schedulers.getLast().send(move.repeat(20));
    }
    for (int i = 0; i < 240; i++) {
      assertEquals("$-1|", schedulers.get(i % 12).reply());
    }
    check(client, "MGET a b c f; LLEN {b}due", "*4|$2|30|$3|150|$2|30|$2|30|:0|");
  }
}
