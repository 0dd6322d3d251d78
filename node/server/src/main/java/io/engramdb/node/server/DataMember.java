package io.engramdb.node.server;

import io.engramdb.node.admin.AdminBackend;
import io.engramdb.node.admin.AdminListener;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting.HostPort;
import io.engramdb.node.encryption.DataKeys;
import io.engramdb.node.net.HttpEndpoint;
import io.engramdb.node.net.HttpEndpoint.Page;
import io.engramdb.node.net.IoThreads;
import io.engramdb.node.shard.ShardState;
import io.engramdb.txlog.wire.OpenFiles;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A data node or snapshotter. It owns what outlives a {@link ShardRuntime}: the configuration,
 * client certificates, the monitoring and admin ports and the shutdown.
 */
final class DataMember implements MemberRuntime {
  private static final Logger LOG = LoggerFactory.getLogger(DataMember.class);

  private final Configuration configuration;
  private final NodeRuntime node;
  private final MemberExit exit;
  private final ClientTls tls;
  private final AdminListener admin;
  private final @Nullable OutOfMemoryScore outOfMemoryScore;
  private final MemberShutdown shutdown;
  private @Nullable DataKeys dataKeys;
  private volatile boolean restartRequested;
  private volatile @Nullable ShardRuntime shard;
  private volatile @Nullable HttpEndpoint monitoring;

  /** Creates the only member of its process. */
  DataMember(Configuration configuration) {
    this(configuration, new NodeRuntime(1), MemberExit.PROCESS);
  }

  DataMember(Configuration configuration, NodeRuntime node, MemberExit exit) {
    this.configuration = configuration;
    this.node = node;
    this.exit = exit;
    int processors = Runtime.getRuntime().availableProcessors() / node.shares();
    configuration.initializeDefault("io-threads", IoThreads.defaultCount(processors));
    if (configuration.lowerAtStart("maxclients", OpenFiles.clientLimit())) {
      LOG.warn(
          "Lowered maxclients to {}, because the process may open only {} files. Raise ulimit -n",
          OpenFiles.clientLimit(),
          OpenFiles.limit());
    }
    shutdown = new MemberShutdown(this::shard, this::closeMonitoring, exit);
    tls = new ClientTls(configuration);
    admin =
        new AdminListener(
            configuration, () -> ClientTls.settings(configuration), this::adminBackend);
    // The score follows the role, and a shared process has no single role.
    outOfMemoryScore =
        node.shares() == 1 ? new OutOfMemoryScore(OutOfMemoryScore.FILE, configuration) : null;
  }

  @Override
  public void start() throws ConfigException, IOException {
    ShardRuntime opened = openShard();
    // Health probes need answers while a large snapshot loads.
    openMonitoring(opened.pages().byPath().keySet());
    opened.start();
    admin.openIfConfigured(this::hasServed);
  }

  NodeRuntime node() {
    return node;
  }

  private boolean hasServed() {
    ShardRuntime current = shard;
    return current != null && current.hasServed();
  }

  private @Nullable AdminBackend adminBackend() {
    ShardRuntime current = shard;
    return current == null ? null : current.admin();
  }

  @Override
  public void maintain() throws ConfigException, IOException {
    if (restartRequested && !shutdown.isRunning()) {
      restartShard();
    }
  }

  /** Replaces the shard with one that is loaded from its directory. */
  void restartShard() throws ConfigException, IOException {
    LOG.warn("Restarting the shard");
    // No reference to the old shard may remain: the heap cannot hold its data twice.
    closeShard();
    restartRequested = false;
    openShard().start();
  }

  private ShardRuntime openShard() throws ConfigException, IOException {
    ShardRuntime opened = assembleShard();
    opened.listen();
    return opened;
  }

  static void checkUpstream(Configuration configuration) throws ConfigException {
    if (configuration.flag("cluster-enabled") && !configuration.text("replicaof").isEmpty()) {
      throw new ConfigException("replicaof directive not allowed in cluster mode");
    }
  }

  /** Builds the shard without opening its ports or its log. */
  ShardRuntime assembleShard() throws ConfigException, IOException {
    // Derived at every start, because the settings depend on whether the log exists.
    LogSettings settings = LogSettings.of(configuration);
    checkUpstream(configuration);
    if (dataKeys == null) {
      dataKeys = new DataKeys(configuration.text(DataKeys.DIRECTIVE), settings.log().directory());
    }
    dataKeys.check();
    ShardContext context =
        ShardContext.create(
            configuration,
            settings,
            node.newBudget(configuration),
            node.features(),
            node.health(),
            exit,
            dataKeys);
    Runnable requestRestart = () -> restartRequested = true;
    FlashTier flash = null;
    ShardRuntime opened;
    try {
      flash =
          FlashTier.open(
              configuration,
              settings.log(),
              context.budget(),
              context.metrics().node(),
              requestRestart);
      opened = new ShardRuntime(context, flash, tls, admin, shutdown, requestRestart);
    } catch (ConfigException | IOException | RuntimeException e) {
      if (flash != null) {
        flash.close();
      }
      context.threads().close();
      throw e;
    }
    OutOfMemoryScore score = outOfMemoryScore;
    if (score != null) {
      context.tasks().add(() -> score.role(opened.durable().shard().state().leads()));
    }
    if (!context.isSnapshotter()) {
      reportToRehearsal(context, opened);
    }
    shard = opened;
    return opened;
  }

  private void reportToRehearsal(ShardContext context, ShardRuntime opened) {
    ReplicaWatch.Entry entry = node.replicas().add(configuration);
    SuccessorWarmUp warmUp = new SuccessorWarmUp(configuration, node.replicas());
    opened.warmUpWith(warmUp);
    context
        .tasks()
        .add(
            () -> {
              ShardState state = opened.durable().shard().state();
              entry.report(state, shutdown.isRunning(), context.budget());
              warmUp.sample(state, opened.durable().appliedIndex(), context.scheduler().nanoTime());
            });
    context.stopTasks().add(entry::remove);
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

  private void openMonitoring(Set<String> paths) throws IOException {
    String host = configuration.text("metrics-bind");
    int port = (int) configuration.number("metrics-port");
    if (port != 0) {
      Map<String, Supplier<Page>> pages = new HashMap<>();
      paths.forEach(path -> pages.put(path, () -> page(path)));
      monitoring = new HttpEndpoint(host, port, pages);
      LOG.info("Figures and health at http://{}/metrics", new HostPort(host, port));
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

  @Override
  public void stop() {
    shutdown.stopOnce(true);
  }

  @Override
  public void close() {
    admin.close();
    closeMonitoring();
    closeShard();
    tls.close();
    if (outOfMemoryScore != null) {
      outOfMemoryScore.end();
    }
  }
}
