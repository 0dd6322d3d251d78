package io.engramdb.node.proxy;

import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.node.command.Routing.Policy;
import io.engramdb.node.net.Link;
import io.engramdb.node.net.SessionFactory;
import io.engramdb.node.security.AclCheck;
import io.engramdb.node.session.Connection;
import io.engramdb.node.session.RequestHandler;
import io.engramdb.node.shard.ShardScheduler;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Accepts the clients of the endpoint, and provides their routing table and their clock. */
public final class EndpointService implements SessionFactory {
  private static final long TICK_MS = 20;
  private static final long SWEEP_MS = 250;

  /** A longer gap between two ticks is a pause of this process, which must time nothing out. */
  private static final long MAX_TICK_MS = 100;

  /** Polling thousands of waiting clients must leave the thread to the I/O that they wait for. */
  private static final int POLL_PAUSE_FACTOR = 8;

  private static final long MAX_POLL_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(SWEEP_MS);

  private static final int SCRIPT_BYTES = 8 << 20;

  /** Client ids are unique in the cluster by chance, and fit a JavaScript number. */
  private static final long MIN_FIRST_ID = 1L << 48;

  private static final long MAX_FIRST_ID = 1L << 52;

  final Primaries primaries;
  final ScriptTexts scripts;
  final ScriptReach scriptReach;
  final EndpointMemory memory;
  final SpanSupport spans;
  final SharedLinks sharedLinks = new SharedLinks(this);

  final EndpointHost host;

  // For the metrics.
  long recoveredLinks;
  long abortedClients;
  long timedOutRequests;

  private final Set<EndpointClient> clients = new LinkedHashSet<>();
  private final Set<EndpointClient> retrying = new LinkedHashSet<>();
  private Routes routes = new Routes(List.of());
  private long nextId = new SecureRandom().nextLong(MIN_FIRST_ID, MAX_FIRST_ID);
  private long nowMs = 1;
  private long lastTickNanos;
  private long nextPollNanos;
  private long nextSweepMs;

  /**
   * Starts the endpoint of a node. Shard thread only.
   *
   * @param broadcast sends a peer message to all other data nodes
   * @param configuresAllShards whether a CONFIG SET must run on every primary
   * @param flags returns the current value of a boolean directive
   */
  public EndpointService(
      RelayHost host,
      Link.Dialer dialer,
      Consumer<byte[]> broadcast,
      Predicate<Args> configuresAllShards,
      boolean clusterMode,
      LongSupplier timeoutMs,
      Predicate<String> flags) {
    this(
        new NodeEndpointHost(
            host,
            dialer,
            broadcast,
            configuresAllShards,
            clusterMode,
            timeoutMs,
            flags,
            host.parts.shard().executor(),
            new AclCheck(host.parts.users())));
  }

  EndpointService(EndpointHost host) {
    this.host = host;
    spans = new SpanSupport(this);
    primaries = new Primaries(this::nowMs);
    MemoryBudget budget = host.budget();
    memory =
        new EndpointMemory(
            budget, host.sidecarMemory(), host.metrics(), this::nowMs, host::timeoutMs);
    scripts = new ScriptTexts(budget.queueLimitBytes(SCRIPT_BYTES));
    budget.track(Use.CLIENTS, scripts::heapBytes);
    scriptReach = new ScriptReach(this);
    lastTickNanos = scheduler().nanoTime();
    nextPollNanos = lastTickNanos;
    scheduler().schedule(this::tick, SWEEP_MS);
  }

  @Override
  public RequestHandler open(Connection connection, String address, String localAddress) {
    if (routes.all.isEmpty()) {
      refreshRoutes();
    }
    ClientState state = new ClientState(newClientId(), address, localAddress, 0);
    state.authenticated = host.isOpen();
    EndpointClient client = new EndpointClient(this, connection, state);
    clients.add(client);
    client.advanceSoon();
    return client;
  }

  long newClientId() {
    return nextId++;
  }

  @Override
  public boolean forwardsRequests() {
    return true;
  }

  @Override
  public int readShareBytes() {
    return memory.sidecar == null
        ? SessionFactory.super.readShareBytes()
        : memory.sidecar.readBytes(clients.size());
  }

  private void tick() {
    scheduler().schedule(this::tick, TICK_MS);
    long nanos = scheduler().nanoTime();
    nowMs += Math.min(TimeUnit.NANOSECONDS.toMillis(nanos - lastTickNanos), MAX_TICK_MS);
    lastTickNanos = nanos;
    boolean changed = refreshRoutes();
    if (changed || nanos - nextPollNanos >= 0) {
      pollClients(changed || nowMs >= nextSweepMs);
      long end = scheduler().nanoTime();
      nextPollNanos = end + Math.min(POLL_PAUSE_FACTOR * (end - nanos), MAX_POLL_PAUSE_NANOS);
    }
  }

  private void pollClients(boolean sweeps) {
    if (sweeps) {
      nextSweepMs = nowMs + SWEEP_MS;
      sharedLinks.tick();
    }
    List<EndpointClient> due = List.copyOf(sweeps ? clients : retrying);
    retrying.clear();
    due.forEach(EndpointClient::tick);
  }

  private boolean refreshRoutes() {
    List<Route> current = host.routes();
    if (current.equals(routes.all)) {
      return false;
    }
    routes = new Routes(current);
    primaries.update(routes);
    clients.forEach(EndpointClient::routesChanged);
    return true;
  }

  List<EndpointClient> clients() {
    return List.copyOf(clients);
  }

  void retrySoon(EndpointClient client) {
    retrying.add(client);
  }

  void remove(EndpointClient client) {
    clients.remove(client);
  }

  @Nullable CommandSpec resolve(Args args) {
    return host.resolve(args);
  }

  @Nullable ChunkPool chunksForNextWord(Args incomplete) {
    return host.chunksForNextWord(incomplete);
  }

  Policy policyOf(@Nullable CommandSpec spec, Args args) {
    Policy policy = Policies.of(spec, args);
    if (policy != Policy.CONFIGURE) {
      return policy;
    }
    return host.configuresAllShards(args) ? Policy.ALL_SHARDS : Policy.ANCHOR;
  }

  Routes routes() {
    return routes;
  }

  long nowMs() {
    return nowMs;
  }

  long timeoutMs() {
    return host.timeoutMs();
  }

  boolean clusterMode() {
    return host.clusterMode();
  }

  ShardScheduler scheduler() {
    return host.scheduler();
  }

  ReplyPages pages() {
    return host.pages();
  }
}
