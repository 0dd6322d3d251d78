package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reports on new connections. Key a is on shard 1, which is neither the anchor nor local. */
@NullMarked
@SharedFixture
@Tag("cluster")
class SharedLinksTest {
  private static final int CLIENTS = 20;
  private static TestCluster cluster;

  private final RespSocket shard = cluster.direct(1);

  SharedLinksTest() throws IOException {
    check(shard, "FLUSHALL", "+OK|");
  }

  @BeforeAll
  static void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root, 2);
    cluster.startShards("0-8191", "8192-16383");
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

  private static RespSocket connect(boolean sidecar) throws IOException {
    cluster.usesSidecars = sidecar;
    return cluster.endpoint(0);
  }

  private long links() throws IOException {
    String stats = shard.ask("INFO stats");
    return Long.parseLong(stats.replaceFirst("(?s).*total_connections_received:(\\d+).*", "$1"));
  }

  private void awaitSharing(boolean sidecar, String login) throws Exception {
    Eventually.holds(
        "a report needs no new link",
        () -> {
          long before = links();
          checkContains(connect(sidecar), login + "; DBSIZE", "|:");
          return links() == before;
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reportsAreExactWithoutALinkForEachClient(boolean sidecar) throws Exception {
    awaitSharing(sidecar, "PING");
    long before = links();
    List<RespSocket> clients = new ArrayList<>();
    for (int keys = 1; keys <= CLIENTS; keys++) {
      check(shard, "SET {a}" + keys + " v", "+OK|");
      checkContains(connect(sidecar), "HELLO 3; INFO", "db0:keys=" + keys + ",");
      checkContains(connect(sidecar), "INFO keyspace", "db0:keys=" + keys + ",");
      check(connect(sidecar), "DBSIZE", ":" + keys + "|");
      clients.add(connect(sidecar));
    }
    for (RespSocket client : clients) {
      client.send("DBSIZE\r\nSLOWLOG GET 0\r\n");
    }
    for (RespSocket client : clients) {
      assertEquals(":" + CLIENTS + "|*0|", client.reply() + client.reply());
    }
    assertEquals(before, links());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachClientNeedsThePermissionItself(boolean sidecar) throws Exception {
    checkContains(connect(false), "ACL SETUSER counter reset on >secret +dbsize", "+OK");
    awaitSharing(sidecar, "AUTH counter secret");
    checkContains(connect(sidecar), "AUTH counter secret; INFO", "NOPERM");
    checkContains(connect(false), "ACL SETUSER counter -dbsize", "+OK");
    checkContains(connect(sidecar), "AUTH counter secret; DBSIZE", "NOPERM");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aClientUsesItsOwnLinkWhileTheSharedOneIsLost(boolean sidecar) throws Exception {
    awaitSharing(sidecar, "PING");
    assertTrue(shard.ask("CLIENT LIST").contains("name=engram-endpoint "));
    check(shard, "SET a 1", "+OK|");
    checkContains(shard, "CLIENT KILL TYPE normal", ":");
    check(connect(sidecar), "DBSIZE", ":1|");
    awaitSharing(sidecar, "PING");
  }
}
