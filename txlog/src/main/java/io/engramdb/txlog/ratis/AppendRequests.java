package io.engramdb.txlog.ratis;

import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Builds the requests of one term for one follower. They carry the commit index of {@link
 * CommitWatch}, so the follower does not wait for Ratis' counting thread. Thread-safe.
 */
@NullMarked
final class AppendRequests {
  private final RaftServer.Division division;
  private final LeaderState leader;
  private final FollowerInfo follower;
  private final CommitWatch commits;
  private final long term;
  private final RaftRpcRequestProto header;

  AppendRequests(
      RaftServer.Division division,
      LeaderState leader,
      FollowerInfo follower,
      CommitWatch commits,
      long term) {
    this.division = division;
    this.leader = leader;
    this.follower = follower;
    this.commits = commits;
    this.term = term;
    header =
        RaftRpcRequestProto.newBuilder()
            .setRequestorId(division.getId().toByteString())
            .setReplyId(follower.getId().toByteString())
            .setRaftGroupId(
                RaftGroupIdProto.newBuilder()
                    .setId(division.getMemberId().getGroupId().toByteString()))
            .build();
  }

  /** The newest index that this member knows to be committed. */
  long commitIndex() {
    return Math.max(division.getRaftLog().getLastCommittedIndex(), commits.committedIndex());
  }

  /**
   * An append. Unlike Ratis' own, it does not list each member's commit index, which is read only
   * from heartbeats.
   *
   * @throws IllegalStateException if the term has ended, so the log may be another leader's
   */
  AppendEntriesRequestProto append(
      List<LogEntryProto> entries, @Nullable TermIndex previous, long callId) {
    long proven = (previous == null ? -1 : previous.getIndex()) + entries.size();
    AppendEntriesRequestProto.Builder request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(header.toBuilder().setCallId(callId))
            .setLeaderTerm(term)
            .setLeaderCommit(Math.min(commitIndex(), proven))
            .setInitializing(leader.isFollowerBootstrapping(follower))
            .addAllEntries(entries);
    if (previous != null) {
      request.setPreviousLog(previous.toProto());
    }
    // Last, so that the entries and the commit index were read in this term.
    if (division.getInfo().getCurrentTerm() != term) {
      throw new IllegalStateException("term " + term + " has ended");
    }
    return request.build();
  }

  /** A heartbeat. Ratis checks the term, after the commit index was read. */
  AppendEntriesRequestProto heartbeat(@Nullable TermIndex previous, long callId) {
    long commit = commitIndex();
    AppendEntriesRequestProto request =
        leader.newAppendEntriesRequestProto(follower, List.of(), previous, callId);
    return previous == null
        ? request
        : request.toBuilder().setLeaderCommit(Math.min(commit, previous.getIndex())).build();
  }
}
