package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static io.engramdb.node.server.Pipelines.countDuring;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.FreePorts;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.ratis.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life of {@code engram endpoint}, beside nodes without an endpoint. */
@NullMarked
@Tag("long")
class SidecarTest {
  private static final long HEAP_BYTES = 64 << 20;

  @TempDir Path root = Path.of("");

  @Test
  void waitsForTheClusterAndOutlivesItsOnlySeed() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      List<TestNode> shard = cluster.addShard("0-16383", 3);
      TestNode seed = shard.getFirst();
      try (TestSidecar sidecar = new TestSidecar(seed.port, HEAP_BYTES)) {
        assertEquals("200 alive\n", sidecar.page("/health/live"));
        assertTrue(sidecar.page("/health/ready").startsWith("503 engram endpoint has not reached"));
        // The feature version does not rise while a member has not reported.
        seed.start();
        shard.get(1).start();
        Eventually.holds(
            "the reason", () -> sidecar.page("/health/ready").contains("feature version 4"));
        RespSocket early = cluster.connect(sidecar.port);
        checkContains(early, "SET k v", "needs feature version 4");
        assertEquals("", early.rest());

        cluster.start();
        RespSocket client = cluster.connect(sidecar.port);
        check(client, "GET k", "$-1|");
        assertEquals("200 ready\n", sidecar.page("/health/ready"));
        TestNode primary = TestCluster.awaitPrimary(shard);
        if (!primary.equals(seed)) {
          primary.depose(seed.name);
          Eventually.holds("the seed leads", seed::isPrimary);
        }
        int count =
            countDuring(
                client,
                "n",
                () -> {
                  seed.stop();
                  return TestCluster.awaitPrimary(shard);
                });
        check(client, "INCR n", ":" + (count + 1) + "|");
        Eventually.holds(
            "two other nodes report",
            () -> sidecar.page("/metrics").contains("engram_endpoint_watched_nodes 2.0"));
        assertTrue(sidecar.page("/metrics").contains("engram_endpoint_aborted_clients_total 0.0"));
      }
    }
  }

  @Test
  void aPasswordOutlivesARestartOfTheWholeClusterAndADrainAnswersWhatHasRun() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode node = cluster.addShard("0-16383", 1).getFirst();
      cluster.start();
      node.run("ACL SETUSER app on >pw ~* +@all");
      try (TestSidecar sidecar = new TestSidecar(node.port, HEAP_BYTES)) {
        RespSocket client = cluster.connect(sidecar.port);
        check(client, "AUTH app pw; SELECT 2; INCR n", "+OK|+OK|:1|");
        String id = Pipelines.id(client);
        node.stop();
        client.send("INCR n\r\n");
        cluster.start();
        assertEquals(":2|", client.reply());
        check(client, "ACL WHOAMI; CLIENT ID", "$3|app|:" + id + "|");

        client.send(Pipelines.set("large", "x".repeat(12 << 20)));
        assertTrue(client.reply().contains("raise its ENGRAM_HEAP"));

        client.send("INCR n\r\nBLPOP jobs 0\r\n");
        node.await("INFO clients", "blocked_clients:1\r");
        sidecar.runtime.drain();
        assertEquals(":3\r\n", client.rest());
        assertEquals("503 stopping\n", sidecar.page("/health/ready"));
        node.await("INFO clients", "blocked_clients:0\r");
      }
    }
  }

  @Test
  void appliesTheAllowListToItsOwnClients() throws Exception {
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode node = cluster.addShard("0-16383", 1).getFirst();
      cluster.start("client-allow-list 127.0.0.3/32");
      try (TestSidecar sidecar = new TestSidecar(node.port, HEAP_BYTES)) {
        check(cluster.connect(sidecar.port), "PING", "+PONG|");
        try (RespSocket listed = connectFrom("127.0.0.3", sidecar);
            RespSocket unlisted = connectFrom("127.0.0.2", sidecar)) {
          check(listed, "PING", "+PONG|");
          assertTrue(unlisted.reply().startsWith("-DENIED"));
        }
      }
    }
  }

  @Test
  void manySlowReadersLeaveTheirRepliesOnThePrimary() throws Exception {
    String value = "x".repeat(1 << 20);
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode node = cluster.addShard("0-16383", 1).getFirst();
      cluster.start();
      try (TestSidecar sidecar = new TestSidecar(node.port, HEAP_BYTES)) {
        RespSocket writer = cluster.connect(sidecar.port);
        writer.send(Pipelines.set("k", value));
        assertEquals("+OK|", writer.reply());
        List<RespSocket> readers = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
          readers.add(cluster.connect(sidecar.port));
          readers.getLast().send("GET k\r\n");
        }
        node.await("INFO commandstats", "cmdstat_get:calls=300,");
        for (RespSocket reader : readers) {
          assertEquals(value.length() + "$1048576||".length(), reader.reply().length());
        }
      }
    }
  }

  @Test
  void aBurstOfWritesBeyondItsMemoryWaitsForAStalledPrimary() throws Exception {
    String writes = Pipelines.set("k", "x".repeat(7000)).repeat(4);
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode node = cluster.addShard("0-16383", 1).getFirst();
      cluster.start();
      try (TestSidecar sidecar = new TestSidecar(node.port, HEAP_BYTES)) {
        List<RespSocket> writers = connectMany(cluster, sidecar);
        sendDuringStall(node, writers, writes);
        for (RespSocket writer : writers) {
          for (int i = 0; i < 4; i++) {
            assertEquals("+OK|", writer.reply());
          }
        }
      }
    }
  }

  @Test
  void aBurstOfRepliesBeyondItsMemoryClosesNoClient() throws Exception {
    String value = "x".repeat(60_000);
    try (TestCluster cluster = new TestCluster(root)) {
      TestNode node = cluster.addShard("0-16383", 1).getFirst();
      cluster.start();
      try (TestSidecar sidecar = new TestSidecar(node.port, HEAP_BYTES)) {
        List<RespSocket> readers = connectMany(cluster, sidecar);
        readers.getFirst().send(Pipelines.set("k", value));
        assertEquals("+OK|", readers.getFirst().reply());
        sendDuringStall(node, readers, "GET k\r\n");
        for (RespSocket reader : readers) {
          assertEquals("$60000|" + value + "|", reader.reply());
        }
      }
    }
  }

  private static List<RespSocket> connectMany(TestCluster cluster, TestSidecar sidecar)
      throws IOException {
    List<RespSocket> clients = new ArrayList<>();
    for (int i = 0; i < 1500; i++) {
      clients.add(cluster.connect(sidecar.port));
      assertEquals("+PONG|", clients.getLast().ask("PING"));
    }
    return clients;
  }

  private static void sendDuringStall(TestNode node, List<RespSocket> clients, String requests)
      throws IOException {
    Semaphore stalled = node.stall();
    try {
      for (RespSocket client : clients) {
        client.send(requests);
      }
    } finally {
      stalled.release();
    }
  }

  private static RespSocket connectFrom(String address, TestSidecar sidecar) throws IOException {
    return new RespSocket(
        new Socket(
            InetAddress.ofLiteral("127.0.0.1"), sidecar.port, InetAddress.ofLiteral(address), 0));
  }

  @Test
  void speaksTlsOnBothSidesAndPassesOnNoCertificateLogin() throws Exception {
    TestAuthority authority = new TestAuthority(root);
    authority.issue("node", "/CN=node", 1, "subjectAltName=IP:127.0.0.1");
    TxLogConfig.Tls ann = authority.issue("ann", "/CN=ann", 1);
    int tlsPort = FreePorts.one();
    try (TestCluster cluster = new TestCluster(root)) {
      cluster.addShard("0-16383", 1);
      cluster.start(
          "tls-port " + tlsPort,
          "tls-auth-clients yes",
          "tls-auth-clients-user cn",
          "tls-ca-cert-file " + authority.certificate(),
          "tls-cert-file " + root.resolve("node.crt"),
          "tls-key-file " + root.resolve("node.key"),
          "user ann on ~* +@all",
          "user bob on >pw ~* +@all");
      try (TestSidecar plain = new TestSidecar(tlsPort, HEAP_BYTES, null, files("ann", authority));
          TestSidecar secure =
              new TestSidecar(
                  tlsPort, HEAP_BYTES, files("node", authority), files("ann", authority));
          RespSocket certified =
              new RespSocket(TestAuthority.connect(ann, secure.port, "TLSv1.3"))) {
        check(cluster.connect(plain.port), "ACL WHOAMI", "$7|default|");
        checkContains(certified, "SET k v", "login by client certificate");
        check(certified, "AUTH bob pw; ACL WHOAMI; GET k", "+OK|$3|bob|$-1|");
        assertTrue(secure.page("/metrics").contains("certificate_expiry_timestamp_seconds"));
      }
      try (TestSidecar mistaken = new TestSidecar(tlsPort, HEAP_BYTES)) {
        Eventually.holds("a hint", () -> mistaken.page("/health/ready").contains("check --tls"));
      }
    }
  }

  private SidecarSettings.Tls files(String name, TestAuthority authority) {
    return new SidecarSettings.Tls(
        root.resolve(name + ".crt"), root.resolve(name + ".key"), authority.certificate());
  }
}
