package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Statistics about clients and Valkey's client commands, compared with the real servers. */
@NullMarked
@Timeout(60)
@SharedFixture
@Tag("cluster")
class ClientParityTest {

  @TempDir private static Path directory;
  private static LoneNode engram;

  @BeforeAll
  static void start() throws Exception {
    engram = new LoneNode(directory.resolve("engram"));
  }

  @AfterAll
  static void stop() throws Exception {
    engram.close();
  }

  @BeforeEach
  void reset() throws Exception {
    assertEquals("+OK|", engram.client.ask("FLUSHALL"));
    engram.client.ask("CONFIG RESETSTAT");
  }

  @Test
  void unsavedChangesAreCountedAsInRedis() throws Exception {
    String requests =
        """
        LPUSH a x; BLMOVE a b LEFT LEFT 0; RPUSH a 1 1 2 3 4 5 6 7; LREM a 0 1; LPOP a 2
        LTRIM a 0 1; LMPOP 1 a LEFT COUNT 5; SET k v EX 100; SET k v NX; MSET k 1 l 2 m 3; INCR k
        RENAME k n; EXPIRE n 100; DEL l m none; SADD s a b c d e a; SREM s a b z; SPOP s 2
        HSET h a 1 b 2 c 3; HDEL h a b z; ZADD z 1 a 2 b 3 c 4 d; ZADD z 1 a 5 b; ZPOPMIN z 2
        ZREM z b d; XADD x 1 a b; XADD x 2 a b; XTRIM x MAXLEN 0; GET n
        EVAL "redis.call('sadd','t',1,2) redis.call('set','u',1)" 0; FLUSHDB
        """;
    try (ReferenceServer redis = ReferenceServer.redis(directory);
        RespSocket reference = new RespSocket(redis.port)) {
      for (String request : requests.strip().split("; |\n", -1)) {
        assertEquals(changesBy(reference, request), changesBy(engram.client, request), request);
      }
    }
  }

  private static long changesBy(RespSocket client, String request) throws IOException {
    long before = unsavedChanges(client);
    client.ask(request);
    return unsavedChanges(client) - before;
  }

  private static long unsavedChanges(RespSocket client) throws IOException {
    return Long.parseLong(
        client.ask("INFO persistence").replaceAll("(?s).*since_last_save:(\\d+).*", "$1"));
  }

  @Test
  void aBlockingCommandIsMonitoredOnArrivalAndCountedOnce() throws Exception {
    try (RespSocket monitor = new RespSocket(engram.port);
        RespSocket worker = new RespSocket(engram.port)) {
      monitor.ask("MONITOR");
      worker.send("BLPOP jobs 0\r\n");
      assertTrue(monitor.reply().contains("BLPOP"));
      engram.client.ask("LPUSH jobs 1");
      worker.reply();
      assertEquals("*-1|", worker.ask("BRPOP jobs 0.01"));
      assertTrue(monitor.reply().contains("LPUSH"));
      assertTrue(monitor.reply().contains("BRPOP"));
      assertTrue(engram.info("commandstats").get("cmdstat_blpop").startsWith("calls=1,"));
      assertTrue(engram.info("commandstats").get("cmdstat_brpop").startsWith("calls=1,"));
    }
  }

  @Test
  void infoDescribesBlockedClientsAndTheirBuffers() throws Exception {
    try (RespSocket first = new RespSocket(engram.port);
        RespSocket second = new RespSocket(engram.port)) {
      first.send("WATCH w\r\nBLPOP a b 100\r\n" + "PING\r\n".repeat(50_000));
      second.send("XGROUP CREATE s g $ MKSTREAM\r\nXREADGROUP GROUP g c BLOCK 0 STREAMS s >\r\n");
      Map<String, String> info =
          engram.await("clients", fields -> fields.get("blocked_clients").equals("2"));
      assertEquals("3", info.get("total_blocking_keys"));
      assertEquals("1", info.get("total_blocking_keys_on_nokey"));
      assertEquals("1", info.get("clients_in_timeout_table"));
      assertEquals("1", info.get("watching_clients"));
      Eventually.holds(
          "input is counted",
          () -> engram.number("clients", "client_recent_max_input_buffer") >= 300_000);
      assertTrue(engram.number("memory", "mem_clients_normal") >= 300_000);
    }
    engram.await("clients", fields -> fields.get("total_blocking_keys").equals("0"));
  }

  @Test
  void aFullPauseHoldsClientCommands() throws Exception {
    long start = System.nanoTime();
    engram.client.ask("CLIENT PAUSE 300 ALL");
    assertEquals("+OK|", engram.client.ask("CLIENT PAUSE 0 WRITE"));
    assertTrue(System.nanoTime() - start > TimeUnit.MILLISECONDS.toNanos(200));
  }

  @Test
  void aWaitIsSilentWhenRepliesAreOff() throws Exception {
    assertEquals("+OK|", engram.client.ask("CLIENT REPLY OFF\r\nWAIT 5 1\r\nCLIENT REPLY ON"));
  }

  @Test
  void saveAnswersAHalfClosedClient() throws Exception {
    try (RespSocket client = new RespSocket(engram.port)) {
      client.send("SAVE\r\nPING\r\n");
      client.halfClose();
      assertEquals("+OK\r\n+PONG\r\n", client.rest());
    }
  }

  @Test
  void delIfEqAndRedirectsAreThoseOfValkey() throws Exception {
    String requests =
        """
        DELIFEQ k v; SET k 12; DELIFEQ k 012; DELIFEQ k 12; EXISTS k; LPUSH l a; DELIFEQ l a
        DELIFEQ k; CLIENT CAPA; CLIENT CAPA unknown redirect; SET k v; REPLICAOF 127.0.0.1 PORT
        GET k; SET k w; DBSIZE; SCAN 0; FLUSHALL; PING; PUBLISH a b; EVAL "return 1" 1 k
        EVAL_RO "return 1" 0; EVAL "#!lua\\nreturn 1" 0; FUNCTION FLUSH; MULTI; GET k; EXEC
        READONLY; GET k; SET k w; READWRITE; GET k; RESET; GET k; REPLICAOF NO ONE; GET k
        """;
    try (ReferenceServer valkey = ReferenceServer.valkey(directory);
        ServerSocket silentPrimary = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        RespSocket reference = new RespSocket(valkey.port);
        RespSocket client = new RespSocket(engram.port)) {
      String port = Integer.toString(silentPrimary.getLocalPort());
      for (String request : requests.strip().replace("PORT", port).split("; |\n", -1)) {
        assertEquals(reference.ask(request), client.ask(request), request);
      }
    } finally {
      engram.client.ask("REPLICAOF NO ONE");
    }
  }
}
