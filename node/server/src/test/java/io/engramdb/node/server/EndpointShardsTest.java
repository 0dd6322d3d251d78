package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.countDuring;
import static io.engramdb.node.server.Pipelines.id;
import static io.engramdb.node.server.Pipelines.readDuring;
import static io.engramdb.node.server.Pipelines.set;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.script.ScriptCache;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

/** Key b is on shard 0, a is on shard 1, and shard 2 starts without slots. */
@NullMarked
@SharedFixture
@Tag("cluster")
class EndpointShardsTest {
  private static TestCluster cluster;

  private final RespSocket client = cluster.endpoint(0);
  private final RespSocket other = cluster.endpoint(2);

  EndpointShardsTest() throws IOException {
    check(other, "FLUSHALL", "+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 3);
    cluster.startShards("0-8191", "8192-16383", "\"\"");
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

  private static boolean move(String key, int node) throws Exception {
    return cluster.move(key, node);
  }

  @Test
  void longValuesReachBothShardsAloneInPairsAndInTransactions() throws Exception {
    String first = "12345".repeat(60_000);
    String second = "abcdefg".repeat(50_000);
    String set = "*3\r\n$3\r\nSET\r\n";
    client.send(set + bulks("a", first) + set + bulks("b", second));
    checkLongValues(first, second, "+OK|", "+OK|");
    client.send("*5\r\n" + bulks("MSET", "a", second, "b", first));
    checkLongValues(second, first, "+OK|");
    client.send("MULTI\r\n" + set + bulks("a", first) + set + bulks("b", second) + "EXEC\r\n");
    checkLongValues(first, second, "+OK|", "+QUEUED|", "+QUEUED|", "*2|+OK|+OK|");
  }

  private static String bulks(String... words) {
    return Stream.of(words)
        .map(word -> "$" + word.length() + "\r\n" + word + "\r\n")
        .collect(Collectors.joining());
  }

  private void checkLongValues(String a, String b, String... replies) throws IOException {
    for (String reply : replies) {
      assertEquals(reply, client.reply());
    }
    assertTrue(other.ask("MGET a b").equals("*2|" + bulks(a, b).replace("\r\n", "|")));
  }

  @Test
  void commandsCoverAllShards() throws Exception {
    check(
        client,
        "MSET a 1 b 2 a 3; MGET a x b a; EXISTS a b a x; TOUCH a b; DBSIZE; KEYS *",
        "+OK|*4|$1|3|$-1|$1|2|$1|3|:3|:2|:2|*2|$1|b|$1|a|");
    checkContains(client, "EXPIRE a 100; INFO keyspace", "db0:keys=2,expires=1,");
    checkContains(client, "INFO keysizes", "db0_distrib_strings_sizes:1=2");
    checkContains(client, "INFO", "redis_mode:standalone");
    checkContains(client, "HELLO 3", "standalone");
    checkContains(client, "INFO cluster", "cluster_enabled:0");
    checkContains(client, "CLUSTER SLOTS", "cluster support disabled");
    check(client, "RENAME b x; RENAME x b", "+OK|+OK|");
    checkContains(client, "MSET a 1 b", "wrong number");
    check(client, "UNLINK b x; RANDOMKEY; DEL a b; MGET a b; WAIT 0 0", ":1|$1|a|:1|*2|_|_|:0|");
  }

  @Test
  void aForbiddenKeyStopsTheWholeCommand() throws Exception {
    checkContains(
        client, "ACL SETUSER u on nopass ~a +@all; AUTH u x; MSET a 1 b 2", "+OK|+OK|-NOPERM");
    check(other, "DBSIZE", ":0|");
  }

  @Test
  void transactionsRunWhereTheirKeysAre() throws Exception {
    check(client, "MULTI; PING; INCR a; EXEC; INCR b", "+OK|+QUEUED|+QUEUED|*2|+PONG|:1|:1|");
    check(client, "MULTI; GET a; GET b; EXEC", "+OK|+QUEUED|+QUEUED|*2|$1|1|$1|1|");
    checkContains(client, "MULTI; FLUSHALL; EXEC", "shards|-EXECABORT");
    check(
        client, "WATCH a; GET b; MULTI; INCR a; EXEC; WATCH a", "+OK|$1|1|+OK|+QUEUED|*1|:2|+OK|");
    check(other, "INCR a", ":3|");
    check(
        client,
        "MULTI; INCR a; EXEC; MULTI; INCR a; DISCARD; INCR a",
        "+OK|+QUEUED|*-1|+OK|+QUEUED|+OK|:4|");
  }

  @Test
  void scriptsAndFunctionsRunOnEveryShard() throws Exception {
    String sha = ScriptCache.shaOf(Bytes.utf8("return 5"));
    check(
        client,
        "EVAL \"return 5\" 1 a; EVALSHA " + sha + " 1 b; SCRIPT FLUSH; SCRIPT EXISTS " + sha,
        ":5|:5|+OK|*1|:0|");
    checkContains(client, "SCRIPT LOAD \"return 5\"", sha);
    check(
        client,
        "FUNCTION LOAD \"#!lua name=l\\nredis.register_function('f', function() return 6 end)\"",
        "$1|l|");
    move("script", 2);
    for (String key : List.of("a", "b", "script")) {
      check(other, "EVALSHA " + sha + " 1 " + key + "; FCALL f 1 " + key, ":5|:6|");
    }
  }

  @ParameterizedTest
  @CsvSource({"*, 4", "*{b}, 1", "{a}*, 1", "{}*, 1"})
  void aScriptListsTheKeysOfAllShards(String pattern, int count) throws Exception {
    check(client, "MSET {a} 1 {b} 2 c 3 {}d 4", "+OK|");
    for (String keys : List.of(" 0 ", " 1 b ")) {
      String call =
          "EVAL \"return {#redis.call('KEYS', ARGV[1]), redis.call('DBSIZE')}\"" + keys + pattern;
      check(client, call, "*2|:" + count + "|:4|");
      checkContains(client, "MULTI; " + call + "; EXEC", "*1|*2|:" + count + "|:4|");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"FLUSHALL", "FLUSHDB", "INFO keyspace", "SLOWLOG LEN", "LASTSAVE"})
  void aScriptCannotReportAPartialResult(String command) throws Exception {
    String body = "pcall(redis.pcall, unpack(ARGV)) return 1";
    check(client, "MSET a 1 b 2 c 3", "+OK|");
    String sha = client.ask("SCRIPT LOAD \"" + body + "\"").split("\\|", -1)[1];
    checkContains(
        client,
        "FUNCTION LOAD REPLACE \"#!lua name=any\\nredis.register_function('any', function(_, ARGV) "
            + body
            + " end)\"",
        "any");
    for (String call : List.of("EVAL \"" + body + "\"", "EVALSHA " + sha, "FCALL any")) {
      for (String keys : List.of(" 0 ", " 1 b ")) {
        checkContains(client, call + keys + command, "-");
        checkContains(client, "MULTI; " + call + keys + command + "; EXEC", "+QUEUED|-CROSSSLOT");
      }
    }
    check(client, "DBSIZE", ":3|");
  }

  @Test
  void aScriptUsesUndeclaredKeysOfAnyShard() throws Exception {
    String purge = "EVAL \"for _, k in ipairs(ARGV) do redis.call('DEL', k) end return 1\" ";
    check(client, "MSET a 1 b 2 c 3 {b}x 4", "+OK|");
    check(client, purge + "1 b a", ":1|");
    check(client, "DBSIZE; " + purge + "1 b {b}x c; DBSIZE", ":3|:1|:1|");
  }

  @Test
  void aScriptListsTheKeysOfItsHashTag() throws Exception {
    String call = "EVAL_RO \"return redis.call(unpack(ARGV))\" 1 a ";
    check(client, "MSET x{a}1 1 x{b}1 2; " + call + "KEYS x{a}*", "+OK|*1|$5|x{a}1|");
    checkContains(client, call + "SCAN 0 MATCH x{a}* COUNT 1000", "*1|$5|x{a}1|");
    String info = client.ask(call + "INFO");
    assertTrue(info.contains("# Server") && !info.contains("# Keyspace"), info);
  }

  @Test
  void aRefusedScriptWritesNothing() throws Exception {
    checkContains(
        client, "EVAL \"redis.call('INCR', 'b') redis.call('FLUSHALL')\" 1 b", "-CROSSSLOT");
    check(client, "GET b", "$-1|");
  }

  @ParameterizedTest
  @ValueSource(strings = {"INFO keyspace", "CLIENT LIST", "CONFIG SET maxmemory 0"})
  void aTransactionCannotReportAPartialResult(String command) throws Exception {
    checkContains(client, "MULTI; " + command + "; EXEC", "shards|-EXECABORT");
  }

  @Test
  void waitInATransactionCoversItsShard() throws Exception {
    check(client, "MULTI; SET a 1; WAIT 0 0; EXEC", "+OK|+QUEUED|+QUEUED|*2|+OK|:0|");
  }

  @Test
  void administrationCoversAllShards() throws Exception {
    check(client, "CONFIG SET slowlog-log-slower-than 0; STRLEN a; STRLEN b", "+OK|:0|:0|");
    check(client, "CONFIG SET slowlog-log-slower-than -1", "+OK|");
    for (String key : List.of("a", "b")) {
      checkContains(client, "SLOWLOG GET -1", "STRLEN|$1|" + key + "|");
    }
    assertTrue(client.ask("SLOWLOG GET 1").startsWith("*1|*6|"));
    check(client, "SLOWLOG RESET; SLOWLOG LEN; ACL LOG RESET", "+OK|:0|+OK|");
    check(cluster.direct(1), "SLOWLOG LEN", ":0|");

    checkContains(other, "ACL SETUSER none on nopass +@all; AUTH none x; GET a; GET b", "-NOPERM");
    assertTrue(client.ask("ACL LOG").startsWith("*2|"));
    checkContains(client, "HELLO 3; ACL LOG 1", "*1|%10|");

    check(client, "CONFIG SET replica-announce-port 7", "+OK|");
    checkContains(cluster.direct(1), "CONFIG GET replica-announce-port", "|0|");
    check(client, "CONFIG SET replica-announce-port 0", "+OK|");
  }

  @Test
  void messagesAndEventsArriveOnce() throws Exception {
    checkContains(client, "PSUBSCRIBE *; SSUBSCRIBE a", "ssubscribe");
    check(other, "PUBSUB NUMPAT; PUBSUB SHARDNUMSUB a", ":1|*2|$1|a|:1|");
    for (String key : List.of("a", "b", "a")) {
      check(other, "SET " + key + " 1", "+OK|");
      assertTrue(client.reply().endsWith(":set|$1|" + key + "|"));
      check(other, "EVAL \"return redis.call('publish','c','m')\" 1 " + key, ":1|");
      assertEquals("*4|$8|pmessage|$1|*|$1|c|$1|m|", client.reply());
      check(other, "SPUBLISH a m", ":1|");
      assertEquals("*3|$8|smessage|$1|a|$1|m|", client.reply());
    }
    check(client, "RESET; MONITOR", "+RESET|+OK|");
    for (String key : List.of("a", "b")) {
      check(other, "STRLEN " + key, ":1|");
      assertTrue(client.reply().endsWith("\"STRLEN\" \"" + key + "\"|"));
    }
  }

  @Test
  void invalidationsAreRedirectedBetweenEndpoints() throws Exception {
    String id = id(other);
    checkContains(other, "SUBSCRIBE __redis__:invalidate", ":1|");
    check(
        client,
        "CLIENT TRACKING ON OPTIN REDIRECT "
            + id
            + "; CLIENT CACHING YES; MGET a b; GET {a}x; SET {a}x 1",
        "+OK|+OK|*2|$-1|$-1|$-1|+OK|");
    for (String key : List.of("a", "b")) {
      check(client, "SET " + key + " 1", "+OK|");
      assertTrue(other.reply().endsWith("*1|$1|" + key + "|"));
    }
  }

  @Test
  void largeRepliesOfSeveralShardsKeepTheirOrder() throws Exception {
    String a = "a".repeat(700_000);
    String b = "b".repeat(700_000);
    client.send(set("a", a) + set("b", b) + "GET a\r\nGET b\r\nMGET b a\r\n".repeat(10));
    assertEquals("+OK|+OK|", client.reply() + client.reply());
    String expected = "$700000|" + a + "|$700000|" + b + "|*2|$700000|" + b + "|$700000|" + a + "|";
    for (int i = 0; i < 10; i++) {
      assertTrue(expected.equals(client.reply() + client.reply() + client.reply()));
    }
  }

  @Test
  void aSlotMoveKeepsOrderAndWaitingClients() throws Exception {
    other.send("BLPOP {n}jobs 0\r\n");
    RespSocket watching = cluster.endpoint(1);
    check(watching, "WATCH {n}w", "+OK|");
    RespSocket subscriber = cluster.endpoint(1);
    checkContains(subscriber, "SSUBSCRIBE n", ":1|");
    int count = countDuring(client, "n", () -> move("n", 1));
    check(client, "INCR n; RPUSH {n}jobs x; SPUBLISH n m", ":" + (count + 1) + "|:1|:1|");
    assertEquals("*2|$7|{n}jobs|$1|x|", other.reply());
    assertEquals("*3|$8|smessage|$1|n|$1|m|", subscriber.reply());
    check(watching, "MULTI; EXEC", "+OK|*-1|");
  }

  @Test
  void readsFollowASlotThatLeavesTheirEndpointsShard() throws Exception {
    readDuring(cluster.endpoint(0), List.of("{r}1", "{r}2", "{r}3"), () -> move("r", 1));
    readDuring(cluster.endpoint(1), List.of("{r}1", "a", "b", "{r}2"), () -> move("r", 0));
  }

  @Test
  void aScanAcrossEndpointsMissesNoMovedKey() throws Exception {
    Set<String> missing = new HashSet<>();
    IntStream.range(0, 300).forEach(i -> missing.add((i < 100 ? "{d}" : "k") + i));
    check(client, "MSET " + String.join(" v ", missing) + " v", "+OK|");
    String cursor = "0";
    int pages = 0;
    do {
      List<String> words =
          List.of((pages % 2 == 0 ? client : other).ask("SCAN " + cursor).split("\\|", -1));
      cursor = words.get(2);
      assertTrue(Long.parseLong(cursor) < 1L << 53 && pages < 10_000);
      words.forEach(missing::remove);
      if (++pages == 12) {
        move("d", 0);
      }
    } while (!cursor.equals("0"));
    assertEquals(Set.of(), missing);
  }
}
