package io.engramdb.node.session;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientDirectory;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ConnectedClient;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.node.metrics.MetricSource;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.node.shard.ShardState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The sessions of one shard, and what is done to several of them. Shard thread only. */
public final class SessionRegistry implements ClientDirectory {

  private static final long LOGIN_CHECK_MS = 1000;

  final AsyncMetrics asyncMetrics;

  private final Shard shard;
  private final ShardScheduler scheduler;
  private final ReplyWriters writers;
  private final ReplyWriters busyWriters;
  private final Consumer<ClientState> greeting;
  private final TreeMap<Long, Session> byId = new TreeMap<>();
  private final OutputLimits limits;
  private final ClientMemory memory;
  private final ReplyPages pages;
  private Consumer<ConnectedClient> farewell = client -> {};
  private @Nullable ReplicaReads replicaReads;
  private SentinelClients sentinelClients;
  private Map<CommandSpec, CommandSpec> sentinelCommands = Map.of();
  private long nextLoginCheckMs;
  private Relay.Handshake handshake = (_, _, _) -> false;
  private RequestHold primaryHold = (_, _, _) -> false;
  private LoginHold loginHold = (_, _, _, _) -> false;
  private long nextId = 1;
  private long acceptedCount;
  private final ClientPause generalPause = new ClientPause();
  private final ClientPause applicationPause = new ClientPause();
  private boolean anyPause;

  /**
   * @param greeting prepares the state of a new client: user, rights
   */
  public SessionRegistry(
      Shard shard, ShardScheduler scheduler, ReplyWriters writers, Consumer<ClientState> greeting) {
    this.shard = shard;
    this.scheduler = scheduler;
    this.writers = writers;
    this.busyWriters = writers.another();
    this.greeting = greeting;
    limits = new OutputLimits(shard.metrics());
    memory = new ClientMemory(byId.values(), shard.metrics(), shard.memory().budget());
    asyncMetrics = new AsyncMetrics(byId.values(), shard.lossWindow());
    pages = new ReplyPages(shard.memory());
    sentinelClients = new SentinelClients(shard, () -> false);
    shard.time().onJump(this::shiftTimes);
  }

  private void shiftTimes(long deltaMs) {
    nextLoginCheckMs = 0;
    byId.values().forEach(session -> session.state().shiftTimes(deltaMs));
  }

  /** A client has connected. */
  public Session open(Connection connection, String address, String localAddress) {
    return open(connection, nextId++, address, localAddress);
  }

  /** Opens a session with the id that an endpoint has given its client. */
  public Session open(Connection connection, long id, String address, String localAddress) {
    shard.beginTurn();
    ClientState state = new ClientState(id, address, localAddress, shard.nowMs());
    greeting.accept(state);
    Session session = new Session(shard, connection, writers, this, state);
    byId.put(state.id, session);
    shard.join(session);
    acceptedCount++;
    return session;
  }

  /** Who hears of each connection that ends; set once, before the first one. */
  public void onEnd(Consumer<ConnectedClient> newFarewell) {
    farewell = newFarewell;
  }

  /** For answers in the middle of somebody's script, which is in the middle of its reply. */
  ReplyWriters busyWriters() {
    return busyWriters;
  }

  /** Enables linearizable replica reads; call before the first client connects. */
  public void serveReplicaReads(ReplicaReads reads) {
    replicaReads = reads;
  }

  @Nullable ReadGate newReadGate(Connection connection, Runnable resume) {
    return replicaReads == null ? null : new ReadGate(replicaReads, connection, resume);
  }

  /** Sets what each command means on the {@code sentinel-port}; the others are unknown there. */
  public void serveSentinelPort(Map<CommandSpec, CommandSpec> commands) {
    sentinelCommands = commands;
  }

  /** Sets whether a Sentinel port directs clients to the client port. */
  public void expectSentinelClients(BooleanSupplier expected) {
    sentinelClients = new SentinelClients(shard, expected);
  }

  SentinelClients sentinelClients() {
    return sentinelClients;
  }

  @Nullable CommandSpec commandFor(ClientState client, @Nullable CommandSpec spec) {
    return client.onSentinelPort && spec != null ? sentinelCommands.get(spec) : spec;
  }

  /** Accepts connections from endpoints; call before the first client connects. */
  public void onHandshake(Relay.Handshake newHandshake) {
    handshake = newHandshake;
  }

  /** Sets which requests wait for a new primary; call before the first client connects. */
  public void awaitPrimaryBy(RequestHold wait) {
    primaryHold = wait;
  }

  boolean awaitsPrimary(@Nullable CommandSpec spec, Args args, ClientState client) {
    return shard.state() != ShardState.LEADING
        && spec != null
        && primaryHold.holds(spec, args, client);
  }

  /** Sets which logins wait for a verification; call before the first client connects. */
  public void holdLoginsBy(LoginHold hold) {
    loginHold = hold;
  }

  LoginHold loginHold() {
    return loginHold;
  }

  Relay.Handshake handshake() {
    return handshake;
  }

  public MetricSource asyncMetrics() {
    return asyncMetrics;
  }

  public ReplyPages pages() {
    return pages;
  }

