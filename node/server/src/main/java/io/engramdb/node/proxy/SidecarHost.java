package io.engramdb.node.proxy;

import static java.util.Objects.requireNonNull;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.Endpoint;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ReplyPages;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.metrics.SidecarStatus;
import io.engramdb.node.net.ConnectionLimits;
import io.engramdb.node.net.Link;
import io.engramdb.node.net.RespServer;
import io.engramdb.node.net.SessionFactory;
import io.engramdb.node.resp.RespLimits;
import io.engramdb.node.security.AllowList;
import io.engramdb.node.session.Connection;
import io.engramdb.node.shard.ShardScheduler;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Hosts the endpoint in {@code engram endpoint}, which knows the cluster only from its links. */
@NullMarked
public final class SidecarHost implements EndpointHost {
  private static final long DEFAULT_TIMEOUT_MS = 10_000;

  /** How long a ticket's key or a change of its user may take to reach a primary. */
  private static final long LOGIN_PATIENCE_MS = 3000;

  private static final long LOGIN_RETRY_MS = 100;

  /**
   * What the process provides.
   *
   * @param seeds client ports at which to begin
   */
  public record Parts(
      ShardScheduler scheduler,
      RespServer server,
      Link.Dialer dialer,
      ReplyPages pages,
      SidecarMemory memory,
      NodeMetrics metrics,
      List<Endpoint> seeds) {}

  final ClusterWatcher watcher;
  private final Parts parts;
  private final EndpointService endpoint;
  private final AllowList allowList = new AllowList(_ -> false);
  private boolean clusterMode;
  private boolean spans;
  private long timeoutMs = DEFAULT_TIMEOUT_MS;

  /** Starts to connect. Event loop only. */
  public SidecarHost(Parts parts) {
    this.parts = parts;
    watcher =
        new ClusterWatcher(
            this,
            parts.dialer(),
            parts.seeds().stream()
                .map(seed -> new Route.Node("", seed.host(), seed.port(), /* local= */ false))
                .toList());
    endpoint = new EndpointService(this);
    allowList.subscribe(parts.server()::admitOnly);
    watcher.tick();
  }

  public SessionFactory sessions() {
    return endpoint;
  }

  /** A failover does not make the endpoint unready, because its clients only wait. */
  public SidecarStatus status() {
    List<Route> routes = routes();
    NodeMetrics metrics = parts.metrics();
    MemoryBudget budget = budget();
    return new SidecarStatus(
        watcher.hasAnswerWithin(Math.max(timeoutMs, DEFAULT_TIMEOUT_MS)) ? null : watcher.problem(),
        watcher.liveLinks(),
        routes.size(),
        (int) routes.stream().filter(route -> !route.isLive()).count(),
        metrics.connectedClients,
        metrics.connectionsReceived,
        metrics.connectionsRejected,
        metrics.netInputBytes,
        metrics.netOutputBytes,
        endpoint.recoveredLinks,
        endpoint.abortedClients,
        metrics.evictedClients,
        endpoint.timedOutRequests,
        budget.capacityBytes() - budget.availableBytes(),
        budget.capacityBytes());
  }

  void viewChanged(SidecarView earlier) {
    SidecarView view = watcher.view;
    clusterMode = view.flag("cluster-enabled");
    spans = view.flag(SidecarView.SPANS);
    timeoutMs = number("endpoint-timeout-ms");
    ConnectionLimits limits = parts.server().limits();
    parts
        .server()
        .limits(
            new ConnectionLimits(
                limits.maxClients(),
                number("timeout"),
                (int) number("tcp-keepalive"),
                limits.inputBytes(),
                new RespLimits(number("proto-max-bulk-len"), number("client-query-buffer-limit"))));
    String allowed = view.text("client-allow-list");
    if (!allowed.equals(earlier.text("client-allow-list"))) {
      allowList.configure(allowed.isEmpty() ? List.of() : List.of(allowed.split(" +", -1)));
    }
  }

  private long number(String parameter) {
    return Long.parseLong(watcher.view.text(parameter));
  }

