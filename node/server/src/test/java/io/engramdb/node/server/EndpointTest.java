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
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One shard without cluster mode, through the endpoints of its primary, of a replica and of a
 * separate process.
 */
@NullMarked
@ParameterizedClass
@CsvSource({"0, false", "1, false", "1, true"})
@SharedFixture
@Tag("cluster")
class EndpointTest {
  private static final List<Integer> SHARD = List.of(0, 1, 2);
  private static final String FLUSH = ">2|$10|invalidate|_|";
  private static TestCluster cluster;

  private final int primary;
  private final int node;
  private final RespSocket client;

  /** Connected to the endpoint of another node. */
  private final RespSocket other;

  EndpointTest(int hops, boolean sidecar) throws Exception {
    cluster.usesSidecars = sidecar;
    primary = cluster.primary();
    node = (primary + hops) % SHARD.size();
    client = cluster.endpoint(node);
    other = cluster.endpoint((primary + 2) % SHARD.size());
    check(other, "FLUSHALL", "+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, SHARD.size());
    for (int node : SHARD) {
      cluster.start(node, SHARD, "cluster-enabled no", "busy-reply-threshold 50");
    }
    for (int node : SHARD) {
      cluster.await(node, "INFO catalog", "catalog_state:active");
    }
  }

  @AfterEach
  void disconnect() throws IOException {
    cluster.disconnectClients();
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  private boolean failOver() throws Exception {
    int next = (primary + 1) % SHARD.size();
    check(cluster.direct(primary), "FAILOVER TO 127.0.0.1 " + cluster.node(next).port, "+OK|");
    cluster.await(next, "INFO raft", "raft_state:leading");
    return true;
  }

  private void awaitBlocked(int count) throws Exception {
    cluster.await(cluster.primary(), "INFO clients", "blocked_clients:" + count + "\r");
  }

  @Test
  void looksLikeAPrimary() throws Exception {
    checkContains(client, "ROLE", "master");
    checkContains(client, "HELLO 3", "standalone|$4|role|$6|master");
    cluster.await(cluster.primary(), "MODULE LIST", "|bf|");
    checkContains(client, "HELLO 3", "%4|$4|name|$2|bf|$3|ver|:80800|");
    checkContains(client, "MODULE LIST", "%4|$4|name|$2|bf|$3|ver|:80800|");
    checkContains(client, "INFO modules", "module:name=bf,ver=80800,");
    check(client, "SELECT 2; SET k v; GET none; RESET; GET k", "+OK|+OK|_|+RESET|$-1|");
    checkContains(client, "SENTINEL MASTERS", "-ERR unknown command");
    client.send(
        """
        CLIENT REPLY SKIP\r
        INCR n\r
        INCR n\r
        CLIENT REPLY OFF\r
        INCR n\r
        CLIENT REPLY ON\r
        INCR n\r
        QUIT\r
        """);
    assertEquals(":2\r\n+OK\r\n:4\r\n+OK\r\n", client.rest());
  }

  @Test
  void repliesPrecedeAProtocolErrorOrAClose() throws Exception {
    client.send("INCR n\r\n*1\r\n$x\r\n");
    assertEquals(":1\r\n-ERR Protocol error: invalid bulk length\r\n", client.rest());
    RespSocket closing = cluster.endpoint(node);
    closing.send("INCR n\r\nINCR n\r\n");
    closing.halfClose();
    assertEquals(":2\r\n:3\r\n", closing.rest());
  }

  @Test
  void clientsCannotSendControls() throws Exception {
    checkContains(client, "engram-relay-1 RESUME", "-ERR unknown command");
    RespSocket direct = cluster.direct(primary);
    direct.send("engram-relay-1 ATTACH 7 127.0.0.1:1 127.0.0.1:2 wrong\r\nQUIT\r\n");
    assertEquals("U\0\0\0\0+OK\r\n", direct.rest());
  }

  @Test
  void clientIdsAreValidOnEveryEndpoint() throws Exception {
    String id = id(client);
    client.send("BLPOP jobs 0\r\n");
    awaitBlocked(1);
    check(other, "CLIENT UNBLOCK " + id, ":1|");
    assertEquals("*-1|", client.reply());
    check(other, "CLIENT KILL ID " + id, ":1|");
    assertEquals("", client.rest());
  }

  @Test
  void aClosedWorkerTakesNoJob() throws Exception {
    client.send("BLPOP jobs 0\r\n");
    awaitBlocked(1);
    client.close();
    awaitBlocked(0);
    check(other, "RPUSH jobs a; LLEN jobs", ":1|:1|");
  }

  @Test
  void aLoginMayPrecedeALongCommand() throws Exception {
    check(other, "CONFIG SET requirepass secret", "+OK|");
    try {
      RespSocket fresh = cluster.endpoint(node);
      checkContains(fresh, "MULTI", "-NOAUTH");
      fresh.send("AUTH secret\r\n" + set("k", "x".repeat(20_000)));
      assertEquals("+OK|+OK|", fresh.reply() + fresh.reply());
    } finally {
      check(other, "CONFIG SET requirepass \"\"", "+OK|");
    }
  }

  @Test
  void aBusyScriptCanBeKilled() throws Exception {
    check(cluster.endpoint(node), "PING", "+PONG|");
    client.send("EVAL \"while true do end\" 0\r\n");
    cluster.await(primary, "PING", "-BUSY");
    check(cluster.endpoint(node), "SCRIPT KILL", "+OK|");
    assertTrue(client.reply().contains("killed"));
  }

  @Test
  void aSlowReaderHoldsLittleAndStallsNobody() throws Exception {
    String value =
        IntStream.range(0, 300_000).mapToObj(Integer::toString).collect(Collectors.joining());
    client.send(set("big", value));
    assertEquals("+OK|", client.reply());
    client.send("GET big\r\n".repeat(60) + "SET done 1\r\n");
    for (int i = 1; i <= 20; i++) {
      check(cluster.endpoint(node), "INCR n; GET done", ":" + i + "|$-1|");
    }
    String expected = "$" + value.length() + "|" + value + "|";
    for (int i = 0; i < 60; i++) {
      assertTrue(expected.equals(client.reply()));
    }
    assertEquals("+OK|", client.reply());
  }

  @Test
  void pipelinesKeepTheirOrderThroughAFailover() throws Exception {
    int count = countDuring(client, "n", this::failOver);
    check(client, "INCR n", ":" + (count + 1) + "|");
  }

  @Test
  void pipelinedReadsAreRepeatedThroughAFailover() throws Exception {
    readDuring(client, IntStream.range(0, 20).mapToObj(i -> "k" + i).toList(), this::failOver);
  }

  @Test
  void readsKeepTheirPlaceAmongOtherOutput() throws Exception {
    String longKey = "k".repeat(256);
    String big = "v".repeat(200_000);
    client.send(set("big", big) + set(longKey, "l") + set("k", "1"));
    assertEquals("+OK|+OK|+OK|", client.reply() + client.reply() + client.reply());
    check(client, "GET k; INCR k; GET k", "$1|1|:2|$1|2|");
    check(client, "GET k; GET " + longKey + "; STRLEN big", "$1|2|$1|l|:200000|");
    check(client, "GET none; GET big; GET k", "$-1|$200000|" + big + "|$1|2|");
    check(client, "GET k; ".repeat(3000) + "STRLEN k", "$1|2|".repeat(3000) + ":1|");
    check(client, "GET k; MULTI; GET k; EXEC; GET none", "$1|2|+OK|+QUEUED|*1|$1|2|$-1|");
    checkContains(client, "GET k; GET; SENTINEL MASTERS", "$1|2|-ERR wrong number of arguments");
    client.send("GET k\r\nGET none\r\nQUIT\r\n");
    assertEquals("$1\r\n2\r\n$-1\r\n+OK\r\n", client.rest());
    RespSocket broken = cluster.endpoint(node);
    check(broken, "GET k", "$1|2|");
    broken.send("GET k\r\n*1\r\n$x\r\n");
    assertEquals("$1\r\n2\r\n-ERR Protocol error: invalid bulk length\r\n", broken.rest());
  }

  @Test
  void connectionStateSurvivesAFailover() throws Exception {
    check(other, "ACL SETUSER app on >old ~app:* +@all", "+OK|");
    check(client, "AUTH app old; SELECT 3; SET app:k v; EVAL \"return 7\" 0", "+OK|+OK|+OK|:7|");
    check(other, "ACL SETUSER app resetpass >new", "+OK|");
    RespSocket queued = cluster.endpoint(node);
    check(queued, "MULTI; INCR n", "+OK|+QUEUED|");
    RespSocket watching = cluster.endpoint(node);
    check(watching, "WATCH w", "+OK|");
    RespSocket caching = cluster.endpoint(node);
    checkContains(caching, "HELLO 3; CLIENT TRACKING ON; GET c", "+OK|_|");
    RespSocket subscriber = cluster.endpoint(node);
    checkContains(subscriber, "SUBSCRIBE news", ":1|");
    RespSocket worker = cluster.endpoint(node);
    worker.send("BLPOP jobs 0\r\n");
    RespSocket reader = cluster.endpoint(node);
    reader.send("XREAD BLOCK 0 STREAMS s $\r\n");
    awaitBlocked(2);

    failOver();

    checkContains(cluster.direct(cluster.primary()), "XADD s 1-1 f v; RPUSH jobs a", ":1|");
    assertEquals("*2|$4|jobs|$1|a|", worker.reply());
    assertTrue(reader.reply().contains("1-1"));
    checkContains(
        client,
        "GET app:k; EVALSHA " + ScriptCache.shaOf(Bytes.utf8("return 7")) + " 0; GET k",
        "$1|v|:7|-NOPERM");
    check(queued, "INCR n; EXEC", "+QUEUED|*2|:1|:2|");
    check(
        watching,
        "MULTI; SET w 1; EXEC; WATCH w; MULTI; SET w 1; EXEC",
        "+OK|+QUEUED|*-1|+OK|+OK|+QUEUED|*1|+OK|");
    assertEquals(FLUSH, caching.reply());
    cluster.await(cluster.primary(), "PUBSUB NUMSUB news", ":1|");
    check(other, "PUBLISH news hi; ACL DELUSER app", ":1|:1|");
    assertEquals("*3|$7|message|$4|news|$2|hi|", subscriber.reply());
    assertEquals("", client.rest());
  }
}
