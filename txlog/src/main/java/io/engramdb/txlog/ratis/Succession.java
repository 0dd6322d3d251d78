package io.engramdb.txlog.ratis;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One follower's view of who could succeed the leader of a term, and its requests to do so.
 *
 * @param order the voters but the leader: data members first, and then by name
 * @param last this member's last entry
 */
@NullMarked
record Succession(
    RaftServer.Division division, RaftPeerId leader, List<RaftPeer> order, TermIndex last) {

  private static final Comparator<RaftPeer> TURNS =
      Comparator.comparingInt(RaftPeer::getPriority)
          .reversed()
          .thenComparing(peer -> peer.getId().toString());

  /**
   * Returns null unless this member is a voter that follows the leader of that term. It also needs
   * an entry of that term, or Ratis would refuse to start its election.
   */
  static @Nullable Succession of(RaftServer.Division division, long term) {
    DivisionInfo member = division.getInfo();
    RaftPeerId leader = member.getLeaderId();
    if (!member.isFollower() || leader == null || member.getCurrentTerm() != term) {
      return null;
    }
    TermIndex last = lastEntry(division);
    List<RaftPeer> order =
        division.getRaftConf().getCurrentPeers().stream()
            .filter(peer -> !peer.getId().equals(leader))
            .sorted(TURNS)
            .toList();
    boolean votes = order.stream().anyMatch(peer -> peer.getId().equals(division.getId()));
    return votes && last != null && last.getTerm() == term
        ? new Succession(division, leader, order, last)
        : null;
  }

  private static @Nullable TermIndex lastEntry(RaftServer.Division division) {
    try {
      return division.getRaftLog().getLastEntryTermIndex();
    } catch (IllegalStateException _) {
      // The member is closing.
      return null;
    }
  }

  /** How many members stand before this one. */
  int turn() {
    return turnOf(division.getId());
  }

  private int turnOf(RaftPeerId member) {
    return (int) order.stream().takeWhile(peer -> !peer.getId().equals(member)).count();
  }

  List<RaftPeer> otherVoters() {
    return order.stream().filter(peer -> !peer.getId().equals(division.getId())).toList();
  }

  boolean isMajority(int votes) {
    return 2 * votes > division.getRaftConf().getCurrentPeers().size();
  }

  /**
   * Whether this member has a longer log than the candidate, or an equal one and an earlier turn.
   */
  boolean outranks(RequestVoteRequestProto candidate) {
    int logs = last.compareTo(TermIndex.valueOf(candidate.getCandidateLastEntry()));
    RaftPeerId name = RaftPeerId.valueOf(candidate.getServerRequest().getRequestorId());
    return logs > 0 || (logs == 0 && turn() < turnOf(name));
  }

  /** Whether a voter that has refused the pre-vote would grant the vote itself. */
  boolean wouldGetVote(RaftPeer voter, RequestVoteReplyProto refusal) {
    int logs = last.compareTo(TermIndex.valueOf(refusal.getLastEntry()));
    return logs > 0 || (logs == 0 && voter.getPriority() <= order.get(turn()).getPriority());
  }

  RequestVoteRequestProto preVoteRequest(RaftPeer voter) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(header(division.getId(), voter.getId()))
        .setCandidateTerm(last.getTerm())
        .setCandidateLastEntry(last.toProto())
        .setPreVote(true)
        .build();
  }

  /** Gives Ratis the request with which a leader transfers its role; returns whether it stands. */
  boolean startElection() throws IOException {
    var request =
        StartLeaderElectionRequestProto.newBuilder()
            .setServerRequest(header(leader, division.getId()))
            .setLeaderLastEntry(last.toProto())
            .build();
    return division.getRaftServer().startLeaderElection(request).getServerReply().getSuccess();
  }

  private RaftRpcRequestProto.Builder header(RaftPeerId from, RaftPeerId to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(from.toByteString())
        .setReplyId(to.toByteString())
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(division.getMemberId().getGroupId()));
  }
}
