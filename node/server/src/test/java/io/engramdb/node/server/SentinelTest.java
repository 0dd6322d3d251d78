package io.engramdb.node.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.Eventually;
import io.engramdb.node.net.RespSocket;
import io.engramdb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Sentinel discovery and replica reads on one shard of three nodes in cluster mode. */
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("cluster")
class SentinelTest {
  private static final String ADDRESS = "SENTINEL get-master-addr-by-name mymaster";

  private final Map<TestNode, Integer> sentinelPorts = new HashMap<>();
  private TestCluster cluster;
  private TestNode primary;
  private TestNode replica;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    cluster = new TestCluster(root);
    for (TestNode node : cluster.addShard("0-16383", 3)) {
      sentinelPorts.put(node, FreePorts.one());
      node.start("sentinel-port " + sentinelPorts.get(node), "linearizable-read-timeout-ms 15000");
    }
    cluster.start();
  }

  @BeforeEach
  void findRoles() {
    primary = TestCluster.awaitPrimary(cluster.nodes());
    replica = cluster.nodes().get((cluster.nodes().indexOf(primary) + 1) % 3);
    replica.await(ADDRESS, "|" + primary.port + "|");
    replica.await("INFO raft", "raft_state:following");
  }

  @AfterAll
  void stop() throws Exception {
    cluster.close();
  }

  private RespSocket sentinel(TestNode node) throws IOException {
    return new RespSocket(sentinelPorts.get(node));
  }

  private static void assertHas(String part, String reply) {
    assertTrue(reply.replaceAll("\\$\\d+\\|", "").contains(part), reply);
  }

  @Test
  void repliesHaveSentinelsShapes() throws Exception {
    try (RespSocket client = sentinel(replica)) {
      Eventually.holds(
          "the other Sentinels",
          () -> client.ask("SENTINEL sentinels mymaster").startsWith("*2|*28|"));
      assertHas("port|" + sentinelPorts.get(primary), client.ask("SENTINEL sentinels mymaster"));
      assertHas("port|" + primary.port, replica.ask("SENTINEL sentinels mymaster"));
      assertHas(
          "*1|*40|name|mymaster|ip|127.0.0.1|port|" + primary.port, client.ask("SENTINEL masters"));
      assertHas("*2|*42|name|127.0.0.1:", client.ask("SENTINEL slaves mymaster"));
      assertHas("*2|sentinel|*1|mymaster|", client.ask("ROLE"));
      assertHas(
          "status=ok,address=127.0.0.1:" + primary.port + ",slaves=2,sentinels=3",
          client.ask("INFO"));
      assertEquals("*-1|", client.ask(ADDRESS + "x"));
      assertEquals("-ERR No such master with that name|", client.ask("SENTINEL master x"));
      assertHas("mode|sentinel|modules|*0|", client.ask("HELLO 3"));
      assertHas("%20|name|mymaster|", client.ask("SENTINEL master mymaster"));
      assertEquals("_|", client.ask(ADDRESS + "x"));
    }
  }

  @Test
  void accessKeysAreNotStoredWithoutClusterSecret() {
    assertHas("needs a cluster-secret-file", primary.ask("CONFIG SET iam-access-keys ID:secret"));
    assertEquals("+OK|", primary.ask("CONFIG SET iam-access-keys \"\""));
  }

  @Test
  void nameAndAnnouncedAddressAreLive() {
    assertEquals(
        "+OK|", primary.ask("CONFIG SET sentinel-master-name shop cluster-announce-ip 192.0.2.1"));
    replica.await("SENTINEL get-master-addr-by-name shop", "192.0.2.1");
    assertEquals(
        "+OK|", primary.ask("CONFIG SET sentinel-master-name mymaster cluster-announce-ip \"\""));
    cluster.nodes().forEach(node -> node.await(ADDRESS, "127.0.0.1"));
  }

  @Test
  void sentinelPortServesNoDataAndNeedsLoginOnlyIfConfigured() throws Exception {
    try (RespSocket admin = new RespSocket(primary.port)) {
      assertEquals("+OK|", admin.ask("CONFIG SET requirepass pw"));
      try (RespSocket client = sentinel(primary)) {
        assertHas("-NOAUTH", primary.ask(ADDRESS));
        assertHas("%6|", client.ask("HELLO 3"));
        assertHas("|" + primary.port, client.ask(ADDRESS));
        assertHas("psubscribe", client.ask("PSUBSCRIBE n*"));
        assertEquals(":0|", admin.ask("PUBLISH news private"));
        assertHas("-ERR The Sentinel port allows", client.ask("SUBSCRIBE " + "x".repeat(65)));
        assertEquals("+OK|", admin.ask("CONFIG SET sentinel-auth yes"));
        assertHas("-NOAUTH", client.ask(ADDRESS));
        assertHas("-WRONGPASS", client.ask("AUTH wrong"));
        assertEquals("+OK|", client.ask("AUTH pw"));
        for (String command :
            List.of("GET x", "CONFIG GET *", "CLIENT LIST", "PUBLISH a b", "MULTI", "MONITOR")) {
          assertHas("-ERR unknown command", client.ask(command));
        }
      } finally {
        assertEquals("+OK|", admin.ask("CONFIG SET requirepass \"\" sentinel-auth no"));
        cluster.nodes().forEach(node -> node.await("PING", "PONG"));
      }
    }
  }

  @Test
  void replicasServeFreshReadsAndRedirectWrites() throws Exception {
    try (RespSocket writer = new RespSocket(primary.port);
        RespSocket reader = new RespSocket(replica.port)) {
      reader.send("GET ");
      for (int i = 1; i <= 50; i++) {
        assertEquals(":" + i + "|", writer.ask("INCR n"));
        // The last request stays incomplete, so this round's barrier must not cover it.
        reader.send("n\r\n" + "GET n\r\n".repeat(99) + "GET ");
        for (int j = 0; j < 100; j++) {
          assertTrue(reader.reply().endsWith("|" + i + "|"));
        }
      }
    }
    assertHas("-MOVED", replica.ask("SET n 1"));
    assertHas("-MOVED", replica.ask("EVAL return(1) 1 n"));
  }

  @Test
  void failoverIsPublishedOnBothPorts() throws Exception {
    try (RespSocket byPattern = sentinel(primary);
        RespSocket byName = new RespSocket(replica.port);
        RespSocket byEventPattern = new RespSocket(replica.port);
        RespSocket application = new RespSocket(replica.port)) {
      byEventPattern.ask("PSUBSCRIBE +slave");
      application.ask("PSUBSCRIBE *");
      byPattern.ask("PSUBSCRIBE *");
      byName.ask("SUBSCRIBE +switch-master");
      assertEquals("+OK|", primary.ask("FAILOVER TO 127.0.0.1 " + replica.port));
      String event = "|mymaster 127.0.0.1 " + primary.port + " 127.0.0.1 " + replica.port + "|";
      Eventually.holds(event, () -> byPattern.reply().endsWith(event));
      Eventually.holds(event, () -> byName.reply().endsWith(event));
      String demoted =
          String.format(
              Locale.ROOT,
              "|slave 127.0.0.1:%1$d 127.0.0.1 %1$d @ mymaster 127.0.0.1 %2$d|",
              primary.port,
              replica.port);
      Eventually.holds(demoted, () -> byPattern.reply().endsWith(demoted));
      Eventually.holds(demoted, () -> byEventPattern.reply().endsWith(demoted));
      assertHas("|+switch-master|", application.reply());
    }
  }

  @Test
  void failoverDisconnectsBlockedClientsWithoutAReply() throws Exception {
    try (RespSocket worker = new RespSocket(primary.port);
        RespSocket waiter = new RespSocket(primary.port)) {
      worker.send("BRPOP jobs 0\r\n");
      waiter.send("WAIT 9 0\r\n");
      primary.await("INFO clients", "blocked_clients:2");
      assertEquals("+OK|", primary.ask("FAILOVER TO 127.0.0.1 " + replica.port));
      assertEquals("", worker.rest());
      assertEquals("", waiter.rest());
      replica.await("INFO raft", "raft_state:leading");
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  @Tag("long")
  void isolatedPrimaryStopsNamingItselfAndRefusesLinearizableReads() throws IOException {
    assertEquals(
        "+OK|+OK|+OK|",
        primary.ask(
            "SET x 1",
            "ACL SETUSER app on >pw ~* +@all",
            "CONFIG SET linearizable-read-users app linearizable-read-timeout-ms 100"));
    try (RespSocket pooled = new RespSocket(primary.port)) {
      assertEquals("+PONG|", pooled.ask("PING"));
      cluster.nodes().parallelStream()
          .filter(node -> !node.equals(primary))
          .forEach(TestNode::stop);
      primary.await(ADDRESS, "*-1|");
      assertTrue(pooled.ask("GET x").startsWith("-"));
      assertEquals("", pooled.rest());
    }
    assertHas("flags|s_down,o_down,master", primary.ask("SENTINEL masters"));
    assertHas("-NOQUORUM", primary.ask("SENTINEL ckquorum mymaster"));

    String linearizable = "CLIENT CONSISTENCY LINEARIZABLE";
    assertHas("+OK|+OK|-TRYAGAIN", primary.ask("READONLY", linearizable, "KEYS x"));
    assertHas("+OK|+OK|-TRYAGAIN", primary.ask("READONLY", "AUTH app pw", "KEYS x"));
    assertHas("-TRYAGAIN", primary.ask("READONLY", "MULTI", "AUTH app pw", "KEYS x", "EXEC"));
    assertHas("*1|x|", primary.ask(linearizable, "RESET", "READONLY", "KEYS x"));
  }
}
