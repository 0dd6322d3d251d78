package io.engramdb.node.server;

import static io.engramdb.node.server.RegionClusters.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.net.RespSocket;
import io.engramdb.node.server.RegionClusters.Cluster;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The writes of a region that only a whole server can make. */
@NullMarked
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharedFixture
class RegionOperationsTest {
  private RegionClusters regions;
  private Cluster first;
  private Cluster second;
  private Cluster outsider;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    regions = new RegionClusters(root);
    first = regions.start(1, 1, "cluster-enabled no", "enable-debug-command yes");
    second = regions.start(1, 1, "cluster-enabled no");
    regions.link();
    first.awaitInfo(0, "peer_2_state", "up");
    second.awaitInfo(0, "peer_1_state", "up");
    outsider = regions.start(1, 1, "cluster-enabled no");
  }

  @AfterAll
  void stop() throws IOException {
    regions.close();
  }

  private static int port(Cluster cluster) {
    return cluster.nodes.node(0).port;
  }

  @Test
  void keysMigrateIntoAndOutOfAllRegions() throws Exception {
    String migrate = "MIGRATE 127.0.0.1 %d moved 0 10000";
    assertEquals(
        ":2|+OK|", outsider.direct(0, "SADD moved a b; " + migrate.formatted(port(first))));
    second.await("SCARD moved", ":2|");
    assertEquals("+OK|", first.direct(0, migrate.formatted(port(outsider))));
    second.await("EXISTS moved", ":0|");
  }

  @Test
  void functionsAndCommandsWithoutKeysReachThePeer() throws Exception {
    String library =
        "#!lua name=l\\nredis.register_function('f', function(k) return redis.call('incr', k[1])"
            + " end)";
    first.direct(0, "FUNCTION LOAD \"" + library + "\"; FCALL f 1 calls; DEBUG POPULATE 2 filled");
    second.await("GET calls; EXISTS filled:0 filled:1", "$1|1|:2|");
  }

  @Test
  void whatWouldReplaceAllKeysIsRefused() throws Exception {
    String source = " 127.0.0.1 " + port(outsider);
    for (String command :
        new String[] {
          "FLUSHALL", "FLUSHDB", "SWAPDB 0 1", "REPLICAOF" + source, "SLAVEOF" + source
        }) {
      String reply = first.direct(0, command);
      assertTrue(reply.contains("is not allowed in a region"), command + ": " + reply);
    }
    assertEquals("+OK|", first.direct(0, "REPLICAOF NO ONE"));
  }

  @Test
  void aRemotePushServesABlockedClientWhosePopReturns() throws Exception {
    try (RespSocket consumer = block(second, "BLPOP jobs 0")) {
      first.ask("RPUSH jobs a b");
      assertEquals("*2|$4|jobs|$1|a|", consumer.reply());
    }
    first.await("LRANGE jobs 0 -1", "*1|$1|b|");
  }

  @Test
  void aLateEntryServesABlockedConsumerAndSurvivesARestart() throws Exception {
    first.cut();
    second.cut();
    first.ask("XADD events 5-* f early");
    second.ask("XADD events 9-* f later; XGROUP CREATE events g $");
    try (RespSocket consumer = block(second, "XREADGROUP GROUP g c BLOCK 0 STREAMS events >")) {
      first.heal();
      second.heal();
      assertEquals("*1|*2|$6|events|*1|*2|$3|5-1|*2|$1|f|$5|early|", consumer.reply());
    }
    second.restart(0);
    second.await("XLEN events; XACK events g 5-1", ":2|:1|");
  }

  private static RespSocket block(Cluster cluster, String command) throws Exception {
    RespSocket client = new RespSocket(port(cluster));
    client.send(command + "\r\n");
    until(
        "the client blocks",
        () -> cluster.direct(0, "CLIENT LIST"),
        list -> list.contains("cmd=" + command.split(" ", 2)[0].toLowerCase(Locale.ROOT)));
    return client;
  }
}
