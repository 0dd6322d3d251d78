package io.engramdb.txlog.ratis;

import static io.engramdb.txlog.ratis.RatisLogCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.Member.Role;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.sim.NoticeRecorder;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * No member returns to an outdated membership when Ratis drops the current one. Member "a" founded
 * the log alone, "c" joined it and "b" leads it.
 */
@Timeout(120)
@Tag("cluster")
class MembershipGapTest {
  private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
  private final Map<String, TxLogConfig> configs = new HashMap<>();
  private final Stall stall = new Stall();
  private RatisLogCluster cluster;

  @BeforeEach
  void growToThreeMembers(@TempDir Path root) throws Exception {
    cluster = new RatisLogCluster(root, "a").smallSegments().startAll();
    configs.put("a", cluster.config("a", false));
    add("b");
    add("c");
    cluster.awaitCommittedEverywhere(cluster.write(cluster.awaitLeader(), 1));
    cluster.logs.get(cluster.awaitLeader()).transferLeadership("b", 10_000).get();
    assertEquals("b", cluster.awaitLeader());
  }

  @AfterEach
  void stop() {
    logging.getTurboFilterList().remove(stall);
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "c"})
  void noElectionStartsDuringASlowSnapshotNotice(String behind) throws Exception {
    LogPosition snapshot = writeAndPurge(behind);
    cluster.stop(behind);
    LogPosition newer = writeAndPurge("b");

    stall.member = behind;
    logging.addTurboFilter(stall);
    NoticeRecorder heard = cluster.start(configs.get(behind).again(snapshot));
    stall.ended.get(30, TimeUnit.SECONDS);
    assertFalse(stall.stood);
    assertNull(heard.logFailure());
    assertFalse(heard.notices().toString().contains("elected"), () -> "" + heard.notices());

    cluster.stop(behind);
    cluster.start(configs.get(behind).again(newer));
    cluster.awaitCommitted(behind, cluster.write(cluster.awaitLeader(), 1));
    assertEquals(3, cluster.logs.get(behind).members().size());
  }

  @Test
  void theNoticeOfAFormerLeaderKeepsTheMembership() throws Exception {
    RatisTxLog follower = cluster.logs.get("c");
    await("the new term", () -> "b".equals(follower.status().leader()));
    var founder = Membership.peer(cluster.members.getFirst()).getRaftPeerProto();
    var notice =
        InstallSnapshotRequestProto.newBuilder()
            .setServerRequest(request("a", "c"))
            .setLeaderTerm(1)
            .setNotification(
                NotificationProto.newBuilder()
                    .setFirstAvailableTermIndex(TermIndexProto.newBuilder().setTerm(1).setIndex(1)))
            .setLastRaftConfigurationLogEntryProto(
                LogEntryProto.newBuilder()
                    .setConfigurationEntry(RaftConfigurationProto.newBuilder().addPeers(founder)))
            .build();

    assertEquals(
        InstallSnapshotResult.NOT_LEADER,
        SnapshotNoticeGuard.receive(follower.server(), notice).getResult());
    assertEquals(3, follower.members().size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "c"})
  void anAppendBeforeTheStoredMembershipKeepsItsMembers(String restarted) throws Exception {
    LogPosition snapshot = writeAndPurge(restarted);
    LogPosition next = cluster.write("b", 1);
    // Each term begins with a membership entry.
    cluster.logs.get("b").transferLeadership("c", 10_000).get();
    LogPosition last = cluster.write(cluster.awaitLeader(), 1);
    cluster.awaitCommittedEverywhere(last);
    configs.keySet().forEach(cluster::stop);

    cluster.start(configs.get(restarted).again(snapshot));
    RatisTxLog log = cluster.logs.get(restarted);
    var resent =
        append(restarted, last.term() + 1, snapshot, log.division().getRaftLog().get(next.index()));
    assertEquals(AppendResult.SUCCESS, log.server().appendEntries(resent).getResult());
    assertEquals(3, log.members().size());
  }

  @Test
  @Tag("long")
  void aResentAppendKeepsALaterMembershipOfTheLog() throws Exception {
    LogPosition first = cluster.write("b", 1);
    LogPosition next = cluster.write("b", 1);
    add("d");
    cluster.awaitCommittedEverywhere(cluster.write(cluster.awaitLeader(), 1));
    long term = cluster.logs.get("c").status().term();
    configs.keySet().forEach(cluster::stop);

    cluster.start(configs.get("c").again(LogPosition.NONE));
    RatisTxLog log = cluster.logs.get("c");
    var resent = append("c", term + 1, first, log.division().getRaftLog().get(next.index()));
    var reply = log.appendGuard().append(log.server(), resent).get();
    assertEquals(AppendResult.SUCCESS, reply.getResult());
    assertEquals(next.index(), reply.getMatchIndex());
    assertEquals(4, log.members().size());
  }

  @Test
  @Tag("long")
  void anUncommittedChangeFallsBackToTheOldVoters() {
    var a = Membership.peer(configs.get("a").selfMember());
    var b = Membership.peer(configs.get("b").selfMember());
    var c = Membership.peer(configs.get("c").selfMember());
    var change =
        LogEntryProto.newBuilder()
            .setConfigurationEntry(
                RaftConfigurationProto.newBuilder()
                    .addAllOldPeers(ProtoUtils.toRaftPeerProtos(List.of(a, b)))
                    .addAllPeers(ProtoUtils.toRaftPeerProtos(List.of(a, c))));
    assertEquals(List.of(a, b), FallbackMembership.of(change.build(), configs.get("a"), false));
    assertEquals(List.of(), FallbackMembership.of(change.build(), configs.get("c"), true));
    assertEquals(
        List.of(a, c), FallbackMembership.of(change.setTerm(2).build(), configs.get("a"), false));
  }

  private void add(String name) throws Exception {
    configs.put(name, cluster.joining(RatisLogCluster.newMember(name, Role.DATA)));
    cluster.start(configs.get(name));
    var membership = cluster.logs.get(cluster.awaitLeader()).membership();
    await("the request of " + name, () -> MemberGate.find(membership.joining(), name) != null);
    assertTrue(membership.add(name).get());
  }

  private AppendEntriesRequestProto append(
      String to, long term, LogPosition previous, LogEntryProto entry) {
    return AppendEntriesRequestProto.newBuilder()
        .setServerRequest(request("b", to))
        .setLeaderTerm(term)
        .setLeaderCommit(previous.index())
        .setPreviousLog(
            TermIndexProto.newBuilder().setTerm(previous.term()).setIndex(previous.index()))
        .addEntries(entry)
        .build();
  }

  private RaftRpcRequestProto request(String from, String to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(ByteString.copyFromUtf8(from))
        .setReplyId(ByteString.copyFromUtf8(to))
        .setRaftGroupId(
            RaftGroupIdProto.newBuilder()
                .setId(RaftGroupId.valueOf(cluster.shardId).toByteString()))
        .build();
  }

  /** Compacts a member's log past all that it held before, and returns the snapshot's position. */
  private LogPosition writeAndPurge(String name) {
    LogPosition snapshot = cluster.write(cluster.awaitLeader(), 100);
    cluster.awaitCommittedEverywhere(snapshot);
    RatisTxLog log = cluster.logs.get(name);
    log.purge(snapshot.index());
    await("the purge", () -> log.status().firstIndex() > snapshot.index() - 50);
    return snapshot;
  }

  /** Holds Ratis for two election timeouts, once, after it has dropped its membership. */
  private final class Stall extends TurboFilter {
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    volatile String member = "";
    volatile boolean stood;
    private volatile boolean begun;

    @Override
    public FilterReply decide(
        Marker marker,
        Logger logger,
        Level level,
        String format,
        Object[] values,
        Throwable cause) {
      if ("{}: set new configuration {} from snapshot".equals(format)) {
        begun = true;
        ended.completeOnTimeout(null, 2L * cluster.timeoutMaxMs, TimeUnit.MILLISECONDS).join();
      } else if (begun && !ended.isDone() && format != null && format.contains("to CANDIDATE")) {
        stood |= values[0].toString().startsWith(member + "@");
      }
      return FilterReply.NEUTRAL;
    }
  }
}
