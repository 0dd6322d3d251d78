package io.engramdb.node.server;

import static io.engramdb.node.server.Pipelines.check;
import static io.engramdb.node.server.Pipelines.checkContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The audit trail of real nodes in this JVM, read from their log file in JSON. */
@NullMarked
@Timeout(120)
@Tag("cluster")
class AuditLogTest {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  @TempDir Path root = Path.of("");
  private AuditFile audit;

  private Path log() {
    return root.resolve("engram.log");
  }

  @BeforeEach
  void logToFile() throws Exception {
    audit = AuditFile.open(log());
  }

  @AfterEach
  void logToConsole() {
    audit.close();
  }

  private void assertNoSecret() throws IOException {
    assertFalse(Files.readString(log()).contains("s3cret"));
  }

  private LoneNode auditedNode() throws Exception {
    return new LoneNode(Files.createDirectory(root.resolve("node")), "--audit-log", "yes");
  }

  @Test
  void loginsAndRefusalsHaveUserAndReasonButNoSecret() throws Exception {
    try (LoneNode node = auditedNode();
        RespSocket app = new RespSocket(node.port)) {
      check(node.client, "ACL SETUSER app on >s3cret ~a* +@all -@admin", "+OK|");
      check(node.client, "ACL SETUSER old off >s3cret", "+OK|");
      check(node.client, "CONFIG SET requirepass s3cret-2 timeout 0", "+OK|");
      audit.await("command default config|set requirepass,timeout ok");
      check(app, "RESET", "+RESET|");
      checkContains(app, "SET k s3cret", "NOAUTH");
      audit.await("command set refused no-login");
      checkContains(app, "AUTH app s3cret-3", "WRONGPASS");
      audit.await("login app password refused wrong-password");
      checkContains(app, "HELLO 2 AUTH old s3cret", "WRONGPASS");
      audit.await("login old password refused disabled-user");

      String name = "x\",\"outcome\":\"ok\"}\r\n{\"user\":\"\\root";
      app.send("*3\r\n$4\r\nAUTH\r\n$" + name.length() + "\r\n" + name + "\r\n$6\r\ns3cret\r\n");
      assertTrue(app.reply().startsWith("-WRONGPASS"));
      JsonNode forged = audit.await("login " + name + " password refused unknown-user");
      assertEquals(name, forged.path("user").asText());

      check(app, "AUTH app s3cret", "+OK|");
      audit.await("login app password ok");
      checkContains(app, "SET s3cret s3cret", "NOPERM");
      audit.await("command app set refused key");
      checkContains(app, "MULTI; CONFIG SET requirepass s3cret; DISCARD", "NOPERM");
      audit.await("command app config|set multi refused command");
      checkContains(app, "EVAL \"redis.call('get','s3cret')\" 0", "permissions");
      audit.await("command app get lua refused key");

      check(node.client, "CONFIG SET client-allow-list 127.0.0.1", "+OK|");
      InetAddress other = InetAddress.ofLiteral("127.0.0.2");
      try (RespSocket stranger = new RespSocket(new Socket(LOOPBACK, node.port, other, 0))) {
        assertTrue(stranger.reply().startsWith("-DENIED"));
      }
      String address = audit.await("connection refused allow-list").path("client").asText();
      assertTrue(address.startsWith("127.0.0.2:"), address);
      assertNoSecret();
    }
  }

  @Test
  void commandsAndAdminCallsHaveTheirOutcome() throws Exception {
    try (LoneNode node = auditedNode()) {
      RespSocket client = node.client;
      check(client, "SET k s3cret; MULTI; FLUSHDB; EXEC", "+OK|+OK|+QUEUED|*1|+OK|");
      audit.await("command default flushdb db0 multi ok");
      check(client, "EVAL \"return redis.call('flushall')\" 0", "+OK|");
      audit.await("command default flushall lua ok");
      checkContains(client, "CONFIG SET requirepass my s3cret words", "-ERR");
      audit.await("command default config|set failed ERR");
      check(client, "FUNCTION FLUSH; SAVE", "+OK|+OK|");
      audit.await("command default function|flush ok");
      audit.await("command default save ok");

      check(client, "ACL SETUSER ops on >s3cret +@all", "+OK|");
      try (AdminClient wrong = admin(node, "s3cret-2");
          AdminClient right = admin(node, "s3cret")) {
        assertEquals("node", right.status().getPrimary());
        assertThrows(AdminException.class, wrong::status);
        assertThrows(AdminException.class, () -> right.failover("none", Duration.ofSeconds(20)));
      }
      assertEquals("127.0.0.1", audit.await("admin-call ops GetStatus ok").path("client").asText());
      audit.await("admin-call ops GetStatus refused unauthenticated");
      audit.await("admin-call ops Failover failed not-found");

      check(client, "FLUSHALL; FLUSHALL; FLUSHALL", "+OK|+OK|+OK|");
      check(client, "CONFIG SET audit-log no", "+OK|");
      audit.await("stopped");
      assertEquals(
          2, audit.events("command default flushall ok").getLast().path("repeats").asInt());
      assertTrue(Files.readString(log()).contains("\"subject\":\"audit-log\""));
      assertEquals(List.of(), audit.events("command default set ok"));
      assertNoSecret();
    }
  }

