package io.engramdb.node.server;

import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.net.BindAddress;
import io.engramdb.node.net.RespServer;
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
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves {@code shared-port} on each {@code bind} address, according to the node's state. */
@NullMarked
final class SharedPortService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SharedPortService.class);

  /** Bounds how long the port refuses connections after its only listener has died. */
  private static final long INTERVAL_MS = 25;

  private final Configuration configuration;
  private final RespServer server;
  private final ClientTls tls;
  private final int port;
  private List<String> bind = List.of();
  private volatile List<SharedPort> ports = List.of();
  private boolean knewAllSlots;
  private volatile Standing standing;
  private volatile @Nullable ScheduledExecutorService thread;

  SharedPortService(
      Configuration configuration,
      PeriodicTasks tasks,
      ShardPicture status,
      BooleanSupplier logIsCurrent,
      RespServer server,
      ClientTls tls) {
    this.configuration = configuration;
    this.server = server;
    this.tls = tls;
    port = status.self().holdsData() ? (int) configuration.number("shared-port") : 0;
    standing = new Standing(Rank.LOADING, ownPorts());
    if (port != 0) {
      tasks.add(() -> standing = standing(status, logIsCurrent));
    }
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
    if (port == 0) {
      return;
    }
    for (String other : List.of("port", "tls-port", "sentinel-port", "endpoint-port")) {
      if (configuration.number(other) == port) {
        throw new IOException("shared-port must differ from " + other);
      }
    }
    TlsContexts contexts =
        configuration.number("tls-port") != 0 || tlsIsOptional() ? tls.contexts() : null;
    ScheduledExecutorService started =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("shared-port").daemon().factory());
    thread = started;
    var _ =
        started.scheduleWithFixedDelay(
            () -> update(contexts), 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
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
      ports.forEach(each -> each.update(standing, System.nanoTime()));
    } catch (RuntimeException e) {
      // The executor would silently end the schedule.
      LOG.warn("Cannot update shared-port", e);
    }
  }

  private void rebind(@Nullable TlsContexts contexts) {
    ports.forEach(SharedPort::close);
    int backlog = (int) configuration.number("tcp-backlog");
    ports =
        BindAddress.of(bind).stream()
            .map(each -> new InetSocketAddress(each.host(), port))
            .map(
                address ->
                    new SharedPort(
                        server, address, backlog, contexts, tlsIsOptional(), System.nanoTime()))
            .toList();
  }

  /** Stops listening. Not for the shard's thread. */
  @Override
  public void close() {
    ScheduledExecutorService started = thread;
    if (started != null) {
      started.close();
      ports.forEach(SharedPort::close);
    }
  }
}
