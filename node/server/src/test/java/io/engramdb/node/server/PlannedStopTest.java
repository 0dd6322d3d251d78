package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.config.ConfigException;
import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the clients of one node see when it stops as planned. */
@NullMarked
@Tag("cluster")
class PlannedStopTest {
  private static final String NOTICES = "CLIENT MAINT_NOTIFICATIONS ";

  @TempDir Path root;

  private static void start(TestCluster cluster, String... directives) throws Exception {
    List<String> lines = new ArrayList<>(List.of(directives));
    lines.addAll(List.of("election-timeout-min-ms 400", "election-timeout-max-ms 800"));
    cluster.start(0, List.of(0), lines.toArray(String[]::new));
  }

  @Test
  void completesTransactionsAndRunsNothingUnanswered() throws Exception {
    try (TestCluster cluster = new TestCluster(root, 1)) {
      start(cluster);
      cluster.primary();
      List<CountingClient> counters = new ArrayList<>();
      List<RespSocket> blocked = new ArrayList<>();
      List<RespSocket> transactions = new ArrayList<>();
      for (int port : List.of(cluster.node(0).port, cluster.endpointPort(0))) {
        counters.add(new CountingClient(cluster.connect(port), "n" + port, "INCR #"));
        blocked.add(cluster.connect(port));
        blocked.getLast().send("PING\r\nBLPOP jobs 0\r\nINCR never\r\n");
        transactions.add(cluster.connect(port));
        check(transactions.getLast(), "MULTI; RPUSH jobs x", "+OK|+QUEUED|");
      }
      cluster.await(0, "INFO clients", "blocked_clients:2");

      CompletableFuture<?> stop = CompletableFuture.runAsync(cluster.node(0)::stopAsPlanned);
      for (RespSocket client : blocked) {
        assertEquals("+PONG\r\n", client.rest());
        client.close();
      }
      for (RespSocket client : transactions) {
        client.send("EXEC\r\nINCR never\r\n");
      }
      for (RespSocket client : transactions) {
        assertTrue(client.rest().matches("\\*1\r\n:[12]\r\n"));
        client.close();
      }
      stop.join();

      start(cluster);
      RespSocket reader = cluster.endpoint(0);
      check(reader, "LLEN jobs; EXISTS never", ":2|:0|");
      for (CountingClient client : counters) {
        client.checkNothingRanUnanswered(reader);
      }
    }
  }

  @Test
  void announcesTheStopToClientsThatCanMove() throws Exception {
    try (TestCluster cluster = new TestCluster(root, 1)) {
      int health = FreePorts.one();
      start(cluster, "endpoint-address db.test:6380", "metrics-port " + health);
      cluster.awaitLatestVersion();
      RespSocket moving =
          asking(cluster.endpoint(0), NOTICES + "on moving-endpoint-type internal-ip");
      RespSocket unaddressed =
          asking(cluster.endpoint(0), NOTICES + "on moving-endpoint-type none");
      List<RespSocket> others = new ArrayList<>(List.of(asking(cluster.direct(0), "PING")));
      for (String commands :
          List.of(
              "SUBSCRIBE c", "MULTI", "WATCH k", "HELLO 2", "RESET; HELLO 3", NOTICES + "OFF")) {
        others.add(asking(cluster.endpoint(0), commands));
      }
      for (String bad :
          List.of("MAYBE", "OFF moving-endpoint-type", "OFF moving-endpoint-type x")) {
        check(moving, NOTICES + bad, "-ERR syntax error|");
      }

      CompletableFuture<?> stop = CompletableFuture.runAsync(cluster.node(0)::stopAsPlanned);

      assertEquals(">4|$6|MOVING|:1|:3|$12|db.test:6380|", notice(moving));
      assertEquals(">4|$6|MOVING|:1|:3|_|", notice(unaddressed));
      check(moving, "INCR k", ":1|");
      assertThrows(IOException.class, () -> cluster.endpoint(0));
      RespSocket probe = cluster.connect(health);
      assertTrue(probe.ask("GET /health/ready HTTP/1.1\r\nHost: node\r\n").contains(" 503"));
      for (RespSocket client : others) {
        assertEquals("", client.rest());
      }
      stop.join();
    }
  }

  private static RespSocket asking(RespSocket client, String commands) throws IOException {
    Pipelines.checkContains(client, "HELLO 3; " + NOTICES + "ON; " + commands, "|+OK|");
    return client;
  }

  private static String notice(RespSocket client) throws IOException {
    return client.reply().replaceFirst(":\\d+", ":1");
  }

  @Test
  void refusesAMalformedAddress() throws Exception {
    try (TestCluster cluster = new TestCluster(root, 1)) {
      for (String bad : List.of("db.test", "db.test:65536", "redis://db.test:1")) {
        assertThrows(ConfigException.class, () -> cluster.node(0).start("endpoint-address " + bad));
      }
    }
  }
}
