package io.engramdb.txlog.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.sim.NoticeRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter with a damaged log stays out of elections until its peers have restored it. */
@NullMarked
@Tag("cluster")
class PeerRecoveryTest {
  private static final int RECORDS = 40;
  @TempDir Path root;

  @Test
  void aDamagedVoterAndALaggingOneElectNobodyUntilTheIntactOneReturns() throws IOException {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abc").startAll()) {
      String intact = cluster.awaitLeader();
      String damaged = cluster.other(intact);
      String lagging = cluster.other(intact, damaged);
      cluster.awaitCommittedEverywhere(cluster.write(intact, 5));
      cluster.stop(lagging);
      LogPosition last = cluster.write(intact, RECORDS - 5);
      cluster.stop(damaged);
      cluster.stop(intact);
      SegmentFile segment = segments(cluster, damaged).getLast();
      List<Integer> frames = new ArrayList<>();
      SegmentScan.of(segment, (_, offset) -> frames.add((int) offset));
      byte[] bytes = Arrays.copyOf(Files.readAllBytes(segment.path()), 1 << 20);
      // Both logs now end at the same entry, so either member could elect the other.
      bytes[frames.get(6) + 1] ^= (byte) 0x80;
      Files.write(segment.path(), bytes);

      // The suspension outlives the start that removes the damaged bytes.
      cluster.start(damaged, false);
      cluster.stop(damaged);
      cluster.start(damaged, false);
      cluster.start(lagging, false);
      assertNoVote(cluster, damaged, lagging);
      assertNoVote(cluster, lagging, damaged);

      cluster.start(intact, false);
      cluster.awaitCommittedEverywhere(last);
      cluster.heard.values().forEach(notices -> assertEquals(RECORDS, notices.texts().size()));
    }
  }

  @Test
  void aFollowerThatLostASegmentHealsInARunningShardAndVotesAgain() throws IOException {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abc").smallSegments().startAll()) {
      String leader = cluster.awaitLeader();
      String damaged = cluster.other(leader);
      cluster.awaitCommittedEverywhere(cluster.write(leader, RECORDS));
      for (boolean newest : List.of(true, false)) {
        cluster.stop(damaged);
        List<SegmentFile> segments = segments(cluster, damaged);
        Files.delete((newest ? segments.getLast() : segments.getFirst()).path());
        NoticeRecorder notices = cluster.start(damaged, false);
        RatisLogCluster.await("recovery", () -> !cluster.logs.get(damaged).isRecovering());
        assertEquals(RECORDS, notices.texts().size());
      }
      cluster.stop(cluster.awaitLeader());
      cluster.awaitCommittedEverywhere(cluster.write(cluster.awaitLeader(), 1));
    }
  }

  @Test
  @Tag("long")
  void aLogOnlyVoterHealsFromALostSegmentAndFromALoweredTerm() throws IOException {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "ab").smallSegments()) {
      cluster.members.add(RatisLogCluster.newMember("v", Member.Role.LOG_VOTER));
      cluster.start("a", true);
      cluster.start("b", true);
      LogPosition last = cluster.write(cluster.awaitLeader(), RECORDS);
      runUntilComplete(cluster, true, last);
      Path segment = segments(cluster, "v").getFirst().path();
      Files.delete(segment);
      runUntilComplete(cluster, false, last);
      assertEquals(0, segments(cluster, "v").getFirst().startIndex());

      cluster.stop("a");
      Path termFile = Files.writeString(segment.resolveSibling("raft-meta"), "garbage");
      String refusal = assertThrows(IOException.class, () -> cluster.start("v", false)).toString();
      assertTrue(refusal.contains("no valid term"), refusal);
      cluster.stop("b");
      Files.writeString(termFile, "term=0\nvotedFor=\n");
      cluster.start("v", false);
      assertTrue(cluster.logs.get("v").isRecovering());
      cluster.start("a", false);
      cluster.start("b", false);
      RatisLogCluster.await("recovery", () -> !cluster.logs.get("v").isRecovering());
    }
  }

  private static void runUntilComplete(RatisLogCluster cluster, boolean create, LogPosition last)
      throws IOException {
    cluster.start("v", create);
    RatisTxLog voter = cluster.logs.get("v");
    RatisLogCluster.await(
        "the whole log",
        () -> !voter.isRecovering() && voter.status().flushedIndex() >= last.index());
    cluster.stop("v");
  }

  @Test
  @Tag("long")
  void repairingOneOfTwoDamagedVotersElectsTheIntactOne() throws IOException {
    try (RatisLogCluster cluster = new RatisLogCluster(root, "abc").smallSegments().startAll()) {
      LogPosition last = cluster.write(cluster.awaitLeader(), RECORDS);
      cluster.awaitCommittedEverywhere(last);
      List.of("a", "b", "c").forEach(cluster::stop);
      for (String damaged : List.of("a", "b")) {
        Files.delete(segments(cluster, damaged).get(1).path());
      }
      cluster.start("a", false);
      cluster.stop("a");
      try (LogRepair repair = new LogRepair(cluster.directory("a"))) {
        LogRepair.Report report = repair.check(LogPosition.NONE, (_, _, _, _) -> {});
        assertEquals(LogRepair.Verdict.RECOVERING, report.verdict());
        assertEquals(List.of("b", "c"), report.otherVoters().stream().sorted().toList());
        repair.repair(LogPosition.NONE);
      }
      for (String member : List.of("a", "b", "c")) {
        cluster.start(member, false);
      }
      cluster.awaitCommittedEverywhere(last);
      cluster.heard.values().forEach(notices -> assertEquals(RECORDS, notices.texts().size()));
    }
  }

  private static void assertNoVote(RatisLogCluster cluster, String candidate, String voter) {
    RequestVoteRequestProto request =
        RequestVoteRequestProto.newBuilder()
            .setCandidateTerm(100)
            .setServerRequest(
                RaftRpcRequestProto.newBuilder()
                    .setRequestorId(ByteString.copyFromUtf8(candidate))
                    .setReplyId(ByteString.copyFromUtf8(voter))
                    .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(RaftGroupId.valueOf(cluster.shardId))))
            .build();
    RaftServerRpc rpc = cluster.logs.get(candidate).server().getServerRpc();
    // Any reply fails the test; only a connection that is not up yet is waited for.
    RatisLogCluster.await(
        "the refusal",
        () ->
            assertThrows(IOException.class, () -> rpc.requestVote(request))
                .getMessage()
                .contains("does not vote"));
  }

  private static List<SegmentFile> segments(RatisLogCluster cluster, String member)
      throws IOException {
    return SegmentFile.list(
        cluster.directory(member).resolve("raft/" + cluster.shardId + "/current"));
  }
}
