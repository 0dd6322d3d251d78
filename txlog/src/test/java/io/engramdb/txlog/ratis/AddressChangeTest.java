package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.TxLogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Members change their log addresses, under mutual TLS. */
@NullMarked
@Tag("cluster")
class AddressChangeTest {
  private static final List<String> NAMES = List.of("a", "b", "c");

  private final Logger logger = (Logger) LoggerFactory.getLogger(MemberAddresses.class);
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private TestAuthority authority;
  private RatisLogCluster cluster;

  @BeforeEach
  void prepare(@TempDir Path root) throws IOException {
    authority = new TestAuthority(root.resolve("authority"));
    cluster = new RatisLogCluster(root, "abc");
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            warnings.add(event.getFormattedMessage());
          }
        };
    appender.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(appender);
  }

  @AfterEach
  void stop() {
    logger.setLevel(null);
    logger.detachAndStopAllAppenders();
    cluster.close();
  }

  @Test
  @Tag("long")
  void oneMemberMovesAndReturnsAndThenTheWholeShardMoves() throws IOException {
    for (String name : NAMES) {
      start(name, true);
    }
    LogPosition first = writeEverywhere();
    String mover = cluster.other(cluster.awaitLeader());
    for (String host : List.of("127.0.0.2", "127.0.0.1")) {
      cluster.stop(mover);
      move(mover, host);
      start(mover, false);
      for (RatisTxLog log : cluster.logs.values()) {
        RatisLogCluster.await("the new address", () -> log.members().contains(member(mover)));
      }
      writeEverywhere();
    }

    cluster.close();
    NAMES.forEach(name -> move(name, "127.0.0.3"));
    for (String name : NAMES) {
      start(name, false);
    }
    writeEverywhere();
    cluster.awaitCommittedEverywhere(first);
  }

  @Test
  void unverifiedAddressesAreNotAdopted() throws IOException {
    start("a", true);
    start("b", true);
    List<Member> before = cluster.logs.get("a").members();
    try (RawPeer _ = announce("b", at("b", "127.0.0.2"))) {
      awaitWarning("member b announces: it still answers");
    }
    // The absent member names the address of another one.
    try (RawPeer _ =
        announce("c", new Member("c", "127.0.0.1", member("b").port(), Member.Role.DATA))) {
      awaitWarning("it looks for c, this is b");
    }
    try (RawPeer peer = announce("b", at("c", "127.0.0.2"))) {
      assertEquals(0, peer.untilClosed().length);
    }
    assertEquals(before, cluster.logs.get("a").members());
  }

  private RawPeer announce(String sender, Member moved) throws IOException {
    TxLogConfig.Tls tls = authority.issue("raw", "/O=Engram/CN=" + sender, 1);
    RawPeer peer = new RawPeer(TestAuthority.connect(tls, member("a").port(), "TLSv1.3"));
    peer.send(RawPeer.hello(cluster.clusterId, cluster.shardId, sender, "a", RawPeer.CONTROL));
    assertEquals("", peer.answerToHello());
    peer.send(
        RawPeer.frame(
            WireMessage.ADDRESS, 0, Membership.peer(moved).getRaftPeerProto().toByteArray()));
    return peer;
  }

  private void awaitWarning(String text) {
    RatisLogCluster.await(text, () -> warnings.stream().anyMatch(line -> line.contains(text)));
  }

  private LogPosition writeEverywhere() {
    LogPosition position = cluster.write(cluster.awaitLeader(), 1);
    cluster.awaitCommittedEverywhere(position);
    return position;
  }

  private Member member(String name) {
    return cluster.members.get(NAMES.indexOf(name));
  }

  private Member at(String name, String host) {
    return new Member(name, host, member(name).port(), Member.Role.DATA);
  }

  private void move(String name, String host) {
    cluster.members.set(NAMES.indexOf(name), at(name, host));
  }

  private void start(String name, boolean create) throws IOException {
    TxLogConfig.Tls tls =
        authority.issue(
            name, "/O=Engram/CN=" + name, 1, "subjectAltName=IP:" + member(name).host());
    cluster.start(
        new TxLogConfig(
            cluster.clusterId,
            cluster.shardId,
            name,
            cluster.members,
            cluster.directory(name),
            create,
            1500,
            3000,
            tls));
  }
}