  /** Applies the cluster's rules for addresses, because the nodes see only that of this process. */
  @Nullable CommandError denial(String address) {
    InetAddress peer = InetAddress.ofLiteral(address.substring(0, address.lastIndexOf(':')));
    if (!allowList.admits(peer)) {
      return new CommandError("DENIED", "This address is not in client-allow-list");
    }
    return watcher.view.flag(SidecarView.PROTECTED) && !peer.isLoopbackAddress()
        ? new CommandError(
            "DENIED",
            "Protected mode: the default user has no password, so clients may connect over the"
                + " loopback interface only")
        : null;
  }

  boolean hasCertificateLogins() {
    return !watcher.view.text("tls-auth-clients-user").equals("off");
  }

  /** The login of some connected client. */
  Optional<ClientLogin> anyLogin() {
    List<ClientLogin> logins =
        endpoint.clients().stream()
            .map(client -> requireNonNull(client.login()))
            .filter(login -> !login.credentials.user().isEmpty())
            .toList();
    return logins.isEmpty()
        ? Optional.empty()
        : Optional.of(logins.get(ThreadLocalRandom.current().nextInt(logins.size())));
  }

  @Override
  public ShardScheduler scheduler() {
    return parts.scheduler();
  }

  @Override
  public ReplyPages pages() {
    return parts.pages();
  }

  @Override
  public MemoryBudget budget() {
    return parts.memory().budget();
  }

  @Override
  public SidecarMemory sidecarMemory() {
    return parts.memory();
  }

  @Override
  public NodeMetrics metrics() {
    return parts.metrics();
  }

  @Override
  public @Nullable CommandSpec resolve(Args args) {
    return watcher.commands.resolve(args);
  }

  @Override
  public @Nullable ChunkPool chunksForNextWord(Args incomplete) {
    return null;
  }

  @Override
  public List<Route> routes() {
    return watcher.view.routes();
  }

  @Override
  public SlotSet ownSlots() {
    return SlotSet.NONE;
  }

  @Override
  public boolean clusterMode() {
    return clusterMode;
  }

  @Override
  public long timeoutMs() {
    return timeoutMs;
  }

  @Override
  public boolean flag(String name) {
    return watcher.view.flag(name);
  }

  /** Only nodes that have loaded report. */
  @Override
  public boolean isLoading() {
    return false;
  }

  @Override
  public boolean runsTransactionsAcrossShards() {
    return spans;
  }

  /** They have the same feature version as untrusted links. */
  @Override
  public boolean supportsExtendedTransactions() {
    return true;
  }

  @Override
  public boolean isRegion() {
    return flag(SidecarView.REGION);
  }

  @Override
  public boolean configuresAllShards(Args request) {
    return watcher.commands.configuresAllShards(request);
  }

  @Override
  public @Nullable Bytes storedScript(Bytes hash) {
    return null;
  }

  /** An early client's first request must not meet the limits that apply before a login. */
  @Override
  public boolean isOpen() {
    return (routes().isEmpty() || flag(SidecarView.OPEN)) && !watcher.needsLogin();
  }

  /** Where the answer matters, a {@link CheckedPlan} asks a primary. */
  @Override
  public boolean permits(ClientState client, CommandSpec spec, Args args) {
    return true;
  }

  @Override
  public ClientLogin newLogin(ClientState client) {
    return new ClientLogin(this, client);
  }

  @Override
  public Link connect(Route.Node node, Link.Listener listener, Connection client) {
    return parts.dialer().open(node.host(), node.port(), listener);
  }

  @Override
  public Args handshake(Route.Node node, ClientMirror client) {
    Credentials credentials = requireNonNull(client.login).credentials;
    return credentials.appendTo(Control.OPEN, Words.of(Control.VERSION), Words.of(node.id()));
  }

  @Override
  public void attach(Backend backend, ClientMirror client) {
    backend.link.send(handshake(backend.node, client));
  }

  @Override
  public void repeatHandshake(Backend backend, ClientMirror client, EndpointService service) {
    long nowMs = service.nowMs();
    backend.firstRefusalMs = backend.firstRefusalMs == 0 ? nowMs : backend.firstRefusalMs;
    if (nowMs - backend.firstRefusalMs >= LOGIN_PATIENCE_MS) {
      backend.reason = "the primary refuses the client's login";
      backend.end(Backend.End.KILLED);
    } else if (nowMs - backend.lastActiveMs >= LOGIN_RETRY_MS) {
      backend.untrusted = false;
      attach(backend, client);
    }
  }
}
