package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.TxLogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log port admits a certificate only for the member that it was issued to. */
@NullMarked
@Tag("cluster")
class MemberCertificateTest {
  private static final String LOCAL = "subjectAltName=IP:127.0.0.1";
  private static final int MESSAGES = 3;
  private static final int CLUSTER = 4;

  @TempDir Path root;
  private TestAuthority authority;
  private RatisLogCluster cluster;

  @BeforeEach
  void prepare() throws IOException {
    authority = new TestAuthority(root.resolve("authority"));
    cluster = new RatisLogCluster(root, "abc");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void certificatesOfApplicationsAndOtherMembersAreRefused() throws IOException {
    start(cluster.config("a", true));
    TxLogConfig.Tls application = authority.issue("app", "/CN=app", 1);
    TxLogConfig.Tls elsewhere = authority.issue("web", "/CN=web", 1, "subjectAltName=IP:127.0.0.9");
    TxLogConfig.Tls ofHost = authority.issue("host", "/CN=machine", 1, LOCAL);
    TxLogConfig.Tls ofC = issue("c");
    for (int lane : List.of(RawPeer.APPENDS, RawPeer.CONTROL, MESSAGES)) {
      assertEquals("", answer(ofC, "c", lane));
      assertEquals("", answer(ofHost, "b", lane));
      for (TxLogConfig.Tls wrong : List.of(application, elsewhere, ofC)) {
        assertRefused(wrong, "b", lane);
      }
      assertRefused(application, "a", lane);
    }
    for (int lane : List.of(RawPeer.APPENDS, MESSAGES, CLUSTER)) {
      assertRefused(application, "app", lane);
    }
    assertEquals("", answer(elsewhere, "of-a-new-shard", CLUSTER));
    // An unknown name may ask to join, and nothing else.
    try (RawPeer peer = connect(application, "app", RawPeer.CONTROL)) {
      assertEquals("", peer.answerToHello());
      peer.send(RawPeer.frame(WireMessage.MEMBERS, 1, new byte[0]));
      assertEquals(0, peer.untilClosed().length);
    }
  }

  @Test
  @Tag("long")
  void aMemberThatMissedAChangeOfMembersFollowsTheNewOne() throws Exception {
    for (String name : List.of("a", "b", "c")) {
      start(cluster.config(name, true));
    }
    String leader = cluster.awaitLeader();
    String absent = cluster.other(leader);
    cluster.stop(absent);
    TxLogConfig joining = cluster.joining(RatisLogCluster.newMember("d", Member.Role.DATA));
    start(joining);
    cluster
        .logs
        .get(cluster.awaitLeader())
        .changeMembers(joining.members())
        .get(30, TimeUnit.SECONDS);
    cluster
        .logs
        .get(cluster.awaitLeader())
        .transferLeadership("d", 10_000)
        .get(30, TimeUnit.SECONDS);
    assertEquals("d", cluster.awaitLeader());
    LogPosition position = cluster.write("d", 1);
    start(cluster.config(absent, false));
    cluster.awaitCommitted(absent, position);
  }

  @Test
  void aLoopbackAddressIsBoundAlone() throws IOException {
    cluster.members.set(
        0, new Member("a", "127.0.0.12", cluster.members.getFirst().port(), Member.Role.DATA));
    cluster.start("a", true);
    assertEquals(
        "127.0.0.12",
        cluster
            .logs
            .get("a")
            .server()
            .getServerRpc()
            .getInetSocketAddress()
            .getAddress()
            .getHostAddress());
  }

  private TxLogConfig.Tls issue(String member) throws IOException {
    return authority.issue(member, "/O=Engram/CN=" + member, 1, LOCAL);
  }

  private void start(TxLogConfig plain) throws IOException {
    cluster.start(
        new TxLogConfig(
            plain.clusterId(),
            plain.shardId(),
            plain.self(),
            plain.members(),
            plain.directory(),
            plain.create(),
            plain.joining(),
            plain.snapshot(),
            1500,
            3000,
            issue(plain.self())));
  }

  private void assertRefused(TxLogConfig.Tls as, String name, int lane) throws IOException {
    String answer = answer(as, name, lane);
    assertTrue(
        answer.contains("its certificate is not that of"), as + " on lane " + lane + ": " + answer);
  }

  private String answer(TxLogConfig.Tls as, String name, int lane) throws IOException {
    try (RawPeer peer = connect(as, name, lane)) {
      return peer.answerToHello();
    }
  }

  private RawPeer connect(TxLogConfig.Tls as, String name, int lane) throws IOException {
    RawPeer peer =
        new RawPeer(TestAuthority.connect(as, cluster.members.getFirst().port(), "TLSv1.3"));
    peer.send(RawPeer.hello(cluster.clusterId, cluster.shardId, name, "a", lane));
    return peer;
  }
}
