package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.exec;
import static io.engramdb.node.server.Pipelines.execReply;
import static io.engramdb.node.server.Pipelines.sendExec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * ONCE on two shards. The keys b and c are on the first, and the key a on the second. So with the
 * marker {b}m, a transaction on b has one slot, one on c runs in place, and one on a crosses
 * shards.
 */
@NullMarked
@Tag("cluster")
@SharedFixture
class OnceAcrossShardsTest {
  private static final String ONCE = "ONCE {b}m 600; ";
  private static final String ABORT = "-EXECABORT Transaction discarded because of";

  private static TestCluster cluster;
  private RespSocket client;

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 2, 256L << 20);
    cluster.startShards("0-8191", "8192-16383");
    cluster.awaitLatestVersion();
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @BeforeEach
  void connect() throws IOException {
    cluster.disconnectClients();
    client = cluster.endpoint(1);
    check(client, "FLUSHALL", "+OK|");
  }

  private static void checkAborts(RespSocket socket, String commands, String reason)
      throws IOException {
    String reply = exec(socket, commands);
    assertTrue(reply.startsWith(ABORT + ": " + reason), reply);
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "c", "a"})
  void aDuplicateGetsTheFirstReply(String key) throws IOException {
    String commands = ONCE + "INCR %1$s; TIME; ECHO x; LPOP %1$s; PUBLISH news x".formatted(key);
    RespSocket subscriber = cluster.endpoint(0);
    checkContains(subscriber, "SUBSCRIBE news", "subscribe");
    String first = exec(client, commands);
    assertTrue(first.startsWith("*6|+OK|:1|*2|"), first);
    assertEquals(first, exec(cluster.endpoint(0), commands));
    checkAborts(client, ONCE + "DECR " + key, "ONCEUSED");
    check(client, "GET " + key, "$1|1|");
    assertTrue(client.ask("TTL {b}m").matches(":(600|5\\d\\d)\\|"));
    client.ask("PUBLISH news end");
    assertTrue(subscriber.reply().endsWith("|x|"));
    assertTrue(subscriber.reply().endsWith("|end|"));
  }

  @Test
  void clusterPortsRouteItByItsKey() throws IOException {
    RespSocket owner = cluster.direct(0);
    check(owner, "COMMAND GETKEYS ONCE k 1", "*1|$1|k|");
    checkContains(owner, "COMMAND INFO once", "|:1|:1|:1|*2|+@write|+@fast|");
    checkContains(owner, "COMMAND DOCS once", "seconds");
    checkContains(cluster.direct(1), "MULTI; " + ONCE + "EXEC", "-MOVED 3300");
    checkContains(owner, "MULTI; " + ONCE + "INCR c; EXEC", "-CROSSSLOT");
    assertEquals("*2|+OK|:1|", exec(owner, ONCE + "INCR b"));
    assertEquals("*2|+OK|:1|", exec(client, ONCE + "INCR b"));
    check(client, "ONCE {b}m 1", "-ERR ONCE without MULTI|");
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "a"})
  void concurrentDuplicatesRunOnce(String key) throws IOException {
    List<RespSocket> clients = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      clients.add(cluster.endpoint(i % 2));
    }
    for (int round = 1; round <= 10; round++) {
      for (RespSocket each : clients) {
        sendExec(each, "ONCE {b}" + round + " 600; INCR " + key);
      }
      for (RespSocket each : clients) {
        assertEquals("*2|+OK|:" + round + "|", execReply(each));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "a"})
  void aDuplicateMayUseTheOtherProtocol(String key) throws IOException {
    RespSocket modern = cluster.endpoint(0);
    modern.ask("HELLO 3");
    String commands = "ZINCRBY %1$s 1.5 x; ZSCORE %1$s y".formatted(key);
    assertEquals("*3|+OK|,1.5|_|", exec(modern, ONCE + commands));
    assertEquals("*3|+OK|$3|1.5|$-1|", exec(client, ONCE + commands));
    assertEquals("*3|+OK|$1|3|$-1|", exec(client, "ONCE {b}n 600; " + commands));
    assertEquals("*3|+OK|$1|3|_|", exec(modern, "ONCE {b}n 600; " + commands));
  }

  @Test
  void aScriptThatLeavesItsShardRunsOnce() throws IOException {
    String commands =
        ONCE + "EVAL \"return {redis.call('incr',KEYS[1]),redis.call('incr','a')}\" 1 b";
    assertEquals("*2|+OK|*2|:1|:1|", exec(client, commands));
    assertEquals("*2|+OK|*2|:1|:1|", exec(client, commands));
    check(client, "MGET a b", "*2|$1|1|$1|1|");
  }

  @Test
  void theMarkerIsInTheFirstDatabaseAndADuplicateSelectsToo() throws IOException {
    // The databases are on both shards.
    for (int database = 1; database <= 15; database++) {
      String commands = "ONCE m" + database + " 600; SELECT " + database + "; INCR n";
      for (int round = 0; round < 2; round++) {
        check(client, "SELECT 5", "+OK|");
        assertEquals("*3|+OK|+OK|:1|", exec(client, commands));
        checkContains(client, "CLIENT INFO", " db=" + database + " ");
      }
      check(client, "GET n; SELECT 5; EXISTS m" + database, "$1|1|+OK|:1|");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "c", "a"})
  void aBrokenWatchLeavesNoMarkerAndHidesNone(String key) throws IOException {
    String change = "WATCH %1$s; INCR %1$s".formatted(key);
    check(client, change, "+OK|:1|");
    assertEquals("*-1|", exec(client, ONCE + "INCR " + key));
    check(client, "WATCH " + key, "+OK|");
    assertEquals("*2|+OK|:2|", exec(client, ONCE + "INCR " + key));
    check(client, change, "+OK|:3|");
    assertEquals("*2|+OK|:2|", exec(client, ONCE + "INCR " + key));
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "a"})
  void aForeignValueIsRefused(String key) throws IOException {
    for (String write : List.of("RPUSH {b}m x", "SET {b}m x")) {
      client.ask(write);
      checkAborts(client, ONCE + "INCR " + key, "WRONGTYPE");
    }
    check(client, "EXISTS " + key + "; GET {b}m", ":0|$1|x|");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ACL GENPASS", "CONFIG GET port", "CLIENT SETNAME n", "ACL SETUSER u"})
  void whatAMarkerCannotRepeatIsRefused(String command) throws IOException {
    checkContains(
        client,
        "MULTI; " + ONCE + "INCR b; " + command + "; EXEC; EXISTS b",
        "is not allowed in a transaction with ONCE|" + ABORT + " previous errors.|:0|");
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "a"})
  void itNeedsItsCommandAndBothPermissionsOnTheMarker(String key) throws IOException {
    String user = "ACL SETUSER u reset on >p ~a ~b +@transaction +incr ";
    RespSocket limited = cluster.endpoint(0);
    check(client, user, "+OK|");
    check(limited, "AUTH u p", "+OK|");
    for (String rules : List.of("~{b}m", "+once %R~{b}m", "+once %W~{b}m")) {
      check(client, user + rules, "+OK|");
      checkContains(limited, "MULTI; " + ONCE + "EXEC", "-NOPERM");
    }
    check(client, user + "+once ~{b}m", "+OK|");
    check(limited, "MULTI; " + ONCE + "INCR " + key, "+OK|+QUEUED|+QUEUED|");
    check(client, "ACL SETUSER u -once", "+OK|");
    checkContains(limited, "EXEC", ABORT + ": NOPERM");
    check(client, "ACL SETUSER u +once", "+OK|");
    assertEquals("*2|+OK|:1|", exec(limited, ONCE + "INCR " + key));
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "a"})
  void aVeryLargeReplyIsNotKept(String key) throws IOException {
    int tooLarge = key.equals("a") ? 3 << 20 : 17 << 20;
    for (int bytes : List.of(1 << 20, tooLarge)) {
      client.ask("SETRANGE %s %d x".formatted(key, bytes));
      String commands = "ONCE {b}%d 600; INCR c; GETDEL %s".formatted(bytes, key);
      String first = exec(client, commands);
      assertTrue(first.length() > bytes);
      String again = exec(client, commands);
      assertTrue(bytes == tooLarge ? again.startsWith("-REPLYLOST") : again.equals(first));
    }
    check(client, "GET c", "$1|2|");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aFullShardAnswersDuplicatesAndRefusesTheRest(int full) throws IOException {
    String here = full == 0 ? "b" : "a";
    String local = "ONCE {%1$s}local 600; INCR %1$s".formatted(here);
    String crossing = "INCR {a}n; INCR {b}n";
    assertEquals("*2|+OK|:1|", exec(client, local));
    assertEquals("*3|+OK|:1|:1|", exec(client, ONCE + crossing));
    RespSocket filler = cluster.direct(full);
    int keys = 0;
    for (int bytes = 1 << 20; bytes > 0; bytes /= 32) {
      while (filler.ask("SETRANGE {" + here + "}" + keys + " " + bytes + " x").startsWith(":")) {
        keys++;
      }
    }
    assertEquals("*2|+OK|:1|", exec(client, local));
    assertEquals("*3|+OK|:1|:1|", exec(client, ONCE + crossing));
    checkAborts(client, "ONCE {%1$s}new 600; INCR %1$s".formatted(here), "OOM");
    checkAborts(client, "ONCE {b}new 600; " + crossing, "OOM");
    check(client, "EXISTS {a}new {b}new; MGET {a}n {b}n " + here, ":0|*3|$1|1|$1|1|$1|1|");
  }

  @Test
  void aMarkerMovesWithItsSlot() throws Exception {
    String commands = "ONCE {f}m 600; INCR {f}n; INCR b";
    assertEquals("*3|+OK|:1|:1|", exec(client, commands));
    for (int node : List.of(1, 0)) {
      cluster.move("f", node);
      assertEquals("*3|+OK|:1|:1|", exec(client, commands));
    }
  }
}
