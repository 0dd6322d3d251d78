package io.engramdb.node.server;

import static io.engramdb.node.server.RegionClusters.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.node.admin.AdminClient;
import io.engramdb.node.admin.AdminCredentials;
import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.region.group.Region;
import io.engramdb.node.region.group.RegionAccess;
import io.engramdb.node.region.group.RegionGroup;
import io.engramdb.node.replication.RespClient;
import io.engramdb.node.server.RegionClusters.Cluster;
import io.engramdb.testing.FreePorts;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.ratis.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a link connects, why it stops, and how long the logs wait for it. */
@NullMarked
@Tag("long")
class RegionLinkStatesTest {
  /** Each is logged twice, and together they fill more than three log segments. */
  private static final int LARGE_WRITES = 14;

  @TempDir Path root;
  private RegionClusters regions;

  @BeforeEach
  void create() {
    regions = new RegionClusters(root);
  }

  @AfterEach
  void stop() throws IOException {
    regions.close();
  }

  @Test
  void aMismatchIsRefusedUntilItIsCorrected() throws Exception {
    Cluster one = regions.start(1, 1, "cluster-enabled no");
    Cluster two = regions.start(1, 1, "cluster-enabled no", "databases 4");
    regions.link();
    two.ask("SET k 1");
    awaitState(one, "refused", "databases is 4 in region-2, but 16 in region-1");
    awaitState(two, "refused", "databases is 16 in region-1, but 4 in region-2");
    two.directives.remove("databases 4");
    two.restart(0);
    one.await("GET k", "$1|1|");
    changePeer(one, peer -> peer.withPassword("wrong".repeat(8)));
    awaitState(one, "refused", "WRONGPASS");
  }

  @Test
  void linksVerifyThePeerAndPresentTheirOwnCertificate() throws Exception {
    TestAuthority authority = new TestAuthority(root.resolve("authority"));
    TxLogConfig.Tls files = authority.issue("node", "/CN=node", 30, "subjectAltName=IP:127.0.0.1");
    Cluster one = regions.define(1, 1);
    Cluster two = regions.define(1, 1);
    for (Cluster cluster : List.of(one, two)) {
      int port = FreePorts.one();
      cluster.directives.addAll(
          List.of(
              "cluster-enabled no",
              "tls-port " + port,
              "tls-auth-clients yes",
              "tls-cert-file " + files.certificate(),
              "tls-key-file " + files.key(),
              "tls-ca-cert-file " + authority.certificate()));
      cluster.relays.getFirst().redirect(port);
      cluster.authority = Files.readString(authority.certificate());
      cluster.start();
    }
    regions.link();
    one.direct(0, "INCR n");
    two.direct(0, "INCR n");
    until(
        "both have both",
        () -> one.direct(0, "GET n") + two.direct(0, "GET n"),
        "$1|2|$1|2|"::equals);

    String other = Files.readString(new TestAuthority(root.resolve("other")).certificate());
    changePeer(one, peer -> peer.with(new RegionAccess(peer.access().addresses(), true, other)));
    awaitState(one, "down", "PKIX");
  }

  @Test
  void aLinkUsesAnyAddressThatWorksAndAlsoAnEndpoint() throws Exception {
    Cluster one = regions.start(1, 1);
    Cluster two = regions.start(2, 1);
    regions.link();
    two.cut();
    List<Endpoint> addresses =
        List.of(
            two.access().addresses().getFirst(),
            new Endpoint("127.0.0.1", two.nodes.endpointPort(1)));
    changePeer(one, peer -> peer.with(new RegionAccess(addresses, false, "")));
    two.ask("SET a 1; SET b 2");
    one.await("GET a; GET b", "$1|1|$1|2|");
    String failures = one.awaitInfo(0, "peer_2_state", "up").get("peer_2_failures");
    for (int i = 1; i <= 50; i++) {
      two.ask("INCR n");
      one.await("INCRBY n 0", ":" + i + "|");
    }
    assertEquals(failures, one.info(0).get("peer_2_failures"));
  }

  @Test
  void anUnknownOperationStopsTheLinkBeforeItsMark() throws Exception {
    Cluster one = regions.start(1, 1);
    Cluster two = regions.start(1, 1);
    try (NewerRegion newer = new NewerRegion(two.id)) {
      two.relays.getFirst().redirect(newer.port());
      regions.link();
      two.ask("SET k 1");
      awaitState(one, "stopped", "unknown kind of operation");
      two.relays.getFirst().redirect(two.nodes.node(0).port);
    }
    one.await("GET k", "$1|1|");
  }

