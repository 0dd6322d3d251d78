package io.engramdb.node.server;

import io.engramdb.node.base.FeatureGate;
import io.engramdb.node.base.Futures;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.BindAddress;
import io.engramdb.node.net.RespServer;
import io.engramdb.node.net.SessionFactory;
import io.engramdb.node.net.SharedPort;
import io.engramdb.node.net.SharedPort.Rank;
import io.engramdb.node.net.SharedPort.Standing;
import io.engramdb.node.net.TlsContexts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the ports that the data nodes of one machine share, according to the node's state. */
@NullMarked
final class SharedPortService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SharedPortService.class);

  /** Bounds how long a port refuses connections after its only listener has died. */
  private static final long INTERVAL_MS = 25;

  private static final long TAKEOVER_NANOS = TimeUnit.MILLISECONDS.toNanos(6 * INTERVAL_MS);

  private static final List<String> PORT_DIRECTIVES =
      List.of(
          "port",
          "tls-port",
          "sentinel-port",
          "endpoint-port",
          "shared-port",
          "shared-endpoint-port",
          "shared-sentinel-port");

  private enum Kind {
    CLIENTS("port"),
    ENDPOINT("endpoint-port"),
    SENTINEL("sentinel-port");

    final String own;
    final String shared;

    Kind(String own) {
      this.own = own;
      shared = "shared-" + own;
    }
  }

  private record Listener(Kind kind, SharedPort port) {}

  private final Configuration configuration;
  private final RespServer server;
  private final ClientTls tls;
  private final @Nullable SessionFactory endpoint;
  private final FeatureGate features;
  private final List<Kind> kinds;

  private List<String> bind = List.of();
  private volatile List<Listener> listeners = List.of();
  private boolean knewAllSlots;
  private volatile Standing standing;
  private volatile @Nullable ScheduledExecutorService thread;

  SharedPortService(
      Configuration configuration,
      PeriodicTasks tasks,
      ShardPicture status,
      BooleanSupplier logIsCurrent,
      FeatureGate features,
      RespServer server,
      ClientTls tls,
      @Nullable SessionFactory endpoint) {
    this.configuration = configuration;
    this.server = server;
    this.tls = tls;
    this.endpoint = endpoint;
    this.features = features;
    kinds =
        Stream.of(Kind.values())
            .filter(kind -> status.self().holdsData() && configuration.number(kind.shared) != 0)
            .toList();
    standing = new Standing(Rank.LOADING, ownPorts());
    if (!kinds.isEmpty()) {
      tasks.add(() -> standing = standing(status, logIsCurrent));
    }
  }

  /** Whether other nodes stand in for this node's endpoint or Sentinel port. */
  static boolean isShared(Configuration configuration, long port) {
    return port == configuration.number(Kind.ENDPOINT.shared)
        || port == configuration.number(Kind.SENTINEL.shared);
  }

  private Set<Integer> ownPorts() {
    return new HashSet<>(
        List.of((int) configuration.number("port"), (int) configuration.number("tls-port")));
  }

  private Standing standing(ShardPicture status, BooleanSupplier logIsCurrent) {
    ClusterView view = status.view();
    Set<Integer> nodePorts = ownPorts();
    view.nodes().forEach(node -> nodePorts.add(node.port()));
    // A slot that is moving may have no owner for a moment, in the views of all nodes at once.
    knewAllSlots |= view.assignedSlots() == SlotSet.COUNT;
    // A shard without slots is about to be removed, or may not have the cluster's users yet.
    if (status.loading() || !knewAllSlots || view.ownShard().slots().isEmpty()) {
      return new Standing(Rank.LOADING, nodePorts);
    }
    // While one shard has all slots, clients need not follow redirects, so they get its primary.
    boolean sharded = view.ownShard().slots().size() < SlotSet.COUNT;
    boolean preferred =
        status.isPrimary() || (sharded && status.primary() != null && logIsCurrent.getAsBoolean());
    return new Standing(preferred ? Rank.PREFERRED : Rank.STANDBY, nodePorts);
  }

  void start() throws IOException {
    if (kinds.isEmpty()) {
      return;
    }
    for (Kind kind : kinds) {
      check(kind);
    }
    TlsContexts contexts =
        configuration.number("tls-port") != 0 || tlsIsOptional() ? tls.contexts() : null;
    ScheduledExecutorService started =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("shared-port").daemon().factory());
    thread = started;
    var _ =
        started.scheduleWithFixedDelay(
            Futures.guarded(() -> update(contexts)), 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  private void check(Kind kind) throws IOException {
    if (kind != Kind.CLIENTS && configuration.number(kind.own) == 0) {
      throw new IOException(kind.shared + " needs " + kind.own);
    }
    for (String other : PORT_DIRECTIVES) {
      boolean mayEqual =
          other.equals(kind.shared) || (kind != Kind.CLIENTS && other.equals(kind.own));
      if (!mayEqual && configuration.number(other) == configuration.number(kind.shared)) {
        throw new IOException(kind.shared + " must differ from " + other);
      }
    }
  }

  private boolean tlsIsOptional() {
    return configuration.number("tls-port") == 0 && configuration.flag("tls-optional");
  }

  private void update(@Nullable TlsContexts contexts) {
    try {
      List<String> configured = configuration.words("bind");
      if (!configured.equals(bind)) {
        bind = configured;
        rebind(contexts);
      }
      listeners.forEach(this::follow);
    } catch (RuntimeException e) {
      // The executor would silently end the schedule.
      LOG.warn("Cannot update the shared ports", e);
    }
  }

  private void follow(Listener listener) {
    Kind kind = listener.kind();
    Standing now = standing;
    if (kind != Kind.CLIENTS) {
      boolean isOwn = configuration.number(kind.own) == configuration.number(kind.shared);
      if (!isOwn && !features.current().supportsStandbyPorts()) {
        return;
      }
      if (now.rank() != Rank.LOADING) {
        now = new Standing(isOwn ? Rank.PREFERRED : Rank.STANDBY, now.nodePorts());
      }
    }
    listener.port().update(now, System.nanoTime());
  }

  private void rebind(@Nullable TlsContexts contexts) {
    closeListeners();
    listeners =
        BindAddress.of(bind).stream()
            .flatMap(
                each ->
                    kinds.stream()
                        .map(kind -> new Listener(kind, port(kind, each.host(), contexts))))
            .toList();
  }

  private SharedPort port(Kind kind, String host, @Nullable TlsContexts contexts) {
    InetSocketAddress address =
        new InetSocketAddress(host, (int) configuration.number(kind.shared));
    int backlog = (int) configuration.number("tcp-backlog");
    if (kind == Kind.CLIENTS) {
      return new SharedPort(server, address, backlog, contexts, tlsIsOptional(), System.nanoTime());
    }
    return new SharedPort(
            server, address, backlog, tlsIsOptional() ? null : contexts, false, System.nanoTime())
        .servedByAnyNode(kind == Kind.ENDPOINT ? endpoint : null);
  }

  private void closeListeners() {
    listeners.forEach(listener -> listener.port().close());
  }

  /**
   * Stops listening, and waits briefly for other nodes to take over, so that clients can reconnect.
   */
  void giveUp() {
    close();
    long startNanos = System.nanoTime();
    while (listeners.stream().anyMatch(listener -> listener.port().isVacant())
        && System.nanoTime() - startNanos < TAKEOVER_NANOS) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS));
    }
  }

  /** Stops listening. Not for the shard's thread. */
  @Override
  public void close() {
    ScheduledExecutorService started = thread;
    if (started != null) {
      started.close();
      closeListeners();
    }
  }
}
