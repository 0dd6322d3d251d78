package io.engramdb.txlog.ratis;

import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.patch.DeliveryPace;
import io.engramdb.txlog.wire.FrameListener;
import io.engramdb.txlog.wire.PeerCertificate;
import io.engramdb.txlog.wire.WireConnection;
import io.engramdb.txlog.wire.WireLoop;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Heartbeats, votes and the other small requests of other members. Nothing else of Ratis is
 * reachable over the network: not its client's protocol, which would write, nor its
 * administrator's, which would change members.
 *
 * <p>Read on the thread of {@link io.engramdb.txlog.wire.Lane#CONTROL}, done on a thread of their
 * own, one at a time: Ratis lets a candidate that gives up wait until its own election has heard
 * its replies, and those come over the control lane.
 */
final class ControlInbox implements FrameListener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControlInbox.class);

  /** Requests that wait; who sends more loses its connection. */
  private static final int MAX_WAITING = 256;

  private final WireLoop loop;
  private final RaftServer server;
  private final MemberGate gate;
  private final MemberAuthenticator authenticator;
  private final MemberAddresses addresses;
  private final ThreadPoolExecutor requests;
  private final LeaderWatch watch;
  private final Candidacy candidacy;
  private final SilenceTimer silence;
  private final DeliveryPace pace;
  private final LeaderCommit leaderCommit = new LeaderCommit();
  private final OpenVoteRequests openVotes = new OpenVoteRequests();
  private volatile long heartbeatNs = System.nanoTime();

  ControlInbox(
      String self,
      WireLoop loop,
      RaftServer server,
      MemberGate gate,
      MemberAuthenticator authenticator,
      MemberAddresses addresses,
      DeliveryPace pace,
      Candidacy candidacy,
      SilenceTimer silence) {
    this.candidacy = candidacy;
    this.silence = silence;
    this.pace = pace;
    this.loop = loop;
    this.server = server;
    this.gate = gate;
    this.addresses = addresses;
    this.authenticator = authenticator;
    this.requests =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING),
            Thread.ofPlatform().name("log-requests-" + self).daemon().factory());
    this.watch = new LeaderWatch(loop, candidacy, server, addresses);
  }

  /** Runs a task between two requests, or drops it if this member is closing or flooded. */
  void executeIfRoom(Runnable task) {
    try {
      requests.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("Dropped a task of the request thread");
    }
  }

  /** When the last heartbeat arrived. */
  long heartbeatNs() {
    return heartbeatNs;
  }

  OpenVoteRequests openVotes() {
    return openVotes;
  }

  LeaderCommit leaderCommit() {
    return leaderCommit;
  }

  @Override
  public void closed(WireConnection connection) {
    watch.closedBy(connection.hello().from());
  }

  @Override
  public void received(WireConnection from, byte type, long callId, byte[] body) {
    try {
      requests.execute(
          DiskReport.isRequest(from.hello())
              ? () -> report(from, callId)
              : () -> serve(from, type, callId, body));
    } catch (RejectedExecutionException e) {
      from.closeAsBroken(
          requests.isShutdown()
              ? "this member is stopping"
              : "more than " + MAX_WAITING + " requests wait");
    }
  }

  /** An anonymous connection gets this answer to every request, and never reaches Ratis. */
  private void report(WireConnection from, long callId) {
    try {
      reply(from, WireMessage.DISK_REPORT_REPLY, callId, gate.report().encode());
    } catch (IOException | RuntimeException e) {
      failed(from, callId, e);
    }
  }

  private void serve(WireConnection from, byte type, long callId, byte[] body) {
    String refusal =
        type == WireMessage.JOIN ? "" : authenticator.refusal(from.hello(), from.certificate());
    if (!refusal.isEmpty()) {
      from.closeAsBroken(refusal);
      return;
    }
    try {
      switch (type) {
        case WireMessage.MEMBERS ->
            reply(from, WireMessage.MEMBERS_REPLY, callId, authenticator.knownMembers());
        case WireMessage.ADDRESS -> moved(from, body);
        case WireMessage.APPEND -> heartbeat(from, callId, body);
        case WireMessage.VOTE -> {
          var request = WireMessage.parse(RequestVoteRequestProto.parser(), body);
          if (checkFrom(from, request.getServerRequest()) && checkBelongs(from)) {
            reply(from, WireMessage.VOTE_REPLY, callId, vote(request));
          }
        }
        case WireMessage.START_ELECTION -> {
          var request = WireMessage.parse(StartLeaderElectionRequestProto.parser(), body);
          if (checkFrom(from, request.getServerRequest())) {
            gate.askedToLead();
            reply(
                from,
                WireMessage.START_ELECTION_REPLY,
                callId,
                server.startLeaderElection(request));
          }
        }
        case WireMessage.SNAPSHOT_NOTICE -> {
          var request = WireMessage.parse(InstallSnapshotRequestProto.parser(), body);
          if (!request.hasNotification()) {
            from.closeAsBroken("a snapshot, not the notice of one");
          } else if (checkFrom(from, request.getServerRequest())) {
            reply(
                from,
                WireMessage.SNAPSHOT_NOTICE_REPLY,
                callId,
                SnapshotNoticeGuard.receive(server, request));
          }
        }
        case WireMessage.JOIN -> {
          RaftPeerProto request = WireMessage.parse(RaftPeerProto.parser(), body);
          Member newcomer = Membership.member(ProtoUtils.toRaftPeer(request));
          PeerCertificate certificate = from.certificate();
          if (certificate != null && !certificate.identifies(newcomer.name(), newcomer.host())) {
            from.closeAsBroken("a newcomer with a certificate for another host");
          } else if (newcomer.name().equals(from.hello().from())) {
            String verdict = gate.judge(newcomer, FeatureFence.versionOf(request));
            JoinReply answer = new JoinReply(verdict, addresses.locate(gate.members()));
            reply(from, WireMessage.JOIN_REPLY, callId, answer.encode());
          } else {
            from.closeAsBroken("a newcomer with another name");
          }
        }
        default -> from.closeAsBroken("frame of type " + type + " on the control lane");
      }
    } catch (InvalidProtocolBufferException e) {
      from.closeAsBroken("no message: " + e.getMessage());
    } catch (IOException | RuntimeException e) {
      failed(from, callId, e);
    }
  }

  private void moved(WireConnection from, byte[] body) throws IOException {
    Member moved =
        Membership.member(ProtoUtils.toRaftPeer(WireMessage.parse(RaftPeerProto.parser(), body)));
    Member member = MemberGate.find(gate.members(), moved.name());
    if (!moved.name().equals(from.hello().from()) || moved.name().equals(from.hello().to())) {
      from.closeAsBroken("the address of another member");
    } else if (!moved.host().matches("\\p{Graph}{1,255}")
        || moved.port() < 1
        || moved.port() > 65_535) {
      from.closeAsBroken("an invalid address");
    } else if (member != null) {
      loop.execute(() -> addresses.announced(member, moved));
    }
  }

  private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    StorageGuard storage =
        CommittedEntryStateMachine.of(server, request.getServerRequest()).storage();
    storage.requireVote();
    DormantVoter.wake(server, request.getServerRequest());
    RaftServer.Division division =
        server.getDivision(
            RaftGroupId.valueOf(request.getServerRequest().getRaftGroupId().getId()));
    if (request.getPreVote() && !candidacy.admitsPreVote(division, request)) {
      throw new IOException("this member stands for election itself");
    }
    if (!request.getPreVote() && request.getCandidateTerm() > division.getInfo().getCurrentTerm()) {
      openVotes.abandon();
    }
    RequestVoteReplyProto reply = server.requestVote(request);
    storage.syncVote(request);
    return reply;
  }

  private void heartbeat(WireConnection from, long callId, byte[] body) throws IOException {
    AppendEntriesRequestProto request = WireMessage.parse(AppendEntriesRequestProto.parser(), body);
    if (request.getEntriesCount() != 0) {
      from.closeAsBroken("entries on the control lane");
      return;
    }
    if (!checkFrom(from, request.getServerRequest())) {
      return;
    }
    heartbeatNs = System.nanoTime();
    leaderCommit.report(
        request.getLeaderTerm(),
        LeaderCommit.reportedBy(request),
        CommittedEntryStateMachine.deliveredIndex(server.getDivision(AppendGuard.group(request))),
        heartbeatNs);
    server
        .appendEntriesAsync(AppendGuard.withProvenCommit(request))
        .whenComplete(
            (reply, failure) -> {
              if (failure == null) {
                silence.answered(reply);
                // A heartbeat announces the last commit before a pause of the writes.
                pace.expedite();
                reply(from, WireMessage.APPEND_REPLY, callId, reply);
              } else {
                failed(from, callId, failure);
              }
            });
  }

  private static boolean checkFrom(WireConnection from, RaftRpcRequestProto request) {
    boolean same = isFrom(from, request);
    if (!same) {
      from.closeAsBroken("a message in the name of somebody else");
    }
    return same;
  }

  /** A member that was replaced while it was connected learns of it when it connects again. */
  private boolean checkBelongs(WireConnection from) {
    String refusal = gate.refusal(from.hello());
    if (!refusal.isEmpty()) {
      from.closeAsBroken(refusal);
    }
    return refusal.isEmpty();
  }

  /** Whether a request comes from the member that its connection belongs to. */
  static boolean isFrom(WireConnection from, RaftRpcRequestProto request) {
    return request.getRequestorId().toString(StandardCharsets.UTF_8).equals(from.hello().from());
  }

  private void reply(WireConnection to, byte type, long callId, MessageLite reply) {
    loop.execute(
        () -> {
          to.send(type, callId, new WireMessage(reply));
          to.flush();
        });
  }

  private void failed(WireConnection to, long callId, Throwable failure) {
    Throwable root = rootOf(failure);
    LOG.debug("request of {} failed", to.hello().from(), root);
    loop.execute(
        () -> {
          to.sendFailure(callId, String.valueOf(root));
          to.flush();
        });
  }

  static Throwable rootOf(Throwable failure) {
    Throwable root = failure;
    while (root instanceof CompletionException && root.getCause() != null) {
      root = root.getCause();
    }
    return root;
  }

  /** Waits for the current request: Ratis does not, although it may store a term or membership. */
  @Override
  public void close() {
    requests.shutdown();
    Workers.awaitEnd(requests, "another member's request");
  }
}
