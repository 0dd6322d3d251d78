package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.ManagerLocks;
import io.engramdb.node.config.Parameter;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.security.PasswordHash;
import io.engramdb.testing.FreePorts;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Two shards that an operator manages. The default user is an application without a password. */
@NullMarked
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharedFixture
@Tag("cluster")
class ManagedClusterTest {
  private static final String LOGIN = "AUTH boss secret";
  private static final String LOCKS = "boss user:default timeout slowlog-max-len search-timeout";
  private static final String OK = "+OK|";
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private TestCluster cluster;
  private TestNode home;
  private TestNode other;
  private int endpointPort;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    cluster = new TestCluster(directory);
    home = cluster.addShard("0-8191", 1).getFirst();
    other = cluster.addShard("8192-16383", 1).getFirst();
    endpointPort = FreePorts.one();
    String user = "user boss on >secret ~* &* +@all";
    // Only the home shard knows these locks, as if the other were of an earlier release.
    home.start(user, "managed-by-control-plane \"boss user:known-at-home lfu-log-factor\"");
    other.start(user, "endpoint-port " + endpointPort, "masterauth hidden");
    cluster.start();
  }

  @AfterAll
  void stop() throws Exception {
    cluster.close();
  }

  @BeforeEach
  void lock() {
    manage("CONFIG SET managed-by-operator \"" + LOCKS + "\"");
  }

  private void manage(String command) {
    assertEquals(OK + OK, other.ask(LOGIN, command));
  }

  private static void assertRefused(String reply, String advice) {
    assertTrue(reply.contains("-NOPERM") && reply.contains(advice), reply);
  }

  private RespSocket manager() throws IOException {
    RespSocket client = new RespSocket(other.port);
    assertEquals(OK, client.ask(LOGIN));
    return client;
  }

  @Test
  void anApplicationCannotUndoWhatTheManagerHasSet() throws IOException {
    for (int port : List.of(other.port, endpointPort)) {
      try (RespSocket application = new RespSocket(port)) {
        for (String command :
            List.of(
                "ACL DELUSER nobody boss",
                "ACL SETUSER default off",
                "ACL LOAD",
                "CONFIG SET hz 20 TIMEOUT 5",
                "CONFIG SET requirepass x",
                "CONFIG SET maxmemory-policy allkeys-random",
                "CONFIG SET managed-by-operator \"\"",
                "CONFIG REWRITE",
                "FT.CONFIG SET TIMEOUT 5",
                "CLUSTER MIGRATION RELEASE 9000 a b",
                "ENGRAM REMOVE n1",
                "SHUTDOWN NOSAVE")) {
          assertRefused(application.ask(command), "in a managed cluster");
        }
      }
    }
    assertRefused(other.ask("CONFIG SET timeout 5"), "edit the EngramCluster's parameters");
    assertTrue(other.ask("MULTI", "ACL DELUSER boss", "EXEC").contains("EXECABORT"));
    assertTrue(other.ask("ACL DRYRUN default SHUTDOWN").contains("Only the operator"));
    assertEquals("*2|$2|hz|$2|10|", other.ask("CONFIG GET hz"));
    assertEquals("*0|", home.ask("CLUSTER MIGRATION STATUS ID none"));
    assertEquals(OK + ":1|", other.ask("ACL SETUSER own on", "ACL DELUSER own"));
  }

  @Test
  void theHomeShardRefusesWhatAnotherNodeLetThrough() {
    assertRefused(other.ask("ACL SETUSER known-at-home on"), "home shard");
    assertRefused(other.ask("CONFIG SET lfu-log-factor 3"), "home shard");
    assertTrue(home.ask("CONFIG GET lfu-log-factor").endsWith("|10|"));
  }

  @Test
  void aParameterIsFreeUnlessTheManagerSetsIt() throws IOException {
    assertEquals(
        OK + OK, other.ask("CONFIG SET notify-keyspace-events Ex", "CONFIG SET timeout 0"));
    manage("CONFIG SET slowlog-max-len 7");
    try (RespSocket application = new RespSocket(other.port)) {
      application.ask("MULTI");
      assertEquals("+QUEUED|", application.ask("CONFIG SET maxmemory-samples 9"));
      manage("CONFIG SET managed-by-operator \"boss maxmemory-samples\"");
      assertRefused(application.ask("EXEC"), "maxmemory-samples");
    }
    assertTrue(other.ask("CONFIG GET slowlog-max-len").endsWith("|128|"));
    assertEquals(OK, other.ask("CONFIG SET slowlog-max-len 128 save \"\""));
  }

  @Test
  void noDirectiveOfAccessIsOpenToApplications() {
    for (Parameter each : ConfigTable.standard().rows()) {
      if (each.use() == Parameter.Use.LIVE
          && !each.name().equals("cluster-slot-stats-enabled")
          && each.name().matches("(tls|iam|managed|master|sentinel|cluster)-?.*|.*(port|bind).*")) {
        assertRefused(other.ask("CONFIG SET " + each.name() + " 1"), "concerns access or safety");
      }
    }
  }

  @Test
  void onlyTheManagerSeesItsCredentials() {
    String[] questions = {"ACL LIST", "ACL GETUSER boss", "CONFIG GET *"};
    String hash = PasswordHash.of("secret").hex();
    String seen = other.ask(questions);
    assertTrue(seen.contains("user boss on"), seen);
    assertFalse(seen.contains(hash) || seen.contains(">secret") || seen.contains("hidden"), seen);
    assertTrue(other.ask(LOGIN, "ACL LIST").contains(hash));
  }

  @Test
  void theManagerCannotNameAnotherAndMayResign() {
    assertTrue(other.ask(LOGIN, "CONFIG SET managed-by-operator nobody").contains("first word"));
    manage("CONFIG SET managed-by-operator \"\"");
    assertTrue(other.ask("CONFIG GET masterauth").contains("hidden"));
    ManagerLocks locks = new ManagerLocks("a", true, true, Set.of("b:c"), Set.of("timeout"));
    assertEquals(locks, ManagerLocks.parse(locks.text()));
  }

  @Test
  void anApplicationCanNeitherEndNorPauseTheManager() throws IOException {
    try (RespSocket manager = manager();
        RespSocket application = new RespSocket(other.port)) {
      assertEquals(":0|", application.ask("CLIENT KILL USER boss"));
      assertEquals(OK, application.ask("CLIENT PAUSE 600000"));
      assertEquals(OK + "+PONG|", other.ask(LOGIN, "PING"));
      try (AdminClient admin = admin("boss", "secret")) {
        assertTrue(admin.importSlots("0", LIMIT));
      }
      assertEquals(OK, manager.ask("CLIENT PAUSE 600000 WRITE"));
      assertEquals(OK, application.ask("CLIENT UNPAUSE"));
      application.send("SET a 1\r\n");
      other.await("CLIENT LIST", "flags=b");
      assertEquals("$-1|", other.ask("GET a"));
      assertEquals(OK, manager.ask("CLIENT UNPAUSE"));
      assertEquals(OK, application.reply());
    } finally {
      manage("CLIENT UNPAUSE");
    }
  }

  @Test
  void noLimitLocksTheManagerOut() throws IOException {
    String limits =
        "CONFIG SET maxclients %d maxmemory-clients %d tcp-keepalive %d client-output-buffer-limit"
            + " \"normal %d 0 0\"";
    try (RespSocket application = new RespSocket(other.port)) {
      assertEquals("+PONG|", application.ask("PING"));
      manage(limits.formatted(1, 1, Integer.MAX_VALUE, 1));
      assertTrue(application.ask("INFO server").contains("redis_version"));
      assertEquals(OK, application.ask("CONFIG SET latency-tracking yes"));
      for (String first : List.of("PING", "AUTH default x", "SET boss x")) {
        assertEquals("-ERR max number of clients reached|", other.ask(first));
      }
      assertTrue(other.ask("AUTH boss wrong", "PING").endsWith("clients reached|"));
      try (AdminClient admin = admin("boss", "secret")) {
        assertEquals(other.name, admin.status().getPrimary());
      }
      assertTrue(other.ask(LOGIN, "COMMAND DOCS").length() > 100_000);
      assertThrows(IOException.class, () -> application.ask("COMMAND DOCS"));
    } finally {
      manage(limits.formatted(10_000, 0, 300, 0));
    }
  }

  private AdminClient admin(String user, String password) {
    return AdminClient.connect(
        "127.0.0.1", other.port, new AdminCredentials(user, password, false, null, null, null));
  }

  @Test
  void theAdminApiAppliesTheSameRules() {
    try (AdminClient admin = admin("default", "any")) {
      assertEquals(other.name, admin.status().getPrimary());
      for (Executable call :
          List.<Executable>of(
              () -> admin.importSlots("1", LIMIT),
              () -> admin.addMember("a", LIMIT),
              () -> admin.removeMember("a", LIMIT),
              () -> admin.replaceMember("a", "b", true, LIMIT),
              () -> admin.removeShard("a", LIMIT),
              () -> admin.recordOperation("a", LIMIT),
              () -> admin.recordBackup(1))) {
        String message = String.valueOf(assertThrows(AdminException.class, call).getMessage());
        assertTrue(message.contains("Only the operator"), message);
      }
    }
  }
}
