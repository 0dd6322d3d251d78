package io.engramdb.it.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.it.harness.Cluster;
import io.engramdb.it.harness.ClusterOptions;
import io.engramdb.it.harness.NodeProcess;
import io.engramdb.it.harness.Reply;
import io.engramdb.it.harness.RespClient;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What users see at the memory limit of three nodes with small heaps and no {@code maxmemory}. */
@Tag("long")
@SharedFixture
class MemoryScenario {
  private static final int MB = 1 << 20;
  private static final Duration LONG = Duration.ofSeconds(60);

  private static Cluster cluster;
  private final SplittableRandom random = new SplittableRandom(1);
  private final List<RespClient> clients = new ArrayList<>();
  private int primary;
  private RespClient client;

  @BeforeAll
  static void startCluster() {
    cluster =
        Cluster.start(
            ClusterOptions.plain()
                .withoutClusterMode()
                .with("--heap", "256m")
                .with("--set", "maxmemory=0"));
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @BeforeEach
  void flush() throws IOException {
    primary = cluster.awaitPrimary();
    client = connect();
    client.call("FLUSHALL").orFail();
    client.call("CONFIG", "SET", "maxmemory", "0", "maxmemory-policy", "noeviction").orFail();
  }

  @AfterEach
  void allNodesLive() {
    clients.forEach(RespClient::close);
    assertTrue(cluster.processes().stream().allMatch(NodeProcess::isAlive));
  }

  private RespClient connect() throws IOException {
    clients.add(cluster.connect(primary, LONG));
    return clients.getLast();
  }

  private String value(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  @Test
  void megabyteValuesFillMemoryAndAreThenRefused() throws IOException {
    String value = value(MB);
    long limitMb = NodeInfo.of(client).number("mem_budget_data_limit") / MB;
    int stored = 0;
    while (stored <= limitMb && client.call("SET", "doc:" + stored, value).text().equals("OK")) {
      stored++;
    }
    // Each takes hardly more than its size.
    assertTrue(stored >= limitMb * 0.98 && stored <= limitMb, stored + " of " + limitMb);
    assertTrue(client.call("SET", "more", value).text().startsWith("OOM"));
    assertTrue(value.equals(client.call("GET", "doc:0").text()));
    assertEquals(1, client.call("DEL", "doc:0").number());
    client.call("SET", "more", value).orFail();
    Path log =
        cluster
            .directory()
            .resolve(cluster.status().nodes().getFirst().name())
            .resolve("engram.log");
    assertTrue(
        Files.readString(log).contains("maxmemory is not set: writes are refused above 154 MB"));
  }

  @Test
  void aLimitThatTheHeapCannotHoldEvictsAtTheLimitOfTheHeap() throws IOException {
    client.call("CONFIG", "SET", "maxmemory", "10gb", "maxmemory-policy", "allkeys-lru").orFail();
    for (int i = 0; i < 200; i++) {
      assertEquals(MB, client.call("SETRANGE", "doc:" + i, "" + (MB - 1), "x").number());
    }
    assertEquals(153, client.call("DBSIZE").number());
  }

  @Test
  void sixtyReadersGetOneLargeValueAsItWasWhenTheyAsked() throws IOException {
    String value = value(12 * MB);
    client.call("SET", "report", value).orFail();
    List<RespClient> readers = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      RespClient reader = connect();
      reader.send("PING");
      reader.send("GET", "report");
      reader.flush();
      assertEquals("PONG", reader.receive().text());
      readers.add(reader);
    }
    client.call("SET", "report", value(12 * MB)).orFail();
    for (RespClient reader : readers) {
      assertTrue(value.equals(reader.receive().text()));
    }
  }

  @Test
  void aStringBeyondTheValueLimitIsRefusedForMemory() throws IOException {
    assertTrue(client.call("SETBIT", "bits", "2147483647", "1").text().startsWith("OOM"));
    assertTrue(client.call("SETRANGE", "bits", "268435455", "x").text().startsWith("OOM"));
    assertEquals(0, client.call("GETBIT", "bits", "2147483647").number());
    assertEquals(0, client.call("DBSIZE").number());
  }

  @Test
  void aTransactionThatOutgrowsMemoryLeavesNothing() throws IOException {
    client.call("SET", "kept", "1").orFail();
    client.call("MULTI").orFail();
    client.call("DEL", "kept");
    for (int i = 0; i < 20; i++) {
      client.call("SETRANGE", "big:" + i, "" + 20 * MB, "x");
    }
    Reply reply = client.call("EXEC");
    assertTrue(reply.toString().matches("-EXECABORT .* OOM .*"), reply::toString);
    // A replica takes over if the rollback is slow. The pattern leaves out the harness's probe.
    cluster.awaitHealthy();
    primary = cluster.awaitPrimary();
    assertEquals(List.of("kept"), connect().call("KEYS", "[^h]*").texts());
  }
}
