package io.engramdb.txlog.ratis;

import io.engramdb.txlog.Invariant;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.wire.Hello;
import io.engramdb.txlog.wire.Lane;
import io.engramdb.txlog.wire.PeerCertificate;
import io.engramdb.txlog.wire.WireLink;
import io.engramdb.txlog.wire.WireListener;
import io.engramdb.txlog.wire.WireListener.Reader;
import io.engramdb.txlog.wire.WireLoop;
import io.engramdb.txlog.wire.WireTls;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.com.google.protobuf.StringValue;
import org.jspecify.annotations.Nullable;

/**
 * How Ratis' servers of a shard talk: our own frames over two connections per direction and pair,
 * on three threads per process whatever the number of members. Thread-safe.
 *
 * <p>The thread of appends takes the entries that others send, sends those of this leader and hears
 * what became of them. The thread of control sends and reads all that is small; what it reads for
 * Ratis is done by a third one, see {@link ControlInbox}. Ratis' locks may hold up any: a vote must
 * not wait behind an append, nor the other way round.
 */
final class MemberRpc implements RaftServerRpc {
  private final RpcType type;
  private final RaftServer server;
  private final MemberEndpoint endpoint;
  private final long requestTimeoutMs;
  private final WireLoop appends;
  private final WireLoop control;
  private final AppendInbox inbox;
  private final ControlInbox controlInbox;
  private final WireListener listener;
  private final SenderRound round;
  private final MessageLanes messages;
  private final MemberGate gate;
  private final MemberAuthenticator authenticator;
  private final MemberAddresses addresses;
  private final LastAppend lastAppend = new LastAppend();
  private final Candidacy candidacy;
  private final SilenceTimer silence;
  private final Map<RaftPeerId, PeerLinks> peers = new ConcurrentHashMap<>();
  private volatile Runnable membershipChanged = () -> {};
  private volatile @Nullable ApplyBacklog backlog;

  MemberRpc(
      RpcType type,
      RaftServer server,
      MemberEndpoint endpoint,
      AppendGuard guard,
      GuardedRpc.Messages unlogged,
      CommitWatch commits) {
    this.type = type;
    this.server = server;
    this.endpoint = endpoint;
    this.requestTimeoutMs =
        RaftServerConfigKeys.Rpc.requestTimeout(server.getProperties())
            .toLong(TimeUnit.MILLISECONDS);
    // Only the loop's own thread can encrypt, so borrowing it would gain nothing with TLS.
    this.appends = new WireLoop("log-appends-" + endpoint.self(), endpoint.tls() == null);
    this.control = new WireLoop("log-control-" + endpoint.self());
    this.round = new SenderRound(appends, control, commits);
    this.messages = unlogged.members();
    this.gate = new MemberGate(endpoint, server, messages);
    this.authenticator = new MemberAuthenticator(endpoint, control);
    this.addresses = new MemberAddresses(endpoint, control, this::route);
    ElectionTimes times = ElectionTimes.of(server.getProperties());
    this.candidacy =
        new Candidacy(control, appends, this::onRequestThread, times, this::askPreVote);
    this.silence = new SilenceTimer(control, times, candidacy);
    this.controlInbox =
        new ControlInbox(
            endpoint.self(),
            control,
            server,
            gate,
            authenticator,
            addresses,
            commits.pace(),
            candidacy,
            silence);
    this.inbox =
        new AppendInbox(
            appends,
            server,
            guard,
            commits.pace(),
            lastAppend,
            silence,
            () -> Objects.requireNonNull(backlog));
    this.listener =
        new WireListener(
            endpoint.tls(),
            this::refusal,
            Map.of(
                Lane.CONTROL,
                new Reader(control, controlInbox),
                Lane.APPENDS,
                new Reader(appends, inbox),
                Lane.MESSAGES,
                new Reader(messages.loop(), messages),
                Lane.CLUSTER,
                new Reader(unlogged.cluster().lanes().loop(), unlogged.cluster().lanes())));
  }

  private String refusal(Hello hello, @Nullable PeerCertificate certificate) {
    String refusal = gate.refusal(hello);
    // A newcomer needs the control lane to ask to join; ControlInbox checks each of its requests.
    boolean newcomer =
        hello.lane() == Lane.CONTROL && MemberGate.find(gate.members(), hello.from()) == null;
    return !refusal.isEmpty() || newcomer ? refusal : authenticator.refusal(hello, certificate);
  }

  void onRequestThread(Runnable task) {
    controlInbox.executeIfRoom(task);
  }

  LastAppend lastAppend() {
    return lastAppend;
  }

  /** From now on stands for election as soon as a leader has been silent for too long. */
  void watchLeaders(RaftServer.Division division) {
    silence.start(division);
  }

