package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.exec;
import static io.engramdb.node.server.Pipelines.id;
import static io.engramdb.node.server.Pipelines.pipeline;
import static io.engramdb.node.server.Pipelines.request;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The checks and hooks that a command passes on one shard, for requests across shards. Node 0 has
 * the key b, node 1 has c, and node 2 has a and d.
 */
@NullMarked
@SharedFixture
@Tag("cluster")
class RulesAcrossShardsTest {
  private static final String NO_KEY = "-NOPERM No permissions to access a key|";

  private static TestCluster cluster;

  private final RespSocket client = cluster.endpoint(0);
  private final RespSocket admin = cluster.endpoint(1);

  RulesAcrossShardsTest() throws IOException {
    check(admin, "FLUSHALL; CONFIG RESETSTAT; ACL LOG RESET", "+OK|+OK|+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 3, 64 << 20);
    List<String> slots = List.of("0-5460", "5461-10922", "10923-16383");
    for (int node = 0; node < 3; node++) {
      cluster.start(
          node,
          List.of(node),
          "cluster-enabled yes",
          "cluster-slots " + slots.get(node),
          "rename-command DUMP \"\"",
          "rename-command RESTORE \"\"",
          "rename-command RENAME RELABEL");
    }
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

  private void logIn(String rules) throws IOException {
    check(admin, "ACL SETUSER worker reset on >secret " + rules, "+OK|");
    check(client, "AUTH worker secret", "+OK|");
  }

  private void block(String command) throws Exception {
    client.send(command + "\r\n");
    cluster.await(2, "INFO clients", "blocked_clients:1");
  }

  /** Sets a parameter until the result is closed. */
  private static AutoCloseable configure(RespSocket node, String name, String value)
      throws IOException {
    String before = node.ask("CONFIG GET " + name).split("\\|", -1)[4];
    check(node, "CONFIG SET " + name + " \"" + value + "\"", "+OK|");
    return () -> check(node, "CONFIG SET " + name + " \"" + before + "\"", "+OK|");
  }

  private static String invalidation(String key) {
    return ">2|$10|invalidate|*1|$1|" + key + "|";
  }

  @ParameterizedTest
  @CsvSource({
    "BLPOP a b 0, resetkeys, RPUSH b job, LLEN b",
    "BLMOVE a b LEFT LEFT 0, resetkeys ~a, RPUSH a job, LLEN a",
    "BZMPOP 0 2 a b MIN, -bzmpop, ZADD b 1 job, ZCARD b",
    "XREAD BLOCK 0 STREAMS a b $ $, db=1, XADD b 1 f v, XLEN b"
  })
  void aBlockedClientLosesItsPermissions(String command, String change, String push, String size)
      throws Exception {
    logIn("+@all ~*");
    block(command);
    check(admin, "ACL SETUSER worker " + change, "+OK|");
    admin.ask(push);
    assertTrue(client.reply().startsWith("-NOPERM"));
    check(admin, size, ":1|");
    checkContains(admin, "ACL LOG", "|count|:1|");
    checkContains(cluster.direct(2), "INFO commandstats", "rejected_calls=1,failed_calls=0");
    check(client, "PING", "+PONG|");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ACL DELUSER worker", "CLIENT KILL USER worker"})
  void aBlockedClientThatIsKilledStopsWaiting(String kill) throws Exception {
    logIn("+@all ~*");
    block("BLPOP a b 0");
    check(admin, kill + "; RPUSH b job; RPUSH a job", ":1|:1|:1|");
    assertEquals("", client.rest());
    cluster.await(2, "INFO clients", "blocked_clients:0");
    check(admin, "EXISTS a b", ":2|");
  }

  @Test
  void permissionsCoverEveryKeyChannelAndDatabase() throws Exception {
    logIn("+@all ~a %R~b &news db=0 (+mset ~c ~d)");
    check(client, "MSET c 1 d 1; MSET a 1 c 2; MSET a 1 b 1; COPY a b", "+OK|" + NO_KEY.repeat(3));
    checkContains(admin, "ACL LOG 1", "|object|$1|b|");
    check(client, "SUNIONSTORE a b", ":0|");
    checkContains(client, "MOVE a 1", "-NOPERM");
    checkContains(client, "SORT a BY *", "insufficient ACL permissions");
    checkContains(client, "MULTI; INCR a; GET b; PUBLISH other x; EXEC", "channel|-EXECABORT");
    checkContains(client, "EVAL \"return redis.call('GET', 'c')\" 1 a", "ACL failure in script");
    checkContains(admin, "ACL LOG", "|context|$3|lua|");
    pipeline(client, "MULTI; INCR a; GET b");
    check(admin, "ACL SETUSER worker resetkeys ~a", "+OK|");
    checkContains(client, "EXEC", "*2|:1|-NOPERM ACLs rules changed");
  }

  @Test
  void repliesCanBeSilenced() throws Exception {
    client.send(
        """
        CLIENT REPLY SKIP
        MSET a 1 b 1
        CLIENT REPLY OFF
        MULTI
        INCR a
        INCR b
        EXEC
        BLPOP c d 0.01
        SINTER a b
        """);
    check(client, "CLIENT REPLY ON; MGET a b", "+OK|*2|$1|2|$1|2|");
  }

  @Test
  void aSubscriberMayNotSendThem() throws Exception {
    checkContains(client, "SUBSCRIBE news; MSET a 1 b 1", "only (P|S)SUBSCRIBE");
    check(admin, "EXISTS a b", ":0|");
  }

  @Test
  void aPauseOfWritesLetsReadsPass() throws Exception {
    check(admin, "CLIENT PAUSE 60000 WRITE", "+OK|");
    try {
      client.send("MSET a 1 b 1\r\n");
      check(admin, "EXISTS a b; SUNION a b; EVAL_RO \"return 1\" 2 a b", ":0|*0|:1|");
      assertEquals("*2|:0|:0|", exec(admin, "STRLEN a; STRLEN b"));
    } finally {
      check(cluster.endpoint(0), "CLIENT UNPAUSE", "+OK|");
    }
    assertEquals("+OK|", client.reply());
  }

  /** Database 1 lives on one shard. */
  @ParameterizedTest
  @ValueSource(strings = {"OFF", "ON"})
  void accessesCountAsOnOneShard(String noTouch) throws Exception {
    try (var _ = configure(admin, "maxmemory-policy", "allkeys-lfu");
        var _ = configure(admin, "lfu-log-factor", "0");
        var _ = configure(admin, "lfu-decay-time", "0")) {
      check(client, "CLIENT NO-TOUCH " + noTouch, "+OK|");
      List<Executable> checks = new ArrayList<>();
      for (String request :
          List.of(
              "MGET a b",
              "EXISTS a b",
              "TOUCH a b",
              "SINTER a b",
              "SUNIONSTORE c a b",
              "MULTI; SADD a y; SADD b y; EXEC",
              "MULTI; SADD a y; SADD b x; EXEC",
              "MULTI; SADD a y; SCARD a; SCARD b; EXEC",
              "SMOVE a b z")) {
        String commands =
            "; FLUSHDB; SADD a x z; SADD b x; " + request + "; OBJECT FREQ a; OBJECT FREQ b";
        String expected = pipeline(client, "SELECT 1" + commands);
        String actual = pipeline(client, "SELECT 0" + commands);
        checks.add(() -> assertEquals(expected, actual, request));
      }
      assertAll(checks);
    }
  }

  @ParameterizedTest
  @CsvSource({"OPTIN, YES, b", "OPTOUT, NO, c"})
  void cachingAppliesToTheNextRequest(String mode, String caching, String tracked)
      throws Exception {
    pipeline(client, "HELLO 3; CLIENT TRACKING ON " + mode);
    for (String read :
        List.of(
            "MGET a %s",
            "SUNION a %s",
            "MULTI; GET a; GET %s; EXEC",
            "EVAL \"return redis.call('GET', KEYS[2])\" 2 a %s")) {
      pipeline(
          client,
          "CLIENT CACHING " + caching + "; " + read.formatted("b") + "; " + read.formatted("c"));
      check(admin, "MSET b 1 c 1; DEL b c", "+OK|:2|");
      assertEquals(invalidation(tracked), client.reply(), read);
      check(client, "EXISTS {b}1; EXISTS {c}1", ":0|:0|");
    }
  }

  @Test
  void invalidationsAreBroadcastAndRedirected() throws Exception {
    RespSocket listener = cluster.endpoint(2);
    String id = id(listener);
    listener.ask("SUBSCRIBE __redis__:invalidate");
    pipeline(client, "CLIENT TRACKING ON REDIRECT " + id + "; MGET a b");
    check(admin, "MSET c 1 b 1", "+OK|");
    assertTrue(listener.reply().endsWith("*1|$1|b|"));
    pipeline(client, "CLIENT TRACKING OFF; HELLO 3; CLIENT TRACKING ON BCAST PREFIX c");
    check(admin, "RELABEL b c", "+OK|");
    assertEquals(invalidation("c"), client.reply());
  }

  @Test
  void anInvalidationFollowsTheReplyThatItOutdates() throws Exception {
    pipeline(client, "HELLO 3; CLIENT TRACKING ON");
    for (int i = 0; i < 10; i++) {
      assertEquals(
          "*3|:0|:" + i + "|:" + (i + 1) + "|", exec(client, "STRLEN a; STRLEN b; APPEND b x"));
      assertEquals(invalidation("b"), client.reply());
      assertEquals(
          "*3|:" + i + "|:0|:" + (i + 1) + "|", exec(client, "STRLEN d; STRLEN c; APPEND d x"));
      assertEquals(invalidation("d"), client.reply());
    }
  }

  @Test
  void aReadAfterItsOwnWriteIsTracked() throws Exception {
    pipeline(client, "HELLO 3; CLIENT TRACKING ON NOLOOP");
    assertEquals("*3|:1|:1|$1|1|", exec(client, "INCR a; INCR b; GET b"));
    check(admin, "INCR b", ":2|");
    check(client, "EXISTS {b}1", invalidation("b"));
  }

  @Test
  void aParticipantWithoutReplicasRefusesWrites() throws Exception {
    cluster.node(0).onShard(shard -> shard.limits().replicasToWrite = 1);
    try {
      checkWritesAreRefused("NOREPLICAS");
    } finally {
      cluster.node(0).onShard(shard -> shard.limits().replicasToWrite = 0);
    }
  }

  @Test
  void aParticipantWithALowLogDiskAcceptsOnlyRemovals() throws Exception {
    check(client, "MSET d 1 {b}1 1", "+OK|");
    try (var _ = configure(cluster.direct(0), "log-disk-reserve", "1000000gb")) {
      cluster.await(0, "SET {b}1 1", "NOSPACE");
      checkWritesAreRefused("NOSPACE");
      check(client, "DEL d {b}1", ":2|");
    } finally {
      cluster.await(0, "SET {b}1 1", "+OK");
    }
  }

  private void checkWritesAreRefused(String code) throws IOException {
    for (String write :
        List.of(
            "MSET a 1 b 1",
            "MSETNX a 1 b 1",
            "MULTI; INCR a; INCR b; EXEC",
            "EVAL \"redis.call('INCR', 'a') redis.call('INCR', 'b')\" 2 a b")) {
      checkContains(client, write, code);
      check(client, "EXISTS a b", ":0|");
    }
  }

  @Test
  void aFullCacheMakesRoomForLargeWrites() throws Exception {
    String value = "x".repeat(900_000);
    try (var _ = configure(admin, "maxmemory-policy", "allkeys-lru");
        var _ = configure(admin, "maxmemory", "1gb")) {
      for (int i = 0; i < 60; i++) {
        client.send(request("MSETNX", "{a}" + i, value, "{b}" + i, value));
        assertEquals(":1|", client.reply(), "write " + i);
        if (i % 10 == 9) {
          checkContains(
              client, "MULTI; INCR a; SETRANGE {b}wide" + i + " 4000000 x; EXEC", ":4000001|");
        }
      }
      assertFalse(cluster.direct(0).ask("INFO stats").contains("evicted_keys:0"));
    }
  }

  /** The function writes only while it runs in place, because a worker has other variables. */
  @Test
  void aScriptThatChangesAllOfAFullShardIsUndoneWithoutARebuild() throws Exception {
    String library =
        """
        #!lua name=full
        local armed
        redis.register_function('arm', function() armed = true end)
        redis.register_function('expire', function(_, other)
          for i = 1, armed and 15000 or 0 do redis.call('expire', '{b}' .. i, 9999) end
          return redis.call('exists', other[1])
        end)
        """;
    client.send(request("FUNCTION", "LOAD", library));
    assertEquals("$4|full|", client.reply());
    String fill = "for i = ARGV[1], ARGV[1] + 499 do redis.call('set', '{b}' .. i, ARGV[2]) end";
    for (int first = 1; first < 15_000; first += 500) {
      check(client, "EVAL \"" + fill + "\" 1 b " + first + " " + "v".repeat(1000), "$-1|");
    }
    for (int i = 0; !client.ask("SETRANGE {b}large" + i + " 500000 x").startsWith("-OOM"); i++) {
      assertTrue(i < 100, "the shard does not fill");
    }
    check(client, "DEL {b}large0 {b}large1 {b}large2; FCALL arm 1 b", ":3|$-1|");
    // A rebuild would break the watch.
    check(admin, "WATCH {b}watched", "+OK|");
    check(client, "FCALL expire 1 b a", ":0|");
    assertEquals("*1|:-1|", exec(admin, "TTL {b}1"));
    checkContains(client, "INFO keyspace", "expires=0,");

    check(client, "FCALL expire 1 b b", ":0|");
    checkContains(client, "INFO keyspace", "expires=15000,");
  }

  @Test
  void aValueKeepsItsLimits() throws Exception {
    try (var _ = configure(admin, "proto-max-bulk-len", "1mb")) {
      checkContains(
          client, "MULTI; INCR a; SETRANGE b 2000000 x; EXEC", "*2|:1|-ERR string exceeds maximum");
    }
    checkContains(client, "MULTI; INCR a; SETRANGE b 400000000 x; EXEC", "OOM");
    check(client, "MGET a b", "*2|$1|1|$-1|");
  }

  @Test
  void renamedCommandsWorkAndRemovedOnesAreNotNeeded() throws Exception {
    check(client, "SADD a x; RELABEL a b", ":1|+OK|");
    assertEquals("*2|+OK|+OK|", exec(client, "RELABEL b c; RELABEL c {c}1"));
    check(client, "EVAL \"return redis.call('RELABEL', '{c}1', 'a')\" 2 a b", "+OK|");
    checkContains(client, "RENAME a b", "unknown command");
    checkContains(client, "EVAL \"return redis.call('DUMP', 'a')\" 2 a b", "Unknown Redis command");
  }

  @Test
  void waitsAnswerAsAfterAnyWrite() throws Exception {
    String waits = "; WAIT 0 0; WAITAOF 1 0 0; WAIT 1 10";
    check(client, "MSET a 1 b 1" + waits, pipeline(admin, "SET c 1" + waits));
    assertEquals(exec(admin, "DEL c; DEL {c}1; WAIT 1 0"), exec(client, "DEL a; DEL c; WAIT 1 0"));
  }

  @Test
  void aReplyAboveTheOutputLimitClosesTheConnection() throws Exception {
    check(client, "SETRANGE b 499999 x", ":500000|");
    try (var _ = configure(admin, "client-output-buffer-limit", "normal 100000 0 0")) {
      client.send("MGET a b\r\n");
      assertEquals("", client.rest());
    }
  }

  @Test
  void statisticsCountTheClientsCommandsOnce() throws Exception {
    pipeline(client, "MSET a 1 b 1; SINTER a b; MULTI; COPY a c; INCR b; EXEC");
    String stats = cluster.direct(2).ask("INFO commandstats errorstats latencystats");
    for (String part :
        List.of(
            "mset:calls=1,",
            "copy:calls=1,",
            "incr:calls=1,",
            "exec:calls=1,",
            "failed_calls=1",
            "WRONGTYPE:count=1",
            "usec_mset")) {
      assertTrue(stats.contains(part), part + " in " + stats);
    }
    assertFalse(cluster.direct(1).ask("INFO commandstats").contains("cmdstat_set"));
  }

  @ParameterizedTest
  @CsvSource({
    "slowlog-log-slower-than, SLOW",
    "commandlog-request-larger-than, LARGE-REQUEST",
    "commandlog-reply-larger-than, LARGE-REPLY"
  })
  void theCommandLogsShowThem(String threshold, String log) throws Exception {
    try (var _ = configure(admin, threshold, "0")) {
      pipeline(client, "MGET a b; MULTI; INCR a; DECR b; EXEC");
    }
    checkContains(admin, "COMMANDLOG GET -1 " + log, "MGET|$1|a|$1|b|");
    checkContains(admin, "COMMANDLOG GET -1 " + log, "DECR|$1|b|");
  }

  @ParameterizedTest
  @ValueSource(strings = {"MGET a b", "MSET a 1 b 1", "SUNION a b"})
  void hotKeysAndSlotsCountOnTheirOwnShards(String command) throws Exception {
    RespSocket owner = cluster.direct(0);
    try (var _ = configure(owner, "cluster-slot-stats-enabled", "yes")) {
      check(owner, "HOTKEYS START METRICS 1 NET", "+OK|");
      client.ask(command);
      checkContains(owner, "HOTKEYS STOP; HOTKEYS GET", "|$1|b|");
      checkContains(owner, "CLUSTER SLOT-STATS ORDERBY network-bytes-in LIMIT 1", "|:3300|");
    }
  }
}