  @Test
  void theLogWaitsForAnAbsentRegionThroughARestartAndIsThenReleased() throws Exception {
    Cluster one = regions.start(1, 1);
    Cluster two = regions.start(1, 1);
    regions.link();
    one.ask("INCR n");
    two.await("GET n", "$1|1|");
    one.cut();
    writeMuch(one);
    one.restart(0);
    snapshotTwice(one);
    assertTrue(firstIndex(one) <= 1, "the log is kept");
    two.restart(0);
    one.heal();
    two.await("GET n; STRLEN k", "$2|15|:" + (1 << 20) + "|");
    until(
        "the log is compacted",
        () -> {
          snapshotTwice(one);
          return firstIndex(one);
        },
        index -> index > LARGE_WRITES);
    two.restart(0);
    one.ask("INCR n");
    two.await("GET n", "$2|16|");
  }

  @Test
  void aDrainedShardIsNeededUntilThePeerHasReadItAndItsLossIsAState() throws Exception {
    Cluster two = regions.start(2, 1);
    Cluster one = regions.start(1, 1);
    regions.link();
    one.awaitInfo(0, "peer_1_state", "up");
    two.cut();
    two.ask("SET a 1");
    two.move(SlotSet.share(1, 2).ranges().getFirst(), 0);
    AdminCredentials anonymous = new AdminCredentials(null, null, false, null, null, null);
    HostPort drained = new HostPort("127.0.0.1", two.nodes.node(1).port);
    try (AdminClient admin = AdminClient.connect(drained.host(), drained.port(), anonymous)) {
      assertTrue(admin.status().getRegion().getKeepsLog());
      two.heal();
      one.await("GET a", "$1|1|");
      until("no region needs it", () -> admin.status().getRegion().getKeepsLog(), kept -> !kept);
    }

    two.move(SlotSet.share(1, 2).ranges().getFirst(), 1);
    two.cut();
    two.ask("SET a 2");
    two.move(SlotSet.share(1, 2).ranges().getFirst(), 0);
    forgetSecondShard(two);
    two.heal();
    assertEquals("1", one.awaitInfo(0, "peer_1_state", "lost").get("peer_1_lost"));
    assertEquals("$1|1|+OK|", one.ask("GET a; SET b 1"));
    two.await("GET b", "$1|1|");
  }

  @Test
  void theArchiveServesWhatNoLogHas() throws Exception {
    Cluster two = regions.define(2, 1, "", "archive-interval-ms 200");
    for (int node = 0; node < 2; node++) {
      two.directives.set(0, "snapshot-store file:" + root.resolve("store/shard-" + (node + 1)));
      two.start(node);
    }
    two.awaitReady(0);
    two.awaitReady(1);
    Cluster one = regions.start(1, 1);
    regions.link();
    one.awaitInfo(0, "peer_1_state", "up");
    two.cut();
    two.ask("INCR a");
    two.move(SlotSet.share(1, 2).ranges().getFirst(), 0);
    two.ask("INCR a");
    two.nodes.await(1, "ENGRAM ARCHIVE", "+OK");
    forgetSecondShard(two);
    one.restart(0);
    two.heal();
    one.await("GET a", "$1|2|");
  }

  @Test
  void aValueLargerThanTheLinksQueueArrives() throws Exception {
    Cluster one = regions.start(1, 1);
    Cluster two = regions.start(2, 1);
    regions.link();
    int size = 12 << 20;
    try (RespClient client = ChangeReader.connect(two.nodes.endpointPort(0))) {
      client.call("SET", "a", "a".repeat(size));
      client.call("SET", "b", "b".repeat(size));
    }
    one.await("STRLEN a; STRLEN b", ":" + size + "|:" + size + "|");
  }

  private static void forgetSecondShard(Cluster cluster) throws Exception {
    cluster.nodes.await(0, "ENGRAM FORGET " + "2".repeat(40), "+OK");
    cluster.stop(1);
  }

  private void changePeer(Cluster cluster, UnaryOperator<Region> change) throws Exception {
    RegionGroup group = regions.groupOf(cluster);
    cluster.describe(group.with(change.apply(group.peers().getFirst())));
  }

  private static void awaitState(Cluster cluster, String state, String reason) throws Exception {
    String peer = "peer_" + (3 - cluster.id);
    until(
        "the link is " + state + " because of " + reason,
        () -> cluster.info(0),
        info ->
            state.equals(info.get(peer + "_state"))
                && ("" + info.get(peer + "_reason")).contains(reason));
  }

  private static void writeMuch(Cluster cluster) throws Exception {
    try (RespClient client = ChangeReader.connect(cluster.nodes.node(0).port)) {
      for (int i = 0; i < LARGE_WRITES; i++) {
        client.call("SET", "k", "v".repeat(1 << 20));
        client.call("INCR", "n");
      }
    }
    snapshotTwice(cluster);
  }

  private static void snapshotTwice(Cluster cluster) throws Exception {
    for (int i = 0; i < 2; i++) {
      cluster.ask("INCR other");
      until("a snapshot", () -> cluster.direct(0, "SAVE"), "+OK|"::equals);
    }
  }

  private static long firstIndex(Cluster cluster) throws IOException {
    return SearchReplies.number(cluster.direct(0, "INFO raft"), "raft_first_index:(\\d+)");
  }
}
