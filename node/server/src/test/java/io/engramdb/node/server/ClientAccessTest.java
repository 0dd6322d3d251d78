package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.node.security.SdkTokens;
import io.engramdb.testing.FreePorts;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The allow list and token login across two shards. */
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharedFixture
@Tag("cluster")
class ClientAccessTest {
  private static final String DENIED = "-DENIED This address is not in client-allow-list|";
  private static final String OLD_KEY = "OLD:first-secret";
  private static final String NEW_KEY = "NEW:second-secret";

  private TestCluster cluster;
  private TestNode home;
  private TestNode other;
  private int sentinelPort;
  private String secretFile;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    secretFile = "cluster-secret-file " + Files.writeString(root.resolve("secret"), "s".repeat(32));
    cluster = new TestCluster(root);
    home = cluster.addShard("0-8191", 1).getFirst();
    other = cluster.addShard("8192-16383", 1).getFirst();
    sentinelPort = FreePorts.one();
    home.start(secretFile, "sentinel-port " + sentinelPort, "slowlog-log-slower-than 0");
    cluster.start(secretFile);
    assertEquals(
        "+OK|+OK|",
        home.ask("ACL SETUSER app on ~* +@all", "CONFIG SET iam-users app iam-cluster-name shop"));
  }

  @AfterAll
  void stop() throws Exception {
    cluster.close();
  }

  private static RespSocket connectFrom(String source, int port) throws IOException {
    return new RespSocket(
        new Socket(InetAddress.ofLiteral("127.0.0.1"), port, InetAddress.ofLiteral(source), 0));
  }

  @Test
  void allowListCoversAllNodesPortsAndOpenConnections() throws Exception {
    try (RespSocket author = connectFrom("127.0.0.2", home.port);
        RespSocket excluded = connectFrom("127.0.0.3", other.port);
        RespSocket included = connectFrom("127.0.0.5", other.port)) {
      assertEquals("+PONG|", excluded.ask("PING"));
      assertTrue(
          author
              .ask("CONFIG SET client-allow-list 10.0.0.0/33")
              .contains("'10.0.0.0/33': the prefix length"));
      assertEquals("+OK|", author.ask("CONFIG SET client-allow-list \"127.0.0.4/31, ::1\""));
      assertEquals("", author.rest());
      assertEquals("", excluded.rest());
      assertEquals("+PONG|", included.ask("PING"));
    }
    for (int port : List.of(home.port, other.port, sentinelPort)) {
      try (RespSocket client = connectFrom("127.0.0.2", port)) {
        assertEquals(DENIED, client.reply());
      }
    }
    assertEquals("+OK|", other.ask("CONFIG SET client-allow-list \"\""));
    try (RespSocket client = connectFrom("127.0.0.2", home.port)) {
      assertEquals("+PONG|", client.ask("PING"));
    }
  }

  @Test
  void accessKeysRotateAndSurviveRestarts() throws Exception {
    String oldLogin = "AUTH app " + SdkTokens.token("app", OLD_KEY);
    String newLogin = "AUTH app " + SdkTokens.token("app", NEW_KEY);
    assertEquals(
        "+OK|", home.ask("CONFIG SET iam-access-keys \"" + OLD_KEY + " " + NEW_KEY + "\""));
    assertEquals("+OK|+OK|$3|app|", other.ask(oldLogin, newLogin, "ACL WHOAMI"));
    assertTrue(other.ask("MULTI", newLogin, "EXEC").contains("-ERR Token login is not allowed"));

    assertEquals("+OK|", home.ask("CONFIG SET iam-access-keys " + NEW_KEY));
    other.stop();
    cluster.start(secretFile);
    assertTrue(other.ask(oldLogin).startsWith("-WRONGPASS"));
    assertTrue(other.ask("HELLO 3 " + newLogin, "ACL WHOAMI").endsWith("|app|"));
    assertTrue(home.ask("ACL SETUSER app off", newLogin).contains("-WRONGPASS"));
    assertTrue(home.ask("ACL SETUSER app on >pw", newLogin).contains("-WRONGPASS"));
    assertTrue(
        home.ask("ACL SETUSER plain on", "AUTH plain " + SdkTokens.token("plain", NEW_KEY))
            .contains("-WRONGPASS"));
  }

  @Test
  void secretsAreNeverShown() throws Exception {
    try (RespSocket monitor = new RespSocket(home.port)) {
      monitor.ask("MONITOR");
      String set = "CONFIG SET iam-access-keys " + OLD_KEY;
      String shown =
          home.ask(
              set,
              set + ":",
              "CONFIG GET *",
              "CONFIG REWRITE",
              "SLOWLOG GET",
              "ACL LIST",
              "INFO everything");
      assertTrue(shown.contains("iam-access-keys|$3|OLD|"));
      shown += monitor.reply() + Files.readString(home.directory.resolve("engram.conf"));
      assertFalse(shown.contains("first-secret"));
    }
  }

  @Test
  void sentinelExplainsWhatSeveralShardsNeed() {
    assertTrue(other.ask("SENTINEL masters").startsWith("-ERR This cluster has several shards"));
  }
}
