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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Time, memory, messages and listings on three shards are those of one server. Node 0 has the key
 * b, node 1 has c, and node 2 has a and d.
 */
@Tag("cluster")
@SharedFixture
class OneKeyspaceTest {
  private static TestCluster cluster;
  private final RespSocket client = cluster.endpoint(0);
  private final RespSocket other = cluster.endpoint(1);

  OneKeyspaceTest() throws IOException {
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

  private static String eval(String script, String keys) {
    return "EVAL \"" + script + "\" " + keys;
  }

  private static void inParallel(List<Callable<Object>> tasks) throws Exception {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<Object> each : threads.invokeAll(tasks)) {
        each.get();
      }
    }
  }

  @Test
  void listingsSeeAllShardsAndTheWritesBeforeThem() throws Exception {
    check(client, "MSET a 1 b 1", "+OK|");
    assertEquals("*1|:2|", exec(client, "DBSIZE"));
    assertEquals(
        "*8|:2|:1|:1|:2|*2|$1|c|$1|a|:1|$1|c|*0|",
        exec(client, "DBSIZE; RPUSH c x; DEL b; DBSIZE; KEYS *; DEL a; RANDOMKEY; KEYS [ab]"));
    assertEquals(
        "*6|+OK|+OK|:1|+OK|+OK|*1|$4|{b}1|",
        exec(client, "SELECT 1; SET x 1; DBSIZE; SELECT 0; SET {b}1 1; KEYS {b}*"));
    assertEquals("*3|:2|$-1|-ERR invalid cursor|", exec(client, "DEL c {b}1; RANDOMKEY; SCAN x"));
    checkContains(client, "MULTI; SET a 1; FLUSHDB; EXEC; EXISTS a", "errors.|:0|");
  }

  @Test
  void aScriptScansAllShardsInPages() throws Exception {
    client.ask(
        "MSET"
            + IntStream.range(0, 300)
                .mapToObj(i -> " page:" + i + " x")
                .collect(Collectors.joining()));
    String purge =
        "redis.call('set','page:new',1) redis.call('rpush','page:list',1) local at,n='0',0 repeat"
            + " local page=redis.call('scan',at,'match','page:*','type','string') at=page[1]"
            + " assert(#page[2]<50) for _,k in ipairs(page[2]) do n=n+1 redis.call('del',k) end"
            + " until at=='0' return n";
    assertEquals(":301|", client.ask(eval(purge, "2 a b")));
    check(client, "KEYS *", "*1|$9|page:list|");
  }

  @Test
  void aListingSeesNoHalfOfARename() throws Exception {
    check(client, "SET a 1", "+OK|");
    RespSocket third = cluster.endpoint(2);
    inParallel(
        List.of(
            repeat(
                20,
                () -> {
                  check(other, "RENAME a b; RENAME b c; RENAME c a", "+OK|+OK|+OK|");
                  return null;
                }),
            repeat(
                60,
                () -> {
                  assertEquals("*1|:1|", exec(client, "DBSIZE"));
                  return null;
                }),
            repeat(
                30,
                () -> {
                  assertEquals("*3|+OK|:2|:1|", exec(third, "SET d 1; DBSIZE; DEL d"));
                  return null;
                })));
  }

  private static Callable<Object> repeat(int times, Callable<Object> action) {
    return () -> {
      for (int i = 0; i < times; i++) {
        action.call();
      }
      return null;
    };
  }

  @Test
  void fieldsThatKeepExpiringDoNotRestartAScript() throws Exception {
    String fill =
        "for i=1,20000 do redis.call('hset',KEYS[1],i,1)"
            + " redis.call('hpexpire',KEYS[1],2*i,'fields',1,i) end";
    assertEquals("$-1|", client.ask(eval(fill, "1 a")));
    String count =
        "local n=redis.call('hlen','a') for i=1,300 do redis.call('get','c') end return"
            + " n-redis.call('hlen','a')";
    assertEquals(":0|", client.ask(eval(count, "2 b a")));
    assertEquals(":0|", client.ask(eval(count, "2 b a").replace("EVAL", "EVAL_RO")));
  }

  @Test
  void aValueDoesNotExpireOnItsWayToAnotherShard() throws Exception {
    for (String rounds : List.of("1", "1e6", "1e8")) {
      String move =
          "redis.call('set','a',1,'px',1) for i=1,"
              + rounds
              + " do end redis.call('rename','a','b') redis.call('copy','b','c','replace') return"
              + " redis.call('exists','b','c')";
      assertEquals(":2|", client.ask(eval(move, "2 a b")), rounds);
    }
  }

  @Test
  void eachShardAdmitsItsOwnPartOfARequest() throws Exception {
    check(
        client,
        "SETRANGE a 30000000 x; SET d old; CONFIG SET maxmemory 20mb",
        ":30000001|+OK|+OK|");
    try {
      String reply =
          client.ask(eval("redis.call('incr','b') return redis.call('set','d','new')", "2 b d"));
      assertTrue(reply.startsWith("-OOM"), reply);
      check(client, "MGET b d", "*2|$-1|$3|old|");
      assertEquals("*2|$3|old|+OK|", exec(client, "GET d; SET b 1"));
      checkContains(client, "MULTI; GET d; SET b 2; SET d new; EXEC; GET b", "'maxmemory'.|$1|1|");
      checkContains(client, "MSET d new b 2", "-OOM");
      // As in Redis, a script that has freed something there may go on.
      assertEquals(
          "+OK|",
          client.ask(eval("redis.call('del','d') return redis.call('set','d','new')", "2 b d")));
      checkContains(
          client, "CONFIG SET maxmemory 1; MULTI; GET d; SET b 3; DISCARD", "+QUEUED|-OOM");
    } finally {
      check(client, "CONFIG SET maxmemory 0", "+OK|");
    }
  }

  @Test
  void messagesFollowTheCommitsOfAllCoordinators() throws Exception {
    List<RespSocket> subscribers = List.of(client, other, cluster.endpoint(2));
    for (RespSocket each : subscribers) {
      each.ask("SUBSCRIBE bus");
    }
    String send =
        "redis.call('incr',KEYS[1]..'n') return"
            + " redis.call('publish','bus',redis.call('incr','{b}'))";
    List<Callable<Object>> senders = new ArrayList<>();
    for (String keys :
        List.of("1 {b}", "2 {b} a", "2 {b} c", "2 {a} {b}", "2 {c} {b}", "3 {c} a {b}")) {
      RespSocket socket = cluster.endpoint(senders.size() % 3);
      senders.add(repeat(25, () -> socket.ask(eval(send, keys))));
    }
    inParallel(senders);
    for (RespSocket each : subscribers) {
      for (int id = 1; id <= 150; id++) {
        String message = each.reply();
        assertTrue(message.endsWith("|" + id + "|"), id + ": " + message);
      }
    }
  }

  @Test
  void aShardChannelMayBeOnAnyShard() throws Exception {
    RespSocket direct = cluster.direct(2);
    direct.ask("SSUBSCRIBE a");
    other.ask("SSUBSCRIBE a");
    assertEquals("*2|+OK|:1|", exec(client, "SET b 1; SPUBLISH a one"));
    assertEquals("*2|$1|1|:1|", exec(client, "GET b; SPUBLISH a two"));
    assertEquals(":1|", client.ask(eval("return redis.call('spublish','a','end')", "2 b c")));
    for (String payload : List.of("one", "two", "end")) {
      for (RespSocket each : List.of(direct, other)) {
        assertEquals("*3|$8|smessage|$1|a|$3|" + payload + "|", each.reply());
      }
    }
  }

  @Test
  void noLoopSparesOnlyTheWritesOfItsClient() throws Exception {
    client.ask("HELLO 3");
    check(client, "CLIENT TRACKING ON NOLOOP; MGET a b c; MSET a 1 b 1 c 1", "+OK|*3|_|_|_|+OK|");
    assertEquals("*3|+OK|+OK|$1|2|", exec(client, "SET b 2; SET d 2; GET d"));
    check(client, "DBSIZE", ":4|");
    check(other, "MSET d 3 {c}1 3", "+OK|");
    assertEquals(">2|$10|invalidate|*1|$1|d|", client.reply());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " SKIPME no"})
  void aKilledWorkerTakesNoJobThatFollowsTheReply(String option) throws Exception {
    for (int round = 1; round <= 20; round++) {
      RespSocket worker = cluster.endpoint(1);
      String id = Pipelines.id(worker);
      worker.send(round % 2 == 0 ? "BLPOP a 0\r\n" : "BLPOP a b 0\r\n");
      cluster.await(2, "CLIENT LIST ID " + id, "flags=b");
      check(client, "CLIENT KILL ID " + id + option + "; RPUSH a job", ":1|:1|");
      assertEquals("", worker.rest());
      check(client, "LPOP a", "$3|job|");
    }
  }

  @ParameterizedTest
  @CsvSource({"NAME doomed SKIPME no, :2|", "SKIPME no ID %s, :1|", "%2$s, +OK|"})
  void aClientThatKillsItselfRunsNothingAfterTheReply(String filter, String reply)
      throws Exception {
    RespSocket worker = cluster.endpoint(1);
    RespSocket killer = cluster.endpoint(0);
    check(worker, "CLIENT SETNAME doomed", "+OK|");
    check(killer, "CLIENT SETNAME doomed; RPUSH c job; LLEN a", "+OK|:1|:0|");
    worker.send("BLPOP a 0\r\n");
    cluster.await(2, "CLIENT LIST NAME doomed", "flags=b");
    String address = killer.ask("CLIENT INFO").replaceAll(".* addr=(\\S+).*", "$1");

    killer.send(
        "CLIENT KILL " + filter.formatted(Pipelines.id(killer), address) + "\r\nLPOP c\r\n");
    assertEquals(reply, killer.reply());
    check(client, "RPUSH a job; LLEN c", ":1|:1|");
    assertEquals("", killer.rest());
    if (reply.equals(":2|")) {
      assertEquals("", worker.rest());
      check(client, "LLEN a", ":1|");
    } else {
      assertEquals("*2|$1|a|$3|job|", worker.reply());
    }
  }

  @Test
  void aKillThatMatchesNoClientKeepsItsCaller() throws Exception {
    check(
        client,
        "CLIENT KILL 127.0.0.1:1; CLIENT KILL NAME nobody SKIPME no; CLIENT KILL SKIPME no ID;"
            + " PING",
        "-ERR No such client|:0|-ERR syntax error|+PONG|");
  }

  @Test
  void aTransactionMayAskForItsClientsIdAndSetItsName() throws Exception {
    assertEquals(
        "*4|+OK|" + client.ask("CLIENT ID") + "+OK|+OK|",
        exec(client, "SET a 1; CLIENT ID; CLIENT SETNAME me; SET b 1"));
    check(client, "CLIENT GETNAME", "$2|me|");
  }

  @Test
  void aCommandThatCannotCrossShardsLeavesNoHalfOfAScript() throws Exception {
    String reply = client.ask(eval("redis.call('set','a',1) redis.pcall('flushall')", "2 a b"));
    assertTrue(reply.startsWith("-CROSSSLOT"), reply);
    check(client, "EXISTS a", ":0|");
  }
}
