package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.ratis.TestAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Primaries that stop or fall silent, and hops that need TLS. */
@NullMarked
@Tag("long")
class EndpointFaultsTest {
  private static final List<String> SLOTS =
      List.of("cluster-slots 0-8191", "cluster-slots 8192-16383");
  private static final String CLUSTER_MODE = "cluster-enabled yes";

  @TempDir Path root;

  @Test
  void noRequestLosesItsConnectionWithThePrimary() throws Exception {
    List<Integer> shard = List.of(0, 1, 2);
    try (TestCluster cluster = new TestCluster(root, shard.size())) {
      for (int node : shard) {
        cluster.start(node, shard, CLUSTER_MODE, "endpoint-timeout-ms 19000");
      }
      cluster.awaitLatestVersion();
      int primary = cluster.primary();
      int replica = (primary + 1) % shard.size();
      RespSocket idle = cluster.endpoint(replica);
      check(
          idle,
          "MSET a 1 b 2; MULTI; RENAME a c; INCR b; EXEC",
          "+OK|+OK|+QUEUED|+QUEUED|*2|+OK|:3|");
      RespSocket reader = cluster.endpoint(replica);
      RespSocket writer = cluster.endpoint(replica);
      check(cluster.direct(primary), "CLIENT PAUSE 60000 WRITE", "+OK|");
      reader.send("XREAD BLOCK 0 STREAMS s $\r\n");
      writer.send("INCR b\r\n");
      cluster.await(primary, "INFO clients", "blocked_clients:2");

      cluster.stop(primary);

      assertEquals(":4|", writer.reply());
      check(idle, "INCR b; XADD s 1-1 f v", ":5|$3|1-1|");
      assertTrue(reader.reply().contains("1-1"));
    }
  }

  @Test
  void aSilentShardDelaysOnlyItsOwnRequests() throws Exception {
    try (TestCluster cluster = new TestCluster(root, 2)) {
      for (int node = 0; node < 2; node++) {
        cluster.start(
            node, List.of(node), CLUSTER_MODE, SLOTS.get(node), "watchdog-timeout-ms 60000");
      }
      RespSocket reader = cluster.endpoint(1);
      RespSocket writer = cluster.endpoint(1);
      check(writer, "INCR b", ":1|");
      check(reader, "GET b; GET a", "$1|1|$-1|");
      RespSocket transaction = cluster.endpoint(1);
      check(transaction, "WATCH b", "+OK|");
      RespSocket settings = cluster.direct(1);
      check(settings, "CONFIG SET endpoint-timeout-ms 1000", "+OK|");
      Semaphore resume = cluster.node(0).stall();
      try {
        reader.send("GET b\r\n");
        transaction.send("MULTI\r\n");
        writer.send("INCR b\r\n");
        check(cluster.endpoint(1), "SELECT 0; INCR a", "+OK|:1|");
        assertEquals("", writer.rest());
        assertTrue(reader.reply().startsWith("-CLUSTERDOWN"));
        assertTrue(transaction.rest().startsWith("-CLUSTERDOWN"));
        checkContains(reader, "INCR b; ".repeat(100) + "INCR a", "|:2|");
        String info = reader.ask("INFO");
        assertTrue(info.contains("# Server") && !info.contains("# Keyspace"), info);
      } finally {
        resume.release();
      }
      check(settings, "CONFIG SET endpoint-timeout-ms 15000", "+OK|");
      assertTrue(Set.of(":2|", ":3|").contains(reader.ask("INCR b")));
    }
  }

  @Test
  void hopsUseMutualTls() throws Exception {
    TestAuthority authority = new TestAuthority(root.resolve("authority"));
    TxLogConfig.Tls files = authority.issue("node", "/CN=node", 9, "subjectAltName=IP:127.0.0.1");
    Path secret = Files.writeString(root.resolve("secret"), "s".repeat(32));
    try (TestCluster cluster = new TestCluster(root, 2)) {
      for (int node = 0; node < 2; node++) {
        cluster.start(
            node,
            List.of(node),
            CLUSTER_MODE,
            SLOTS.get(node),
            "port 0",
            "tls-port " + cluster.node(node).port,
            "tls-cluster yes",
            "requirepass p",
            "tls-cert-file " + files.certificate(),
            "tls-key-file " + files.key(),
            "tls-ca-cert-file " + authority.certificate(),
            "cluster-secret-file " + secret);
      }
      try (SSLSocket socket = TestAuthority.connect(files, cluster.endpointPort(0), "TLSv1.3")) {
        socket.setSoTimeout(20_000);
        socket
            .getOutputStream()
            .write("AUTH p\r\nMSET a 1 b 2\r\nDBSIZE\r\nQUIT\r\n".getBytes(UTF_8));
        assertEquals(
            "+OK\r\n+OK\r\n:2\r\n+OK\r\n",
            new String(socket.getInputStream().readAllBytes(), UTF_8));
      }
    }
  }
}
