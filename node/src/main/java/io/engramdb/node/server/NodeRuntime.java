package io.engramdb.node.server;

import io.engramdb.node.admin.AdminBackend;
import io.engramdb.node.admin.AdminListener;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.net.HttpEndpoint;
import io.engramdb.node.net.HttpEndpoint.Page;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process of a data node or snapshotter. It owns what outlives a {@link ShardRuntime}: the
 * configuration, the heap, client certificates, the monitoring and admin ports and the shutdown.
 *
 * <p>One thread starts, restarts and closes it. A shutdown may come from any other.
 */
final class NodeRuntime {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

  private final Configuration configuration;
  private final MemberSetting.Role role;
  private final ClientTls tls;
  private final AdminListener admin;
  private final OutOfMemoryScore outOfMemoryScore;
  private final NodeShutdown shutdown = new NodeShutdown(this::shard, this::closeMonitoring);
  private final Semaphore restartRequests = new Semaphore(0);
  private volatile @Nullable ShardRuntime shard;
  private volatile @Nullable HttpEndpoint monitoring;

  /** Creates a data node. */
  NodeRuntime(Configuration configuration) {
    this(configuration, MemberSetting.Role.DATA);
  }

  /** Creates a node that starts only if the configuration gives it this role. */
  NodeRuntime(Configuration configuration, MemberSetting.Role role) {
    this.configuration = configuration;
    this.role = role;
    tls = new ClientTls(configuration);
    admin =
        new AdminListener(
            configuration, () -> ClientTls.settings(configuration), this::adminBackend);
    outOfMemoryScore = new OutOfMemoryScore(OutOfMemoryScore.FILE, configuration);
  }

  void start() throws ConfigException, IOException {
    ShardRuntime opened = openShard();
    // Health probes need answers while a large snapshot loads.
    openMonitoring(opened.pages().byPath().keySet());
    opened.start();
    admin.openIfConfigured(this::hasServed);
  }

  private boolean hasServed() {
    ShardRuntime current = shard;
    return current != null && current.hasServed();
  }

  private @Nullable AdminBackend adminBackend() {
    ShardRuntime current = shard;
    return current == null ? null : current.admin();
  }

  /** Blocks until the shard has fetched a snapshot that it can load only by restarting. */
  void awaitRestartRequest() throws InterruptedException {
    restartRequests.acquire();
  }

  /** Replaces the shard with one that is loaded from its directory. */
  void restartShard() throws ConfigException, IOException {
    LOG.warn("Restarting the shard");
    // No reference to the old shard may remain: the heap cannot hold its data twice.
    closeShard();
    restartRequests.drainPermits();
    openShard().start();
  }

  private ShardRuntime openShard() throws ConfigException, IOException {
    // Derived at every start, because the settings depend on whether the log exists.
    LogSettings settings = LogSettings.of(configuration);
    if (settings.self().role() != role) {
      throw new ConfigException(otherCommand(settings.self()));
    }
    if (configuration.flag("cluster-enabled") && !configuration.text("replicaof").isEmpty()) {
      throw new ConfigException("replicaof directive not allowed in cluster mode");
    }
    // The only shard gets the whole heap. Its ledger ends with it, and so do all reservations.
    ShardContext context = ShardContext.create(configuration, settings, MemoryBudget.ofHeap());
    ShardRuntime opened = new ShardRuntime(context, tls, admin, shutdown, restartRequests::release);
    context.tasks().add(() -> outOfMemoryScore.role(opened.durable().shard().state().leads()));
    shard = opened;
    opened.listen();
    return opened;
  }

  private void closeShard() {
    ShardRuntime current = shard;
    shard = null;
    if (current != null) {
      current.close();
    }
  }

  /** Returns the running shard; null before the start, during a restart and after closing. */
  @Nullable ShardRuntime shard() {
    return shard;
  }

  /** Returns the error for a member that was started with the command of another role. */
  static String otherCommand(MemberSetting self) {
    return switch (self.role()) {
      case DATA -> self.name() + " is a data node; start it with: engram node";
      case LOG_VOTER -> self.name() + " is a log-only voter; start it with: engram log-voter";
      case SNAPSHOTTER -> self.name() + " is a snapshotter; start it with: engram snapshotter";
    };
  }

  private void openMonitoring(Set<String> paths) throws IOException {
    String host = configuration.text("metrics-bind");
    int port = (int) configuration.number("metrics-port");
    if (port != 0) {
      Map<String, Supplier<Page>> pages = new HashMap<>();
      paths.forEach(path -> pages.put(path, () -> page(path)));
      monitoring = new HttpEndpoint(host, port, pages);
      LOG.info("Figures and health at http://{}:{}/metrics", host, port);
    }
  }

  private Page page(String path) {
    ShardRuntime current = shard;
    return current == null
        ? Page.text(503, "restarting")
        : Objects.requireNonNull(current.pages().byPath().get(path)).get();
  }

  private void closeMonitoring() {
    HttpEndpoint open = monitoring;
    monitoring = null;
    if (open != null) {
      open.close();
    }
  }

  /** Handles SIGTERM: transfers leadership, stops and exits. */
  void stopAndHalt() {
    shutdown.stopAndHalt(true);
  }

  /** Stops without a leadership transfer and leaves the JVM running. Idempotent. */
  void close() {
    admin.close();
    closeMonitoring();
    closeShard();
    tls.close();
    outOfMemoryScore.end();
  }
}