  private static AdminClient admin(LoneNode node, String password) throws IOException {
    String reply = node.client.ask("ENGRAM ADMIN");
    int port = Integer.parseInt(reply.replaceFirst(".*port\\|:(\\d+).*", "$1"));
    return AdminClient.connect(
        "127.0.0.1", port, new AdminCredentials("ops", password, false, null, null, null));
  }

  @Test
  void endpointsPassOnTheAddressAndTheCatalogDecidesTheOutcome() throws Exception {
    try (TestCluster cluster = new TestCluster(root.resolve("cluster"), 2)) {
      cluster.startShards("0-8191", "8192-16383");
      cluster.awaitLatestVersion();
      RespSocket direct = cluster.direct(0);
      check(direct, "ACL SETUSER near on >s3cret ~* +@all", "+OK|");
      check(direct, "CONFIG SET audit-log yes", "+OK|");
      checkContains(
          direct, "MULTI; ACL SETUSER far on >s3cret ~* +@all; ACL SETUSER b +no; EXEC", "-ERR");
      audit.await("command default acl|setuser far multi pending");
      audit.await("command default acl|setuser far multi ok");
      audit.await("command default acl|setuser b multi failed ERR");
      assertEquals(List.of(), audit.events("command default acl|setuser near ok"));

      checkEndpoint(cluster.endpointPort(0), "near", "client");
      checkEndpoint(cluster.sidecarPort(0), "far", "forwarded_for");
      assertNoSecret();
    }
  }

  private void checkEndpoint(int port, String user, String addressField) throws Exception {
    Socket socket = new Socket(LOOPBACK, port);
    try (RespSocket client = new RespSocket(socket)) {
      checkContains(client, "AUTH " + user + " s3cret-2", "WRONGPASS");
      check(client, "AUTH " + user + " s3cret; FLUSHALL", "+OK|+OK|");
      String flush = "command " + user + " flushall ok";
      Eventually.holds("both shards have flushed", () -> audit.events(flush).size() >= 2);
      for (JsonNode event :
          List.of(
              audit.await("login " + user + " password refused wrong-password"),
              audit.await("login " + user + " password ok"),
              audit.events(flush).get(0),
              audit.events(flush).get(1))) {
        assertEquals("127.0.0.1:" + socket.getLocalPort(), event.path(addressField).asText());
      }
    }
  }

  @Test
  void aLogFileThatBlocksDoesNotStallTheShard() throws Exception {
    try (LoneNode node = auditedNode()) {
      Path pipe = root.resolve("pipe");
      assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
      Files.move(
          Files.createLink(root.resolve("link"), pipe), log(), StandardCopyOption.ATOMIC_MOVE);
      // Opening a pipe without a reader blocks. Then more lines follow than the log's queue holds.
      check(node.client, "FLUSHALL", "+OK|");
      for (int line = 0; line < 10_000; line++) {
        LoggerFactory.getLogger("filler").warn("line");
      }
      check(node.client, "FLUSHDB; SET k v; GET k", "+OK|+OK|$1|v|");
      Files.delete(log());
      try (var _ = new RandomAccessFile(pipe.toFile(), "rw")) {
        Eventually.holds("the log continues", () -> Files.exists(log()));
      }
      Eventually.holds(
          "a later event is written",
          () -> {
            check(node.client, "ACL SETUSER u" + System.nanoTime(), "+OK|");
            return Files.readString(log()).contains("acl|setuser");
          });
    }
  }
}
