package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Links that lose their replies and are then cut. The key b is on the shard behind the relay, and
 * the key a on the endpoint's.
 */
@NullMarked
@Tag("cluster")
@SharedFixture
class ReceiptsTest {
  private static final String QUEUED = "+OK|+QUEUED|+QUEUED|";
  private static final String REPLY_LOST =
      "-REPLYLOST The request ran once, but its reply was lost|";

  private static TestCluster cluster;
  private static CutRelay relay;
  private RespSocket client;

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 2, 256L << 20);
    relay = new CutRelay(cluster.node(0).port, Long.MAX_VALUE);
    cluster.node(0).listedPort = relay.port();
    cluster.startShards("0-8191", "8192-16383");
    cluster.awaitLatestVersion();
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
    relay.close();
  }

  @BeforeEach
  void connect() throws IOException {
    cluster.disconnectClients();
    client = cluster.endpoint(1);
    check(client, "FLUSHALL", "+OK|");
  }

  /** Sends a pipeline, and waits until the relay has dropped a part of its last reply. */
  private void sendAndLose(String commands, String lastOutput) throws Exception {
    ByteArrayOutputStream dropped = relay.dropOutput();
    client.send(commands.replace("; ", "\r\n") + "\r\n");
    Eventually.holds(
        commands, () -> dropped.toString(ISO_8859_1).replace("\r\n", "|").contains(lastOutput));
  }

  private void cutAndExpect(String replies) throws IOException {
    relay.cut();
    StringBuilder received = new StringBuilder();
    while (received.length() < replies.length() && replies.startsWith(received.toString())) {
      received.append(client.reply());
    }
    assertEquals(replies, received.toString());
  }

  private void cutAndExpectClose() throws IOException {
    relay.cut();
    assertEquals("", client.rest());
  }

  @Test
  void aPipelineGetsItsOwnReplies() throws Exception {
    sendAndLose("INCR b; GET b; SETNX b 9; INCR a; DEL b; INCRBY b 70; GET b", "$2|70|");
    cutAndExpect(":1|$1|1|:0|:1|:1|:70|$2|70|");
  }

  @Test
  void eachWriteKeepsTheReadsOfItsSlotAndOfAllSlots() throws Exception {
    sendAndLose("GET b; GET c; EXISTS c; INCR b; GET b; INCR c; INCRBY b 70", ":71|");
    cutAndExpect("$-1|$-1|:0|:1|$1|1|:1|:71|");

    // SORT_RO may read other keys, so it counts as in all slots.
    sendAndLose("GET c; SORT_RO {b}none; EXISTS c; INCR b; DEL c; INCRBY b 8", ":80|");
    cutAndExpect("$1|1|*0|:1|:72|:1|:80|");
  }

  @Test
  void theEndpointSuppliesTheRepliesBeforeExec() throws Exception {
    sendAndLose("MULTI; INCR b; INCR b; EXEC", "*2|:1|");
    cutAndExpect(QUEUED + "*2|:1|:2|");
    sendAndLose("MULTI; INCR b; INCR a; EXEC", "*2|:3|");
    cutAndExpect(QUEUED + "*2|:3|:1|");
  }

  @Test
  void aScriptRunsOnceOnOneShardOrSeveral() throws Exception {
    sendAndLose("EVAL \"return {redis.call('incr',KEYS[1])}\" 1 b", "*1|:1|");
    cutAndExpect("*1|:1|");
    sendAndLose(
        "EVAL \"return {redis.call('incr',KEYS[1]),redis.call('incr','a')}\" 1 b", "*2|:2|");
    cutAndExpect("*2|:2|:1|");
  }

  @Test
  void aTransactionKeepsItsChangesOfTheConnection() throws Exception {
    check(client, "MULTI; INCR b; CLIENT SETNAME n", QUEUED);
    sendAndLose("EXEC", "*2|:1|");
    cutAndExpect("*2|:1|+OK|");
    check(client, "MULTI; INCR b; INCR a; PING; SELECT 3; INCR b", QUEUED + "+QUEUED|".repeat(3));
    sendAndLose("EXEC", "*5|:2|");
    cutAndExpect("*5|:2|:1|+PONG|+OK|:1|");
    check(client, "CLIENT GETNAME; GET b; SELECT 0; GET b", "$1|n|$1|1|+OK|$1|2|");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{b}2", "a"})
  void commandsWithoutDataKeepTheirReplies(String other) throws Exception {
    String commands =
        "MULTI; INCR b; INCR %s; ECHO x; PING x; TIME; WAIT 0 0; WAITAOF 0 0 0; UNWATCH; PUBLISH c"
            + " m; CLIENT SETNAME n; CLIENT GETNAME; CLIENT SETINFO LIB-NAME l; CLIENT ID; CLIENT"
            + " INFO; ACL WHOAMI; INFO stats; ROLE; COMMAND COUNT; PUBSUB NUMPAT; ECHO end";
    check(client, commands.formatted(other), "+OK|" + "+QUEUED|".repeat(20));
    sendAndLose("EXEC", "$3|end|");
    relay.cut();
    String reply = client.reply();
    assertTrue(
        reply.matches(
            "(?s)\\*20\\|:1\\|:1\\|\\$1\\|x\\|\\$1\\|x\\|\\*2\\|\\$10\\|.*\\+OK\\|\\$1\\|n\\|.*"
                + " name=n .*lib-name=l .*default.*# Stats.*master.*\\$3\\|end\\|"),
        reply);
    assertFalse(reply.contains("|-"), reply);
    check(client, "GET b; CLIENT GETNAME", "$1|1|$1|n|");
    Pipelines.checkContains(client, "CLIENT INFO", "lib-name=l ");
  }

  @Test
  void theSplitPartsOfAWriteAreMerged() throws Exception {
    check(client, "MSET a 1 b 1 {b}2 1", "+OK|");
    sendAndLose("DEL a b {b}2", ":2|");
    cutAndExpect(":3|");
  }

  @ParameterizedTest
  @CsvSource({"b, b, 0", "b a, a, 1"})
  void aWokenPopKeepsItsElement(String keys, String list, int node) throws Exception {
    client.send("BLPOP " + keys + " 0\r\n");
    cluster.await(0, "INFO clients", "blocked_clients:1");
    ByteArrayOutputStream dropped = relay.dropOutput();
    cluster.node(node).run("RPUSH " + list + " first second");
    Eventually.holds("the pop", () -> dropped.toString(ISO_8859_1).contains("first"));
    cutAndExpect("*2|$1|" + list + "|$5|first|");
    check(client, "LLEN " + list, ":1|");
  }

  @Test
  void aReplyIsLoggedUpTo64KiB() throws Exception {
    String fits = "x".repeat((64 << 10) - "$65526\r\nend\r\n".length()) + "end";
    client.send(Pipelines.request("RPUSH", "b", fits, "x" + fits, "last"));
    assertEquals(":3|", client.reply());
    sendAndLose("LPOP b", "end|");
    cutAndExpect("$65526|" + fits + "|");
    sendAndLose("LPOP b", "end|");
    cutAndExpect(REPLY_LOST);
    check(client, "LLEN b", ":1|");
  }

  @Test
  void aWriteOfSeveralRecordsHasItsReceipt() throws Exception {
    sendAndLose(Pipelines.request("APPEND", "b", "x".repeat(1_000_000)).strip(), ":1000000|");
    cutAndExpect(":1000000|");
  }

  @Test
  void aRecoveredReadIsNotCached() throws Exception {
    Pipelines.checkContains(client, "HELLO 3; CLIENT TRACKING ON NOLOOP", "+OK|");
    sendAndLose("GET b; INCR {b}2", ":1|");
    relay.cut();
    String flush = ">2|$10|invalidate|_|";
    String reply = client.reply();
    while (reply.equals(flush)) {
      reply = client.reply();
    }
    assertEquals("_|:1|" + flush, reply + client.reply() + client.reply());
  }

  @Test
  void recoveryWorksWithMemoryFull() throws Exception {
    sendAndLose("INCR b", ":1|");
    RespSocket filler = cluster.direct(0);
    int keys = 0;
    for (int bytes = 1 << 20; bytes > 0; bytes /= 32) {
      while (filler.ask("SETRANGE {b}" + keys + " " + bytes + " x").startsWith(":")) {
        keys++;
      }
    }
    assertTrue(filler.ask("SET {b}more x").startsWith("-OOM"));
    cutAndExpect(":1|");
  }

  @Test
  void anAsyncConnectionHasNoPromise() throws Exception {
    check(
        client,
        "CLIENT DURABILITY ASYNC; GET b; CLIENT DURABILITY SYNC; GET b",
        "+OK|$-1|+OK|$-1|");
    check(client, "GET b", "$-1|");
    sendAndLose("INCR b", ":1|");
    cutAndExpect(":1|");
    check(client, "CLIENT DURABILITY ASYNC; GET b", "+OK|$1|1|");
    sendAndLose("INCR b", ":2|");
    cutAndExpectClose();
  }

  @Test
  void theDirectiveSwitchesReceiptsOff() throws Exception {
    check(client, "CONFIG SET endpoint-receipts no", "+OK|");
    client = cluster.endpoint(1);
    check(client, "GET b", "$-1|");
    sendAndLose("INCR b", ":1|");
    cutAndExpectClose();
    check(cluster.endpoint(1), "GET b; CONFIG SET endpoint-receipts yes", "$1|1|+OK|");
  }

  @ParameterizedTest
  @CsvSource({
    "CONFIG RESETSTAT, +OK",
    "MIGRATE 127.0.0.1 1 b 0 100, NOKEY",
    "MULTI; INCR b; INCR a; ACL GENPASS; EXEC, *3"
  })
  void whatNoReceiptCanStateClosesTheConnection(String commands, String output) throws Exception {
    sendAndLose(commands, output);
    relay.cut();
    assertFalse(client.rest().contains(output));
  }

  @Test
  @Tag("long")
  void aCompactedLogClosesTheConnection() throws Exception {
    cluster.node(1).run("CONFIG SET endpoint-timeout-ms 60000");
    sendAndLose("INCR b", ":1|");
    RespSocket writer = cluster.node(0).connect("CONFIG SET snapshot-log-size 1mb");
    long written = raftIndex(writer, "commit");
    Eventually.holds(
        "a compaction",
        () -> {
          writer.send(Pipelines.set("{b}2", "x".repeat(1 << 20)));
          assertEquals("+OK|", writer.reply());
          return raftIndex(writer, "first") > written;
        });
    cutAndExpectClose();
    check(writer, "GET b; CONFIG SET snapshot-log-size 256mb", "$1|1|+OK|");
  }

  private static long raftIndex(RespSocket node, String name) throws IOException {
    return Long.parseLong(
        node.ask("INFO raft").replaceAll("(?s).*raft_" + name + "_index:(\\d+).*", "$1"));
  }
}