  /** Must be called before the start. */
  void backlog(ApplyBacklog applyBacklog) {
    backlog = applyBacklog;
  }

  LeaderCommit leaderCommit() {
    return controlInbox.leaderCommit();
  }

  MemberAuthenticator authenticator() {
    return authenticator;
  }

  @Nullable WireTls tls() {
    return endpoint.tls();
  }

  @Override
  public RpcType getRpcType() {
    return type;
  }

  @Override
  public void start() throws IOException {
    listener.open(endpoint.addresses(), endpoint.port());
    if (endpoint.tls() != null) {
      endpoint.tls().watch();
    }
  }

  void stopListening() {
    listener.close();
  }

  @Override
  public InetSocketAddress getInetSocketAddress() {
    return listener.address();
  }

  @Override
  public synchronized void addRaftPeers(Collection<RaftPeer> members) {
    for (RaftPeer member : members) {
      authenticator.add(Membership.member(member));
      if (!member.getId().toString().equals(endpoint.self())) {
        route(member.getId().toString(), addresses.of(Membership.member(member)));
      }
    }
    // Ratis calls this method for every membership that it adopts.
    membershipChanged.run();
  }

  /** From now on follows the membership on the control thread, and notifies the listener. */
  void watchMembership(RaftServer.Division division, Runnable listener) {
    RemovalProbe removal = new RemovalProbe(division, control, gate, addresses);
    Runnable follow =
        () -> {
          gate.retired().forEach(this::disconnect);
          removal.check(controlInbox::heartbeatNs);
          listener.run();
        };
    membershipChanged = () -> control.execute(follow);
    membershipChanged.run();
  }

  private synchronized void disconnect(String name) {
    messages.remove(name);
    PeerLinks links = peers.remove(RaftPeerId.valueOf(name));
    if (links != null) {
      appends.execute(links.appends()::close);
      control.execute(links.control()::close);
    }
  }

  /** Points all lanes to a member at an address, from their next connection attempt on. */
  private synchronized void route(String name, String address) {
    peers.computeIfAbsent(RaftPeerId.valueOf(name), _ -> newLinks(name, address)).address(address);
    messages.add(name, address, endpoint);
  }

  AppendInbox inbox() {
    return inbox;
  }

  SenderRound round() {
    return round;
  }

  MemberAddresses addresses() {
    return addresses;
  }

  AddressAnnouncer newAnnouncer() {
    return new AddressAnnouncer(endpoint, control, gate, addresses);
  }

  /** Who belongs to the log and who may speak to this member. */
  MemberGate gate() {
    return gate;
  }

  /** The thread of appends. */
  WireLoop appends() {
    return appends;
  }

  private PeerLinks links(RaftPeer peer) {
    return peers.computeIfAbsent(
        peer.getId(), id -> newLinks(id.toString(), addresses.of(Membership.member(peer))));
  }

  private PeerLinks newLinks(String name, String address) {
    PeerAsks asks = new PeerAsks(gate.watching(round));
    return new PeerLinks(
        new WireLink(appends, endpoint.hello(Lane.APPENDS, name), address, endpoint.tls(), round),
        new WireLink(control, endpoint.hello(Lane.CONTROL, name), address, endpoint.tls(), asks),
        asks);
  }

