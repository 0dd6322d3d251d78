package io.engramdb.txlog.ratis;

import io.engramdb.txlog.Invariant;
import io.engramdb.txlog.api.ClusterMessages;
import io.engramdb.txlog.api.FlushListener;
import io.engramdb.txlog.api.LogListener;
import io.engramdb.txlog.api.LogMembership;
import io.engramdb.txlog.api.LogPosition;
import io.engramdb.txlog.api.LogStatus;
import io.engramdb.txlog.api.Member;
import io.engramdb.txlog.api.MemberMessages;
import io.engramdb.txlog.api.MemberRefusedException;
import io.engramdb.txlog.api.ProposeResult;
import io.engramdb.txlog.api.RecordKind;
import io.engramdb.txlog.api.TxLog;
import io.engramdb.txlog.api.TxLogConfig;
import io.engramdb.txlog.patch.DeliveryPace;
import io.engramdb.txlog.patch.RatisVersion;
import io.engramdb.txlog.patch.SpeedPatches;
import io.engramdb.txlog.wire.Lane;
import io.engramdb.txlog.wire.WireTls;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member's log on Apache Ratis: the translation between the contract and a Ratis server with
 * one group, and nothing else.
 *
 * <p>Threads: {@link #propose} belongs to the shard's thread. {@link #status}, {@link #replay},
 * {@link #purge}, {@link #transferLeadership} and {@link #changeMembers} may come from any other;
 * {@link #start} and {@link #close} once each. Callbacks come through the {@link NoticeLane}.
 */
public final class RatisTxLog implements TxLog {
  private static final Logger LOG = LoggerFactory.getLogger(RatisTxLog.class);

  /** The lag that {@link #isCurrent} accepts beyond one election timeout. */
  private static final long MAX_LAG_MS = 2000;

  private volatile TxLogConfig config;
  private final FlushListener flushListener;
  private final AppendGuard appendGuard = new AppendGuard();
  private final EpochGuard epochGuard = new EpochGuard();
  private final FeatureFence fence = new FeatureFence();
  private final DeliveryPace pace = new DeliveryPace();
  private final Consumer<RaftProperties> overrides;
  private final MessageLanes messages;
  private final ClusterLane cluster;
  private final MembershipChanges changes;
  private volatile @Nullable Running running;
  private volatile long resignedTerm = -1;

  /** Answers what the term is; unlike {@code running} it stays, for callbacks during the end. */
  private volatile RaftServer.@Nullable Division termSource;

  /** Before this Ratis has no log to be asked about, while the shard's thread asks already. */
  private volatile boolean serverStarted;

  /** Of a member that joins, until it has. */
  private @Nullable Admission admission;

  private @Nullable EarlyInspection early;
  private boolean used;
  private boolean closed;

  /** Everything that exists only while the member runs. */
  private record Running(
      MemberDirectory directory,
      NoticeLane lane,
      CommittedEntryStateMachine bridge,
      RaftServer server,
      RaftServer.Division division,
      DirectSubmission submission,
      Membership membership,
      MemberGate gate,
      MemberAddresses addresses,
      LastAppend lastAppend,
      LogDisk disk) {}

  /** A member that is not started yet; nothing is touched. */
  public RatisTxLog(TxLogConfig config) {
    this(config, FlushListener.NONE);
  }

  /** The same, with somebody who hears of each flush of its log. */
  public RatisTxLog(TxLogConfig config, FlushListener flushListener) {
    this(config, flushListener, properties -> {});
  }

  /** For tests that need Ratis to behave otherwise. */
  RatisTxLog(TxLogConfig config, FlushListener flushListener, Consumer<RaftProperties> overrides) {
    this.config = config;
    this.flushListener = flushListener;
    this.overrides = overrides;
    this.messages = new MessageLanes(Lane.MESSAGES, "log-messages-" + config.self());
    this.cluster = new ClusterLane(config.self());
    this.changes = new MembershipChanges(this, config);
  }

  @Override
  public synchronized void expectStart(LogPosition snapshot) {
    discardEarlyInspection();
    if (!used
        && !closed
        && !config.create()
        && config.selfMember().role() != Member.Role.LOG_VOTER) {
      early = new EarlyInspection(config.withSnapshot(snapshot));
    }
  }

  private void discardEarlyInspection() {
    if (early != null) {
      early.discard();
      early = null;
    }
  }

  @Override
  public synchronized void start(LogListener listener, LogPosition snapshot) throws IOException {
    config = config.withSnapshot(snapshot);
    start(listener);
  }

  @Override
  public synchronized void start(LogListener listener) throws IOException {
    Invariant.check(!used, "log of %s was started before", config.self());
    used = true;
    RatisVersion.check();
    EarlyInspection.Result inspected = early == null ? null : early.take(config.snapshot());
    early = null;
    MemberDirectory directory =
        inspected == null ? MemberDirectory.open(config) : inspected.directory();
    boolean started = false;
    try {
      fence.open(directory.root(), config.selfMember());
      running = start(directory, listener, inspected == null ? null : inspected.recovery());
      GuardProbe.run(server(), appendGuard);
      join(directory, listener);
      if (!config.create()) {
        MemberRpc rpc = (MemberRpc) server().getServerRpc();
        rpc.newAnnouncer().startIfMoved(config.selfMember(), directory.movedFile());
      }
      started = true;
    } finally {
      if (!started) {
        close();
        directory.close();
      }
    }
  }

  /** Whoever is not among the members asks to be, or has to end. */
  private void join(MemberDirectory directory, LogListener listener) throws IOException {
    MemberRpc rpc = (MemberRpc) server().getServerRpc();
    String refusal = rpc.gate().ownRefusal();
    if (!refusal.isEmpty()) {
      throw new MemberRefusedException(refusal);
    }
    if (directory.joined()) {
      admission =
          new Admission(config, directory.letInFile(), rpc, refused -> end(listener, refused));
      admission.begin(new ElectionPause(division()));
    }
  }

  private void end(LogListener listener, IOException refused) {
    Running now = running;
    if (now != null) {
      now.lane.hand(() -> listener.onLogFailed(refused));
    }
  }

  private Running start(
      MemberDirectory directory, LogListener listener, @Nullable LogRecovery inspected)
      throws IOException {
    LogPosition floor = floor(directory);
    LogPosition begin = config.snapshot().index() >= floor.index() ? config.snapshot() : floor;
    LogRecovery recovery = inspected != null ? inspected : new LogRecovery(directory, begin);
    recovery.prepare(config);
    StorageGuard storage = new StorageGuard(directory, recovery, failure -> end(listener, failure));
    try {
      return start(directory, listener, storage, floor, begin);
    } catch (IOException | RuntimeException e) {
      storage.close();
      throw e;
    }
  }

  private Running start(
      MemberDirectory directory,
      LogListener listener,
      StorageGuard storage,
      LogPosition floor,
      LogPosition begin)
      throws IOException {
    NoticeLane lane = new NoticeLane(config.self(), failure -> listenerFailed(listener, failure));
    CommitWatch commits = new CommitWatch(listener, pace);
    LeadershipTracker leadership = new LeadershipTracker(lane, listener, commits);
    CommittedEntryStateMachine bridge =
        config.selfMember().role() == Member.Role.LOG_VOTER
            ? new LogOnlyStateMachine(listener, lane, epochGuard, leadership, this::term, begin)
            : new CommittedEntryStateMachine(
                listener, lane, epochGuard, leadership, this::term, begin);
    bridge.storage(storage);
    SpeedPatches patches = new SpeedPatches();
    ProposalPoll poll = new ProposalPoll();
    Runnable afterWrite =
        () -> {
          storage.written();
          commits.look();
          patches.afterWrite();
          poll.afterWrite(Objects.requireNonNull(termSource).getRaftLog().getFlushIndex());
        };
    RaftServer server = build(directory, bridge, commits, afterWrite);
    RaftServer.Division division;
    try {
      division = server.getDivision(group());
    } catch (IOException | RuntimeException e) {
      server.close();
      lane.shutDown();
      throw e;
    }
    MemberRpc rpc = (MemberRpc) server.getServerRpc();
    patches.beforeStart(division, rpc.inbox()::finish);
    rpc.backlog(new ApplyBacklog(division, listener));
    bridge.deferWhenBusy(
        division, directory.segments(), directory.segments().toFile()::getUsableSpace);
    config.members().forEach(rpc.authenticator()::add);
    MemberGate gate = rpc.gate();
    gate.fence(fence);
    gate.onReplaced(why -> end(listener, new MemberRefusedException(why)));
    bridge.departure(gate::departure);
    Running all =
        new Running(
            directory,
            lane,
            bridge,
            server,
            division,
            new DirectSubmission(division, poll, rpc.round()),
            new Membership(server, division, commits),
            gate,
            rpc.addresses(),
            rpc.lastAppend(),
            new LogDisk(directory, division, bridge, floor));
    termSource = division;
    commits.begin(division);
    storage.begin(division);
    running = all;
    server.start();
    patches.afterStart(division, pace);
    bridge.logOpened(division.getRaftLog());
    serverStarted = true;
    rpc.watchMembership(division, changes::changed);
    rpc.watchLeaders(division);
    return all;
  }

  /**
   * A member without data has its position nowhere but here, so it must be on disk before the log
   * is made to fit it; others have it in their snapshot.
   */
  private LogPosition floor(MemberDirectory directory) throws IOException {
    boolean kept = config.selfMember().role() != Member.Role.LOG_VOTER;
    if (kept || config.snapshot().index() <= directory.floor().index()) {
      return directory.floor();
    }
    FloorFile.write(directory.floorFile(), config.snapshot());
    return config.snapshot();
  }

  private long term() {
    RaftServer.Division division = termSource;
    Invariant.check(division != null, "callback of %s before its start", config.self());
    return division.getInfo().getCurrentTerm();
  }

  private void listenerFailed(LogListener listener, Throwable failure) {
    LOG.error("{}: the listener failed, the log can't go on", config.self(), failure);
    listener.onLogFailed(failure);
  }

  private RaftGroupId group() {
    return RaftGroupId.valueOf(config.shardId());
  }

  private RaftGroupMemberId memberId() {
    return RaftGroupMemberId.valueOf(RaftPeerId.valueOf(config.self()), group());
  }

  private CompletableFuture<Void> closedFuture() {
    return CompletableFuture.failedFuture(
        new IOException("log of " + config.self() + " is closed"));
  }

  private RaftServer build(
      MemberDirectory directory,
      CommittedEntryStateMachine bridge,
      CommitWatch commits,
      Runnable afterWrite)
      throws IOException {
    RaftProperties properties = RatisOptions.of(config, directory.storage(), directory.removed());
    overrides.accept(properties);
    LogMetrics.listen(memberId(), flushListener, afterWrite, bridge.storage()::syncDirectory);
    Parameters parameters = new Parameters();
    MemberEndpoint endpoint =
        MemberEndpoint.of(config, !directory.joined() || Admission.isLetIn(directory.letInFile()));
    for (Member member : config.members()) {
      if (!member.name().equals(config.self())) {
        messages.add(member.name(), member.host() + ":" + member.port(), endpoint);
      }
    }
    cluster.open(endpoint);
    GuardedRpc.install(
        parameters, endpoint, appendGuard, new GuardedRpc.Messages(messages, cluster), commits);
    RaftGroup group =
        RaftGroup.valueOf(
            group(),
            FallbackMembership.of(bridge.storage().storedMembership(), config, directory.joined()));
    return RaftServer.newBuilder()
        .setServerId(RaftPeerId.valueOf(config.self()))
        .setGroup(group)
        .setProperties(properties)
        .setParameters(parameters)
        .setStateMachine(bridge)
        // The directory was formatted by us; never by Ratis, which would do so to a lost disk too.
        .setOption(StartupOption.RECOVER)
        .build();
  }

  @Override
  public ProposeResult propose(
      long epoch,
      long sequence,
      RecordKind kind,
      byte[] payload,
      int offset,
      int length,
      PositionHolder position) {
    Invariant.check(length >= 0 && length <= MAX_RECORD_BYTES, "record of %d bytes", length);
    if (epoch == resignedTerm) {
      return ProposeResult.NOT_LEADER;
    }
    if (kind == RecordKind.DATA || kind == RecordKind.LEASE_RENEWAL) {
      pace.appended(length);
    } else {
      // The shard settles these only in order, and all later records wait for them.
      pace.suspend();
    }
    Running now = running;
    if (now == null) {
      return ProposeResult.UNAVAILABLE;
    }
    now.lastAppend.mark();
    return now.submission.propose(epoch, sequence, kind, payload, offset, length, position);
  }

  @Override
  public long nanosSinceLastAppend() {
    Running now = running;
    if (now == null) {
      return 0;
    }
    long nowNanos = System.nanoTime();
    return Math.max(0, nowNanos - now.lastAppend.nanos());
  }

  @Override
  public void allowSlowDelivery(boolean allowed) {
    pace.allowSlow(allowed);
  }

  @Override
  public void expediteDelivery() {
    pace.expedite();
  }

  @Override
  public LogStatus status() {
    Running now = running;
    return now == null || !serverStarted
        ? new LogStatus(0, null, false, 0, -1, -1, -1, 0, List.of())
        : DivisionStatus.of(now.division, now.membership, now.disk);
  }

  @Override
  public long leaderCommitIndex() {
    Running now = running;
    return now == null || !serverStarted ? -1 : leaderCommit(now).index(term());
  }

  /**
   * Whether this member leads, or has delivered all that the leader had committed a moment ago. It
   * is false for a member that is cut off or catching up. For health checks, never as a proof.
   */
  public boolean isCurrent() {
    Running now = running;
    if (now == null || !serverStarted) {
      return false;
    }
    long delivered = CommittedEntryStateMachine.deliveredIndex(now.division);
    return now.division.getInfo().isLeader()
        || leaderCommit(now).lagMs(delivered, System.nanoTime())
            <= MAX_LAG_MS + config.electionTimeoutMaxMs();
  }

  private static LeaderCommit leaderCommit(Running member) {
    return ((MemberRpc) member.server.getServerRpc()).leaderCommit();
  }

  @Override
  public CompletableFuture<Void> transferLeadership(@Nullable String target, long timeoutMs) {
    pace.suspend();
    Running now = running;
    return now == null ? closedFuture() : now.membership.transfer(target, timeoutMs);
  }

  /**
   * Gives up a term without the cooperation of the proposing thread. Further proposals of the term
   * are refused, because none may run during a transfer. Steps down if the transfer fails.
   */
  public CompletableFuture<Void> resign(long term, @Nullable String successor, long timeoutMs) {
    resignedTerm = term;
    return transferLeadership(successor, timeoutMs)
        .exceptionallyComposeAsync(_ -> transferLeadership(null, timeoutMs));
  }

  @Override
  public CompletableFuture<Void> changeMembers(List<Member> members) {
    Running now = running;
    return now == null ? closedFuture() : now.membership.change(members);
  }

  /**
   * Who belongs to the log by its newest membership, this member included, at their current
   * addresses; the same list as long as that does not change. Empty while the log is closed.
   */
  public List<Member> members() {
    Running now = running;
    return now == null || !serverStarted ? List.of() : now.addresses.locate(now.gate.members());
  }

  /** Those that ask to join, as far as this member has heard of them. */
  public List<Member> newcomers() {
    Running now = running;
    return now == null || !serverStarted ? List.of() : now.gate.newcomers();
  }

  /** Adds, removes and replaces members. Listeners may be registered before the start. */
  public LogMembership membership() {
    return changes;
  }

  /** The members at the addresses that the log has stored. */
  List<Member> storedMembers() {
    Running now = running;
    return now == null ? List.of() : now.gate.members();
  }

  List<String> retired() {
    Running now = running;
    return now == null || !serverStarted ? List.of() : now.gate.retired();
  }

  boolean isMembershipSettled() {
    Running now = running;
    return now != null && now.membership.isSettled();
  }

  @Override
  public void replay(long firstIndex, long lastIndex, ReplayConsumer consumer) throws IOException {
    Running now = running;
    if (now == null) {
      throw new IOException("log of " + config.self() + " is closed");
    }
    // A reader that follows the log waits for the next delivery.
    pace.suspend();
    now.disk.replay(firstIndex, lastIndex, consumer);
  }

  @Override
  public void purge(long lastIndex) {
    Running now = running;
    if (now != null) {
      now.disk.purge(lastIndex);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    discardEarlyInspection();
    fence.close();
    Running now = running;
    if (now == null) {
      return;
    }
    running = null;
    pace.allowSlow(false);
    if (admission != null) {
      admission.close();
    }
    LogMetrics.forget(memberId());
    now.bridge.closing();
    now.lane.close();
    now.bridge.closeDeferred();
    try {
      now.server.close();
    } catch (IOException e) {
      LOG.warn("{}: closing the server", config.self(), e);
    }
    now.disk.close();
    messages.close();
    cluster.close();
    now.lane.shutDown();
    try (MemberDirectory _ = now.directory) {
      now.bridge.storage().close();
    } catch (IOException e) {
      LOG.warn("{}: closing the directory", config.self(), e);
    }
  }

  /** Closes the log port, but not its connections. For a shard that need not survive a fault. */
  public void stopListening() {
    ((MemberRpc) server().getServerRpc()).stopListening();
  }

  /** Declares the newest feature version whose records the owner can replay. Before the start. */
  public void supportFeatureVersion(int version) {
    fence.support(version);
  }

  /**
   * Refuses builds that do not support this feature version from now on: on this directory, and as
   * new members. Log voters are exempt. Before the start, it takes effect with the start.
   */
  public void requireFeatureVersion(int version) throws IOException {
    fence.require(version);
  }

  /** Messages to and from the other members; they are part of no log. */
  public MemberMessages messages() {
    return messages;
  }

  /** Messages to and from members of the cluster's other shards. */
  public ClusterMessages cluster() {
    return cluster;
  }

  /** Whether this member found its log damaged and does not vote until it has recovered. */
  public boolean isRecovering() {
    Running now = running;
    return now != null && now.bridge.storage().isRecovering();
  }

  /**
   * Applies TLS settings to new connections; if they do not work, throws and keeps the old ones.
   */
  public void configureTls(TxLogConfig.Tls settings) throws IOException {
    WireTls tls = tls();
    if (tls != null) {
      tls.configure(settings);
    } else if (!settings.equals(config.tls())) {
      throw new IOException("the log has not started yet");
    }
  }

  /** When the certificate in use on the log port expires; null without TLS. */
  public @Nullable Instant certificateExpiry() {
    WireTls tls = tls();
    return tls == null ? null : tls.expiry();
  }

  private @Nullable WireTls tls() {
    Running now = running;
    return now == null ? null : ((MemberRpc) now.server.getServerRpc()).tls();
  }

  /** Appends that the guard refused to acknowledge; for display. */
  public long refusedAppendCount() {
    return appendGuard.refusedCount();
  }

  CommittedEntryStateMachine bridge() {
    Running now = running;
    Invariant.check(now != null, "log of %s is closed", config.self());
    return now.bridge;
  }

  DeliveryPace pace() {
    return pace;
  }

  AppendGuard appendGuard() {
    return appendGuard;
  }

  RaftServer server() {
    Running now = running;
    Invariant.check(now != null, "log of %s is closed", config.self());
    return now.server;
  }

  RaftServer.Division division() {
    Running now = running;
    Invariant.check(now != null, "log of %s is closed", config.self());
    return now.division;
  }
}
