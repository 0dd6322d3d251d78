package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.engine.KeyspaceStats;
import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What commands across shards do besides changing keys. Node 0 has the key b, node 1 has c, and
 * node 2 has a and d.
 */
@NullMarked
@SharedFixture
@Tag("long")
class CommandsAcrossShardsTest {
  private static TestCluster cluster;

  private final RespSocket client = cluster.endpoint(0);
  private final RespSocket other = cluster.endpoint(1);

  CommandsAcrossShardsTest() throws IOException {
    check(other, "FLUSHALL", "+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 3);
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

  @Test
  void aReplyThatDependsOnPatternsIsNotCached() throws Exception {
    client.ask("HELLO 3");
    check(client, "RPUSH a b; SET b 1; CLIENT TRACKING ON", ":1|+OK|+OK|");
    String invalidation = ">2|$10|invalidate|*1|$1|a|";
    check(client, "SORT_RO a BY nosort GET *", "*1|$1|1|");
    assertEquals(invalidation, client.reply());
    checkContains(client, "MULTI; SORT_RO a BY * GET *; INCR c; EXEC", "*2|*1|$1|1|:1|");
    assertEquals(invalidation, client.reply());
  }

  @Test
  void aCountOfSeveralKeysIsCached() throws Exception {
    client.ask("HELLO 3");
    check(client, "CLIENT TRACKING ON; PFCOUNT a b", "+OK|:0|");
    check(other, "PFADD b x", ":1|");
    assertEquals(">2|$10|invalidate|*1|$1|b|", client.reply());
  }

  @Test
  void onlyTheLookupsOfTheClientsCommandsCount() throws Exception {
    check(client, "SADD c x; CONFIG SET notify-keyspace-events Em$", ":1|+OK|");
    check(client, "CONFIG RESETSTAT", "+OK|");
    checkContains(other, "PSUBSCRIBE __keyevent@0__:*", ":1|");
    check(client, "LMPOP 2 a b LEFT; SMOVE a c x; RENAME c d; RENAME d c", "*-1|:0|+OK|+OK|");
    check(client, "SUNION c a", "*1|$1|x|");
    checkContains(client, "MULTI; LPOP d; GET d; SCARD c; EXEC", "*3|$-1|$-1|:1|");
    check(client, "SET a last", "+OK|");
    for (String event : List.of("keymiss|$1|a|", "keymiss|$1|d|", "set|$1|a|")) {
      assertEquals(event, other.reply().replaceFirst(".*:", ""));
    }
    assertEquals(2, sum(stats -> stats.hits));
    assertEquals(2, sum(stats -> stats.misses));
    check(client, "CONFIG SET notify-keyspace-events E$", "+OK|");
  }

  private static long sum(ToLongFunction<KeyspaceStats> counter) {
    return cluster.nodes().stream()
        .mapToLong(node -> node.onShard(shard -> counter.applyAsLong(shard.keyspaces().stats())))
        .sum();
  }

  @Test
  void aDraftKnowsHowItsKeysWereUsed() throws Exception {
    check(client, "CONFIG SET maxmemory-policy allkeys-lfu; SET a 1", "+OK|+OK|");
    String transaction = "MULTI; OBJECT %s a; DEL a b; EXEC";
    checkContains(client, transaction.formatted("FREQ"), "*2|:5|:1|");
    check(client, "CONFIG SET maxmemory-policy noeviction; SET a 1", "+OK|+OK|");
    String replies = Pipelines.pipeline(client, transaction.formatted("IDLETIME"));
    assertTrue(replies.matches(".*\\*2\\|:\\d\\d?\\|:1\\|"), replies);
  }

  @Test
  void aBlockedCommandIsShownAndCanBeUnblocked() throws Exception {
    RespSocket monitor = cluster.direct(2);
    check(monitor, "MONITOR", "+OK|");
    String id = Pipelines.id(client);
    for (String mode : List.of("TIMEOUT", "ERROR")) {
      client.send("BLPOP a b 0\r\n");
      awaitLine(monitor, "\"BLPOP\" \"a\" \"b\" \"0\"");
      checkContains(other, "INFO clients", "blocked_clients:1");
      checkContains(cluster.direct(2), "CLIENT LIST ID " + id, "flags=b");
      check(other, "CLIENT UNBLOCK " + id + " " + mode, ":1|");
      assertEquals(
          mode.equals("ERROR") ? "-UNBLOCKED client unblocked via CLIENT UNBLOCK|" : "*-1|",
          client.reply());
      checkContains(other, "INFO clients", "blocked_clients:0");
      check(client, "LLEN a", ":0|");
      assertFalse(awaitLine(monitor, "LLEN").contains("BLPOP"));
    }
  }

  /** Returns what a monitor has received up to a line with that text. */
  private static String awaitLine(RespSocket monitor, String text) throws IOException {
    StringBuilder lines = new StringBuilder();
    while (lines.indexOf(text) < 0) {
      lines.append(monitor.reply());
    }
    return lines.toString();
  }

  @Test
  void unblockingLosesNoElement() throws Exception {
    String id = Pipelines.id(client);
    RespSocket admin = cluster.direct(2);
    for (int round = 0; round < 40; round++) {
      client.send("BLMOVE a b LEFT LEFT 0\r\n");
      cluster.await(2, "INFO clients", "blocked_clients:1");
      check(admin, "RPUSH a job", ":1|");
      admin.ask("CLIENT UNBLOCK " + id + " ERROR");
      String left = client.reply().startsWith("-UNBLOCKED") ? ":1|:0|" : ":0|:1|";
      check(other, "DEL a; DEL b", left);
    }
  }

  @Test
  void aKeyOfAnotherTypeDoesNotEndAWait() throws Exception {
    // Longer than a wakeup lasts.
    client.send("BLPOP a b 5.5\r\n");
    cluster.await(2, "INFO clients", "blocked_clients:1");
    check(other, "SET b text", "+OK|");
    assertEquals("*-1|", client.reply());
  }

  @Test
  void theFirstErrorIsThatOfOneServer() throws Exception {
    checkContains(client, "SET a text; XREAD STREAMS a b 0 nonsense", "-WRONGTYPE");
    checkContains(client, "XREAD STREAMS b a nonsense 0", "-ERR Invalid stream ID");
    checkContains(client, "XREAD STREAMS a b 0 0 0", "-ERR Unbalanced");
  }

  @Test
  void aCommandThatNoTransactionTakesGetsTheErrorOfOneServer() throws Exception {
    checkContains(client, "MULTI; SAVE; EXEC", "not allowed inside a transaction|-EXECABORT");
  }

  @Test
  void aResultIsPackedAsConfigured() throws Exception {
    check(client, "CONFIG SET zset-max-listpack-entries 1; ZADD a 1 x 2 y", "+OK|:2|");
    check(client, "ZRANGESTORE b a 0 1; OBJECT ENCODING b", ":2|$8|skiplist|");
    check(client, "CONFIG SET zset-max-listpack-entries 128", "+OK|");
  }

  @Test
  void aWatchInsideATransactionFailsWhateverItsKey() throws Exception {
    String refusal = "-ERR WATCH inside MULTI is not allowed|";
    check(client, "MULTI; WATCH a; EXEC", "+OK|" + refusal + "*0|");
    check(client, "MULTI; INCR b; WATCH a c; EXEC", "+OK|+QUEUED|" + refusal + "*1|:1|");
  }
}