  MemoryWait newMemoryWait(Session session) {
    return new MemoryWait(shard.memory().budget(), scheduler, session::resume);
  }

  Consumer<ConnectedClient> farewell() {
    return farewell;
  }

  /** How much may wait for one client. */
  public OutputLimits limits() {
    return limits;
  }

  /** How much all clients together may take. */
  public ClientMemory memory() {
    return memory;
  }

  /** Closes who has been above its soft limit for too long; to be called now and then. */
  public void closeOverdue() {
    if (limits.anyOverSoftLimit()) {
      shard.beginTurn();
      for (Session session : List.copyOf(byId.values())) {
        session.checkOutput(session.outputBytes());
      }
    }
  }

  /** Closes connections whose token login has expired. Call periodically. */
  public void closeExpiredLogins() {
    long nowMs = shard.nowMs();
    if (nowMs >= nextLoginCheckMs) {
      nextLoginCheckMs = nowMs + LOGIN_CHECK_MS;
      kill(client -> client.state().loginExpiresMs <= nowMs);
    }
  }

  void remove(Session session) {
    byId.remove(session.state().id);
    shard.endExpiryHold(session.state());
    memory.count(session);
    limits.gone(session);
  }

  /** Connections now. */
  public int count() {
    return byId.size();
  }

  /** Connections whose replies wait for the log. */
  public int parkedCount() {
    int count = 0;
    for (Session session : byId.values()) {
      count += session.isParked() ? 1 : 0;
    }
    return count;
  }

  /** Connections since the start. */
  public long acceptedCount() {
    return acceptedCount;
  }

  // --- CLIENT

  @Override
  public List<ConnectedClient> clients() {
    List<ConnectedClient> clients = new ArrayList<>(byId.size());
    for (Session session : byId.values()) {
      if (!session.hasEnded()) {
        clients.add(session);
      }
    }
    return clients;
  }

  @Override
  public @Nullable ConnectedClient find(long id) {
    return byId.get(id);
  }

  @Override
  public int kill(Predicate<ConnectedClient> filter) {
    int killed = 0;
    for (Session session : List.copyOf(byId.values())) {
      if (filter.test(session)) {
        session.kill();
        killed++;
      }
    }
    return killed;
  }

  @Override
  public boolean unblock(ConnectedClient client, boolean withError) {
    Session session = byId.get(client.state().id);
    if (session == null || !session.blocked()) {
      return false;
    }
    // Later, because whoever asks is in the middle of its own reply. It comes before anything that
    // the unblocked client sends next.
    scheduler.execute(() -> endWait(session, withError));
    return true;
  }

  private void endWait(Session session, boolean withError) {
    if (withError) {
      shard.blocked().cancel(session, CommandError.UNBLOCKED_BY_CLIENT);
      shard.deferrals().forgetAndCancel(session, CommandError.UNBLOCKED_BY_CLIENT);
    } else {
      shard.blocked().expire(session);
      shard.deferrals().expire(session);
    }
  }

  @Override
  public void pause(long untilMs, boolean writesOnly, ClientState caller) {
    ClientPause pause = caller.isRestricted() ? applicationPause : generalPause;
    pause.extend(shard.time().toSteadyMs(untilMs), writesOnly, shard.time().steadyMs());
    pausesChanged();
    // Backups and cut-overs take the reply to mean that every acknowledged write is in the log.
    Session pausing = byId.get(caller.id);
    if (pausing != null) {
      pausing.includeEarlyRepliesOfOthers();
    }
    scheduler.schedule(() -> resumeAfter(pause), Math.max(1, untilMs - shard.nowMs()));
  }

  @Override
  public void unpause(ClientState caller) {
    // The manager pauses writes for a final snapshot.
    if (!caller.isRestricted()) {
      generalPause.end();
    }
    applicationPause.end();
    pausesChanged();
    scheduler.execute(shard::resumeStalled);
  }

  private void resumeAfter(ClientPause pause) {
    shard.beginTurn();
    if (pause.lasts(shard.time().steadyMs())) {
      scheduler.schedule(() -> resumeAfter(pause), pause.untilMs() - shard.time().steadyMs());
    } else {
      pause.end();
      pausesChanged();
      shard.resumeStalled();
    }
  }

  private void pausesChanged() {
    anyPause = generalPause.untilMs() != 0 || applicationPause.untilMs() != 0;
    shard.limits().dataStill = anyPause;
    shard.limits().slotImportsPaused = generalPause.untilMs() != 0;
  }

  /** Whether CLIENT PAUSE holds this request back. CLIENT UNPAUSE and replicas are exempt. */
  boolean isPaused(@Nullable CommandSpec spec, Args args, ClientState client) {
    if (!anyPause || spec == null) {
      return false;
    }
    if (spec.has(CommandFlag.WHILE_PAUSED) || client.isReplica() || client.onSentinelPort) {
      return false;
    }
    if (!spec.acceptsWords(args.count())) {
      // It is told at once that it is wrong.
      return false;
    }
    // The manager is not recognized before its login has run.
    return generalPause.holds(spec, args, client, shard.time().steadyMs())
        || (applicationPause.holds(spec, args, client, shard.time().steadyMs())
            && !spec.has(CommandFlag.NO_AUTH)
            && !client.isProtected());
  }
}
