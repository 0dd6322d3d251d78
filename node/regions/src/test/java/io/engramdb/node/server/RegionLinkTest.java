package io.engramdb.node.server;

import static io.engramdb.node.server.RegionClusters.until;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.net.RespSocket;
import io.engramdb.node.region.link.v1.Hello;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.server.RegionClusters.Cluster;
import io.engramdb.testing.FreePorts;
import io.engramdb.testing.SharedFixture;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Two regions of one node each, outside cluster mode. */
@NullMarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharedFixture
@Tag("cluster")
class RegionLinkTest {
  private RegionClusters regions;
  private Cluster first;
  private Cluster second;
  private int metricsPort;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    regions = new RegionClusters(root);
    first = regions.define(1, 1, "cluster-enabled no");
    metricsPort = FreePorts.one();
    first.directives.add("metrics-port " + metricsPort);
    first.start(0);
    second = regions.start(1, 1, "cluster-enabled no");
    first.awaitReady(0);
    regions.link();
  }

  @AfterAll
  void stop() throws IOException {
    regions.close();
  }

  @Test
  void writesReachThePeerInEveryDatabase() throws Exception {
    first.ask("SET plain 1; SELECT 3; RPUSH list a b");
    second.ask("MULTI; HSET hash f 1; SADD set x; EXEC");
    regions.await("GET plain; HGET hash f; SCARD set", "$1|1|$1|1|:1|");
    regions.await("SELECT 3; LLEN list", "+OK|:2|");
  }

  @Test
  void bothSidesOfAPartitionTakeWritesAndConverge() throws Exception {
    first.cut();
    second.cut();
    Map<String, String> down = first.awaitInfo(0, "peer_2_state", "down");
    assertEquals("1", down.get("links_down"));
    assertTrue(("" + down.get("peer_2_reason")).startsWith("127.0.0.1:"), down.toString());
    assertEquals(":7|:1|", first.ask("INCRBY counter 7; SADD tags a"));
    assertEquals(":3|:1|", second.ask("INCRBY counter 3; SADD tags b"));
    assertNotEquals("0", first.info(0).get("journal_bytes"));
    first.heal();
    second.heal();
    regions.await("GET counter; SCARD tags", "$2|10|:2|");
    regions.awaitStable();
    assertEquals("0", first.awaitInfo(0, "peer_2_state", "up").get("links_down"));
  }

  @Test
  void metricsHaveALabelForThePeer() throws Exception {
    first.awaitInfo(0, "peer_2_up", "1");
    try (var page =
        URI.create("http://127.0.0.1:" + metricsPort + "/metrics").toURL().openStream()) {
      String text = new String(page.readAllBytes(), US_ASCII);
      assertTrue(text.contains("engram_regions_peer_up{peer=\"2\"} 1.0"), text);
      assertTrue(text.contains("engram_regions_peer_name{peer=\"2\",peer_name=\""), text);
      assertTrue(text.contains("engram_regions_peer_operations_total{peer=\"2\"}"), text);
    }
  }

  @Test
  void changeReadersSeeRemoteWritesAsOrdinaryCommands() throws Exception {
    try (ChangeReader reader = new ChangeReader(first.nodes.node(0).port)) {
      reader.start("NOW");
      first.ask("SET local 1");
      second.ask("SET remote 2");
      first.await("GET remote", "$1|2|");
      assertEquals(List.of("set local 1", "replication: set remote 2"), reader.lines());
    }
  }

  @Test
  void theHandshakeNamesEachMismatch() throws Exception {
    assertInstanceOf(Long.class, link(hello()));
    assertRefused("region-1 is in the group test-group, not in a??b", hello().setGroup("a\r\nb"));
    assertRefused(
        "this address belongs to region-1 (id 1), not to the region with the id 3",
        hello().setSource(3));
    assertRefused("region-1 has no peer with the id 4, or is removing it", hello().setReader(4));
    assertRefused(
        "cluster-enabled is no in region-1, but yes in region-2",
        hello().putTerms("cluster-enabled", "yes"));
    assertRefused(
        "databases is 16 in region-1, but 4 in region-2", hello().putTerms("databases", "4"));
    assertRefused(
        String.format(
            Locale.ROOT,
            "feature-version is %d in region-1, but 99 in region-2",
            FeatureVersion.EXTENSIONS.number()),
        hello().putTerms("feature-version", "99"));
    assertRefused("new is unset in region-1, but 1 in region-2", hello().putTerms("new", "1"));
  }

  @Test
  void badRequestsGetErrors() throws Exception {
    assertEquals("-ERR the handshake is malformed|", first.direct(0, "CHANGES LINK xyz"));
    for (Hello.Builder bad :
        List.of(hello().clearSlots(), hello().setSlots(1, 20_000), hello().setOrigin(70_000))) {
      assertEquals("ERR the handshake is malformed", error(link(bad)));
    }
    assertTrue(first.direct(0, "CHANGES PULL 1 0").startsWith("-TRYAGAIN"));
    assertTrue(first.direct(0, "CHANGES PULL " + link(hello()) + " 1").startsWith("-TRYAGAIN"));
    Object damaged = link(hello().setCursor("damaged"));
    assertTrue(first.direct(0, "CHANGES PULL " + damaged + " 0").startsWith("-CURSORINVALID"));
  }

  @Test
  void aUserNeedsOnlyChangesButEveryKey() throws Exception {
    first.ask("ACL SETUSER all on nopass +changes %R~*; ACL SETUSER some on nopass +changes ~a*");
    String pull = "CHANGES PULL " + link(hello()) + " 0";
    assertTrue(first.direct(0, "AUTH some x; " + pull).startsWith("+OK|-NOPERM"));
    assertTrue(first.direct(0, "AUTH all x; " + pull).startsWith("+OK|*2|"));
  }

  @Test
  void eachPullContinuesAfterThePreviousOne() throws Exception {
    Object stream = link(hello().setFromMs(System.currentTimeMillis()));
    try (RespSocket reader = first.nodes.direct(0)) {
      first.ask("SET page-one 1");
      String pages = reader.ask("CHANGES PULL " + stream + " 0");
      assertTrue(pages.contains("page-one"), pages);
      first.ask("SET page-two 1");
      int[] sequence = {1};
      String later =
          until(
              "the next write arrives",
              () -> reader.ask("CHANGES PULL " + stream + " " + sequence[0]++),
              page -> page.contains("page-two"));
      assertFalse(later.contains("page-one"), later);
    }
  }

  private static Hello.Builder hello() {
    return Hello.newBuilder()
        .setGroup(RegionClusters.GROUP)
        .setReader(2)
        .setSource(1)
        .setOrigin(1)
        .addAllSlots(List.of(0, 16_383))
        .putTerms("cluster-enabled", "no")
        .putTerms("databases", "16")
        .putTerms("feature-version", "" + FeatureVersion.EXTENSIONS.number());
  }

  private Object link(Hello.Builder hello) throws IOException {
    try (RespClient client = ChangeReader.connect(first.nodes.node(0).port)) {
      client.send(
          "CHANGES".getBytes(US_ASCII), "LINK".getBytes(US_ASCII), hello.build().toByteArray());
      client.flush();
      return requireNonNull(client.receive());
    }
  }

  private void assertRefused(String reason, Hello.Builder hello) throws IOException {
    assertEquals("REGIONREFUSED " + reason, error(link(hello)));
  }

  private static String error(Object reply) {
    return "" + assertInstanceOf(RespClient.ErrorReply.class, reply).getMessage();
  }
}