  /** For the factory of Ratis: who sends to one follower. */
  LogAppender newSender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
    return new FollowerSender(
        division, leader, follower, round, links(follower.getPeer()), requestTimeoutMs);
  }

  /** Bytes that wait to be sent to the member for which most wait; for display. */
  long waitingBytes() {
    long most = 0;
    for (PeerLinks links : peers.values()) {
      most = Math.max(most, links.appends().waitingBytes());
    }
    return most;
  }

  // ---- requests of Ratis to other members; they wait on the caller's thread

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    prepareToStand(request);
    if (candidacy.isForReplacedLeader(request)) {
      throw new IOException("the former leader is not asked");
    }
    try {
      return sendVoteRequest(request);
    } catch (IOException e) {
      if (!(e.getCause() instanceof ConnectException)) {
        throw e;
      }
      // An idle connection to a rebooted host fails at its first use. The request is idempotent,
      // and losing it would cost an election timeout.
      return sendVoteRequest(request);
    }
  }

  private void prepareToStand(RequestVoteRequestProto request) throws IOException {
    var bridge = CommittedEntryStateMachine.of(server, request.getServerRequest());
    if (bridge.mustTruncate()) {
      throw new IOException("who must truncate its log first does not stand");
    }
    bridge.storage().requireVote();
    bridge.storage().syncVote(request);
  }

  private CompletableFuture<RequestVoteReplyProto> askPreVote(RequestVoteRequestProto request) {
    try {
      prepareToStand(request);
      return sendVote(request).thenCompose(body -> parsed(RequestVoteReplyProto.parser(), body));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private RequestVoteReplyProto sendVoteRequest(RequestVoteRequestProto request)
      throws IOException {
    CompletableFuture<byte[]> answer = controlInbox.openVotes().track(sendVote(request));
    return WireMessage.parse(RequestVoteReplyProto.parser(), await(answer));
  }

  private CompletableFuture<byte[]> sendVote(RequestVoteRequestProto request) throws IOException {
    return send(request.getServerRequest(), WireMessage.VOTE, request, WireMessage.VOTE_REPLY);
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return ask(
        request.getServerRequest(),
        WireMessage.START_ELECTION,
        request,
        WireMessage.START_ELECTION_REPLY,
        StartLeaderElectionReplyProto.parser());
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
    throw new UnsupportedOperationException("appends go through FollowerSender");
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
    throw new UnsupportedOperationException("snapshots are told of by FollowerSender");
  }

  @Override
  public void handleException(RaftPeerId member, Exception e, boolean reconnect) {
    // Links look after themselves.
  }

  /**
   * Tells another member that this one wants to join.
   *
   * @return fails if there comes no answer
   */
  CompletableFuture<JoinReply> askToJoin(Member other, Member self) {
    PeerLinks links = links(Membership.peer(other));
    PeerAsks.Ask ask =
        new PeerAsks.Ask(
            WireMessage.JOIN,
            new WireMessage(gate.fence().withVersion(Membership.peer(self).getRaftPeerProto())),
            WireMessage.JOIN_REPLY);
    control.execute(() -> links.asks().put(links.control(), ask));
    return ask.answer()
        .thenCompose(body -> parsed(StringValue.parser(), body))
        .thenApply(JoinReply::decode);
  }

  private <T> T ask(
      RaftRpcRequestProto header, byte type, MessageLite request, byte replyType, Parser<T> parser)
      throws IOException {
    return WireMessage.parse(parser, await(send(header, type, request, replyType)));
  }

  private CompletableFuture<byte[]> send(
      RaftRpcRequestProto header, byte type, MessageLite request, byte replyType)
      throws IOException {
    PeerLinks links = peers.get(RaftPeerId.valueOf(header.getReplyId()));
    if (links == null) {
      throw new IOException("no address of " + header.getReplyId().toStringUtf8());
    }
    PeerAsks.Ask ask = new PeerAsks.Ask(type, new WireMessage(request), replyType);
    control.execute(() -> links.asks().put(links.control(), ask));
    return ask.answer();
  }

  private byte[] await(CompletableFuture<byte[]> answer) throws IOException {
    Invariant.check(!control.isInside() && !appends.isInside(), "a loop would wait for itself");
    try {
      return answer.get(requestTimeoutMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause().getMessage(), e.getCause());
    } catch (TimeoutException e) {
      answer.cancel(false);
      throw new IOException("no answer within " + requestTimeoutMs + " ms", e);
    } catch (InterruptedException e) {
      answer.cancel(false);
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while a member was asked");
    }
  }

  /**
   * Sends an append to this very member, as another one would.
   *
   * @return the reply; fails if there comes none
   */
  CompletableFuture<AppendEntriesReplyProto> appendToSelf(AppendEntriesRequestProto request) {
    InetSocketAddress bound = listener.address();
    String host =
        bound.getAddress().isAnyLocalAddress()
            ? InetAddress.getLoopbackAddress().getHostAddress()
            : bound.getAddress().getHostAddress();
    PeerAsks asks = new PeerAsks(WireLink.Watcher.NOBODY);
    WireLink link =
        new WireLink(
            appends,
            endpoint.hello(Lane.APPENDS, endpoint.self()),
            host + ":" + bound.getPort(),
            endpoint.tls(),
            asks);
    link.certificateName(endpoint.host());
    link.waitLongest();
    link.quiet();
    PeerAsks.Ask ask =
        new PeerAsks.Ask(WireMessage.APPEND, new WireMessage(request), WireMessage.APPEND_REPLY);
    appends.execute(() -> asks.put(link, ask));
    return ask.answer()
        .whenComplete((reply, failure) -> appends.execute(link::close))
        .thenCompose(body -> parsed(AppendEntriesReplyProto.parser(), body));
  }

  private static <T> CompletableFuture<T> parsed(Parser<T> parser, byte[] body) {
    try {
      return CompletableFuture.completedFuture(WireMessage.parse(parser, body));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void close() {
    listener.close();
    if (endpoint.tls() != null) {
      endpoint.tls().close();
    }
    appends.execute(() -> peers.values().forEach(links -> links.appends().close()));
    control.execute(() -> peers.values().forEach(links -> links.control().close()));
    controlInbox.close();
    appends.close();
    control.close();
  }
}
