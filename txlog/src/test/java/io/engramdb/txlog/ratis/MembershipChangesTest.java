package io.engramdb.txlog.ratis;

import static io.engramdb.txlog.ratis.RatisLogCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.LogMembership;
import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.Member.Role;
import io.engramdb.txlog.api.MemberRefusedException;
import io.engramdb.txlog.api.MembershipException;
import io.engramdb.txlog.api.MembershipException.Kind;
import io.engramdb.txlog.api.TxLogConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Adding and removing the members of a real log that begins with the single voter "a". */
@NullMarked
@Timeout(120)
@Tag("cluster")
class MembershipChangesTest {
  private RatisLogCluster cluster;

  @BeforeEach
  void start(@TempDir Path root) throws IOException {
    cluster = new RatisLogCluster(root, "a");
    cluster.timeoutMaxMs = 1500;
    cluster.startAll().write(cluster.awaitLeader(), 20);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private LogMembership leader() {
    return cluster.logs.get(cluster.awaitLeader()).membership();
  }

  /** Starts a member that knows only "a", and returns the configuration for its restarts. */
  private TxLogConfig startJoining(String name, Role role) throws IOException {
    TxLogConfig config = cluster.joining(RatisLogCluster.newMember(name, role));
    cluster.start(config);
    await("the request of " + name, () -> MemberGate.find(leader().joining(), name) != null);
    return config.again(LogPosition.NONE);
  }

  private TxLogConfig add(String name, Role role) throws Exception {
    TxLogConfig config = startJoining(name, role);
    assertTrue(leader().add(name).get());
    return config;
  }

  private void assertEndsAsRemoved(String name) {
    await("the end of " + name, () -> cluster.heard.get(name).logFailure() != null);
    assertEquals(
        name + " was removed from the shard",
        assertInstanceOf(MemberRefusedException.class, cluster.heard.get(name).logFailure())
            .getMessage());
    cluster.stop(name);
  }

  private static void assertFails(Kind kind, CompletableFuture<Boolean> change) {
    Throwable cause = assertThrows(ExecutionException.class, change::get).getCause();
    assertEquals(kind, assertInstanceOf(MembershipException.class, cause).kind());
  }

  private void assertCommits() {
    cluster.awaitCommittedEverywhere(cluster.write(cluster.awaitLeader(), 1));
  }

  @Test
  void removedMembersEndAndCannotReturn() throws Exception {
    AtomicInteger events = new AtomicInteger();
    leader().onChange(events::incrementAndGet);
    TxLogConfig voter = add("v", Role.LOG_VOTER);
    assertFalse(leader().add("v").get());
    await("an event", () -> events.get() > 0);
    assertFails(Kind.REFUSED, leader().remove("a"));
    assertFails(Kind.NOT_FOUND, leader().remove("x"));
    assertTrue(leader().remove("v").get());
    assertFalse(leader().remove("v").get());
    assertEndsAsRemoved("v");
    cluster.start(voter);
    assertEndsAsRemoved("v");
    cluster.loseDisk("v");
    cluster.start(cluster.joining(voter.selfMember()));
    assertEndsAsRemoved("v");
    assertCommits();
  }

  @Test
  @Tag("long")
  void aRemovalKeepsTheQuorumAndRetiredNamesOutliveTheirLeader() throws Exception {
    add("b", Role.DATA);
    add("c", Role.DATA);
    cluster.stop("c");
    assertFails(Kind.REFUSED, leader().remove("b"));
    assertTrue(leader().remove("c").get());
    cluster.logs.get("a").transferLeadership("b", 10_000).get();
    add("d", Role.DATA);
    assertTrue(leader().remove("a").get());
    assertEndsAsRemoved("a");
    assertEquals(List.of("c", "a"), leader().retired());
    assertCommits();
  }

  @Test
  @Tag("long")
  void anAddedListenerSurvivesElectionsAndLearnsOfItsRemoval() throws Exception {
    TxLogConfig listener = add("l", Role.LISTENER);
    for (int i = 0; i < 2; i++) {
      cluster.stop("a");
      cluster.start("a", false);
      assertCommits();
    }
    cluster.stop("l");
    cluster.loseDisk("l");
    cluster.start(cluster.joining(listener.selfMember()));
    assertCommits();
    cluster.stop("l");
    assertTrue(leader().remove("l").get());
    cluster.start(listener);
    assertEndsAsRemoved("l");
  }

  @Test
  @Tag("long")
  void aJoiningMemberThatDiesDoesNotBlockOtherChanges() throws Exception {
    cluster.overrides =
        properties ->
            RaftServerConfigKeys.setStagingTimeout(
                properties, TimeDuration.valueOf(3, TimeUnit.SECONDS));
    cluster.stop("a");
    cluster.start("a", false);
    add("l", Role.LISTENER);
    startJoining("dead", Role.DATA);
    cluster.stop("dead");
    assertFails(Kind.NOT_LEADER, leader().add("dead"));
    add("b", Role.DATA);
    assertCommits();
  }

  @Test
  void aJoiningMemberOutlastsALeaderThatFailsBeforeItHasTheMembership() throws Exception {
    startJoining("b", Role.DATA);
    RatisTxLog joining = cluster.logs.get("b");
    RaftRpcRequestProto.Builder fromLeader =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(ByteString.copyFromUtf8("a"))
            .setReplyId(ByteString.copyFromUtf8("b"))
            .setRaftGroupId(
                ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.valueOf(cluster.shardId)));
    // The heartbeat of a leader that already counts "b" as a member. No other follows.
    joining
        .server()
        .appendEntries(
            AppendEntriesRequestProto.newBuilder()
                .setServerRequest(fromLeader)
                .setLeaderTerm(cluster.logs.get("a").status().term())
                .setLeaderCommit(-1)
                .build());
    await("the election timeout", () -> !joining.division().getInfo().isFollower());

    assertTrue(leader().add("b").get());
    assertCommits();
    cluster.logs.get("a").transferLeadership("b", 10_000).get();
    assertEquals("b", cluster.awaitLeader());
    assertNull(cluster.heard.get("b").logFailure());
  }

  @Test
  @Tag("long")
  void theSecondVoterMayCrashWhileItIsAdded() throws Exception {
    TxLogConfig config = startJoining("b", Role.DATA);
    RatisTxLog joining = cluster.logs.get("b");
    joining
        .bridge()
        .beforeFlush(
            () -> {
              if (joining.members().size() == 2) {
                throw new UncheckedIOException(new IOException("disk failure"));
              }
            });
    CompletableFuture<Boolean> change = leader().add("b");
    await("the failure", () -> cluster.heard.get("b").logFailure() != null);
    cluster.stop("b");
    assertThrows(ExecutionException.class, change::get);
    RatisTxLog first = cluster.logs.get("a");
    await(
        "the final membership", () -> first.division().getRaftConf().getPreviousPeers().isEmpty());
    await("the loss of the quorum", () -> !first.status().leading());
    cluster.start(config);
    assertCommits();
  }
}
