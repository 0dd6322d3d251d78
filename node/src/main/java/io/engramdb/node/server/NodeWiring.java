package io.engramdb.node.server;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.cluster.SlotCheck;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.commands.AllCommands;
import io.engramdb.node.commands.MigrateCommands;
import io.engramdb.node.commands.ShardServices;
import io.engramdb.node.commands.TransactionCommands;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigListener;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.config.MemberSetting;
import io.engramdb.node.durability.ArchiveHold;
import io.engramdb.node.durability.DurabilitySettings;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.durability.ReplicaProgress;
import io.engramdb.node.durability.ShardRestorer;
import io.engramdb.node.durability.SnapshotPeers;
import io.engramdb.node.durability.SnapshotSettings;
import io.engramdb.node.engine.AccessRecord;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.metrics.ShardMetrics;
import io.engramdb.node.net.PollingLoop;
import io.engramdb.node.net.RespServer;
import io.engramdb.node.net.RespWriters;
import io.engramdb.node.net.RestoreSockets;
import io.engramdb.node.net.TransportChoice;
import io.engramdb.node.peer.ClusterNews;
import io.engramdb.node.peer.PubSubRelay;
import io.engramdb.node.peer.SilentMembers;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.replication.Follower;
import io.engramdb.node.resharding.SlotMover;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.security.AclCheck;
import io.engramdb.node.security.AuthCheck;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.security.Verdict;
import io.engramdb.node.session.RightsWatch;
import io.engramdb.node.session.SessionRegistry;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardLimits;
import io.engramdb.node.shard.ShardScheduler;
import io.engramdb.snapshot.store.SnapshotDirectory;
import io.engramdb.txlog.api.LogStatus;
import io.engramdb.txlog.ratis.RatisTxLog;
import io.netty.channel.IoEventLoopGroup;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/** Builds every part of a data node; nothing is started. */
final class NodeWiring {
  static final int CLUSTER_DATABASES = 1;
  private static final long SAMPLE_MS = 100;
  private static final long LOOP_END_MS = 1000;

  /** Directory of the node's own snapshots within {@code dir}. */
  static final String SNAPSHOT_DIRECTORY = "snapshots";

  private final Configuration configuration;
  private final LogSettings settings;
  private final ShardMembers members;
  private final boolean clusterEnabled;

  private final Late<DurableShard> durable = new Late<>("shard");
  private final Late<SessionRegistry> sessions = new Late<>("session registry");
  private final Late<MessageHub> hub = new Late<>("message hub");
  private final Late<CommandTable> table = new Late<>("command table");
  private final Late<StoreDay> storeDay = new Late<>("snapshot store");
  private final Late<StoreArchive> storeArchive = new Late<>("log archive");
  private final Late<ReplicaFeeds> replicaFeeds = new Late<>("replica feeds");
  private final Late<Follower> follower = new Late<>("follower");
  private final Late<SlotMover> slots = new Late<>("slot mover");

  private final TransportChoice transport;
  private final IoEventLoopGroup loop;
  private final RatisTxLog log;
  private final ShardScheduler scheduler;
  private final ExecutorService background;
  private final SilentMembers silent;
  private final ReplicaProgress progress;
  private final ClusterNews news;
  private final LogSampler sampler;
  private final ShardPicture picture;
  private final DiskWatch diskWatch;
  private final UserRegistry users;
  private final ShardMetrics metrics = new ShardMetrics();
  private final OutOfMemoryScore outOfMemoryScore;
  private final RestoreSockets restoreSockets = new RestoreSockets(metrics.node());
  private final ShardServices services;
  private final ValueLimits limits;
  private final SnapshotSettings snapshots;
  private final ExecutorService snapshotWriter = thread("snapshot");
  private final ExecutorService snapshotReader = thread("snapshot-read");
  private final Runnable restart;
  private final MemoryBudget budget = MemoryBudget.ofHeap();
  private final MemoryLimits memoryLimits;
  private final ScriptHost scripts = new ScriptHost(System::nanoTime, budget.valueLimitBytes());

  /** What the server starts and stops. */
  record Parts(
      DurableShard durable,
      ClientPorts ports,
      MonitoringPages pages,
      ShardScheduler scheduler,
      LogSampler sampler,
      StallWatchdog watchdog,
      DiskWatch diskWatch,
      StoreDay storeDay,
      StoreArchive storeArchive,
      FinalSnapshot finalSnapshot,
      CollectorPauses pauses,
      Runnable release) {}

  private NodeWiring(
      Configuration configuration,
      LogSettings settings,
      ShardOperations.Stopper stopper,
      Runnable restart)
      throws ConfigException, IOException {
    this.configuration = configuration;
    this.settings = settings;
    members = new ShardMembers(settings);
    this.restart = restart;
    transport = TransportChoice.best();
    loop = transport.newLoop("shard");
    clusterEnabled = configuration.flag("cluster-enabled");
    if (clusterEnabled && !configuration.text("replicaof").isEmpty()) {
      throw new ConfigException("replicaof directive not allowed in cluster mode");
    }
    log =
        new RatisTxLog(
            settings.log(), ns -> metrics.node().flushed(ns, System.currentTimeMillis()));
    scheduler = new LoopScheduler(loop.next());
    memoryLimits = new MemoryLimits(budget, List.of(log.messages(), log.cluster()));
    background = thread("rebuild");
    silent =
        new SilentMembers(
            log.messages(),
            members::otherKeepers,
            2L * settings.log().electionTimeoutMaxMs(),
            System::nanoTime);
    news = new ClusterNews(log.cluster(), configuration.words("cluster-peers"), System::nanoTime);
    sampler = new LogSampler(log, this::look);
    progress = replicaProgress();
    outOfMemoryScore = new OutOfMemoryScore(OutOfMemoryScore.FILE, configuration);
    users = UserRegistry.open();
    picture =
        new ShardPicture(
            durable,
            sessions,
            sampler,
            silent,
            storeDay,
            storeArchive,
            follower,
            configuration,
            members,
            news);
    services =
        new ShardServices(
            configuration,
            picture,
            new ShardOperations(
                durable, sampler, progress, stopper, replicaFeeds, log, slots, storeArchive),
            new LocalProcess(configuration, budget),
            metrics,
            scripts,
            table,
            clusterEnabled ? picture::view : null);
    limits = valueLimits();
    snapshots = snapshotSettings();
    storeDay.set(new StoreDay(configuration, settings, snapshots, durable, scheduler));
    storeArchive.set(new StoreArchive(configuration, settings, snapshots, durable, log, scheduler));
    replicaFeeds.set(new ReplicaFeeds(configuration, snapshots, durable, sessions, log, scheduler));
    diskWatch =
        new DiskWatch(
            settings.log().directory(),
            () -> configuration.number("log-disk-reserve"),
            low -> scheduler.execute(() -> durable.get().shard().limits().logDiskLow = low));
  }

  /**
   * Builds a node.
   *
   * @param stopper what SHUTDOWN uses
   * @param restart begins the node anew within its process; any thread
   * @throws ConfigException if directives contradict each other
   * @throws IOException if the directory of snapshots can't be used
   */
  static Parts build(
      Configuration configuration,
      LogSettings settings,
      ShardOperations.Stopper stopper,
      Runnable restart)
      throws ConfigException, IOException {
    return new NodeWiring(configuration, settings, stopper, restart).build();
  }

  private ReplicaProgress replicaProgress() {
    return new ReplicaProgress(
        log.messages(),
        scheduler,
        members::otherDataMembers,
        () -> durable.get().shard().state().showsData() ? durable.get().appliedIndex() : -1);
  }

  private static ExecutorService thread(String name) {
    return Executors.newSingleThreadExecutor(Thread.ofPlatform().name(name).daemon().factory());
  }

  /** Ends all threads; what they held can be collected then. Not for one of them. */
  private void release() {
    replicaFeeds.get().close();
    follower.get().close();
    slots.get().close();
    background.shutdownNow();
    snapshotWriter.shutdownNow();
    snapshotReader.shutdownNow();
    restoreSockets.close();
    outOfMemoryScore.end();
    loop.shutdownGracefully(0, LOOP_END_MS, TimeUnit.MILLISECONDS).awaitUninterruptibly();
  }

  private Parts build() throws ConfigException {
    CommandTable.Builder builder = new CommandTable.Builder();
    for (CommandFamily family : families()) {
      family.register(builder);
    }
    table.set(renamed(builder.build()));
    users.speakOf(table.get());
    ConfiguredUsers.read(configuration, users);
    durable.set(
        new DurableShard(
            new DurableShard.Parts(
                table.get(),
                checks(),
                this::emptyKeyspaces,
                log,
                scheduler,
                background,
                new SplittableRandom(new SecureRandom().nextLong()),
                UUID::randomUUID,
                new MeasuredExecution(metrics, () -> durable.get().shard().nowMs(), hub, scripts),
                metrics.node(),
                durabilitySettings(),
                snapshots,
                failure -> ProcessEnd.logFailed(ProcessEnd.INVARIANT, failure),
                budget)));
    holdLog();
    sessions.set(
        new SessionRegistry(durable.get().shard(), scheduler, new RespWriters(), users::greet));
    scripts.start(budget);
    users.log().countBy(this::countRefusal);
    users.listen(new RightsWatch(sessions.get(), scheduler)::changed);
    durable.get().shard().keyspaces().users().listen(users::logged);
    SourceSettings sources = new SourceSettings(configuration, replicaFeeds.get());
    Shard shard = durable.get().shard();
    follower.set(new Follower(shard, scheduler, sources, InstantSource.system()));
    slots.set(new SlotMover(shard, scheduler, new SlotNode(news, picture, sources, hub, sessions)));
    PubSubRelay relay = relay();
    hub.set(
        new MessageHub(
            durable.get().shard(), id -> sessions.get().find(id), relay, metrics.node()));
    sessions.get().onEnd(hub.get()::forget);
    followLimits();
    RespServer server =
        new RespServer(
            new RespServer.Parts(
                transport,
                loop,
                sessions.get()::open,
                metrics.node(),
                protectedMode(),
                error -> ProcessEnd.fatal("the shard's thread failed", error),
                budget),
            ClientPorts.limits(configuration));
    scheduler.schedule(this::sample, SAMPLE_MS);
    return parts(new ClientPorts(configuration, server), watch(shard, server));
  }

  private Parts parts(ClientPorts ports, StallWatchdog watchdog) {
    MemberTlsSettings.follow(configuration, log);
    return new Parts(
        durable.get(),
        ports,
        new MonitoringPages(
            services,
            () -> durable.get().shard().keyspaces(),
            scheduler,
            new MemberGauges(log, ports),
            watchdog),
        scheduler,
        sampler,
        watchdog,
        diskWatch,
        storeDay.get(),
        storeArchive.get(),
        new FinalSnapshot(configuration, snapshots, durable, scheduler),
        new CollectorPauses(ms -> metrics.node().paused(ms, System.currentTimeMillis())),
        this::release);
  }

  /** Sets up the responses to a slow script and to a stuck shard thread. */
  private StallWatchdog watch(Shard shard, RespServer server) {
    StallWatchdog watchdog =
        new StallWatchdog(
            configuration,
            settings.self().name(),
            new StallWatchdog.Watched(
                scheduler::execute,
                metrics.commands()::processed,
                () -> shard.state().leads(),
                server.sockets()),
            new StallFailover(log, members, silent),
            silent);
    scripts.whileBusy(
        () -> {
          watchdog.scriptIsResponsive();
          shard.lookAround(scripts, ((PollingLoop) loop.next())::lookAround);
        });
    return watchdog;
  }

  /** Takes what other nodes send, of this shard and of the others. */
  private PubSubRelay relay() {
    PubSubRelay relay =
        new PubSubRelay(
            log.messages(),
            members::otherDataMembers,
            log.cluster(),
            news::addresses,
            scheduler,
            hub);
    log.messages().receive((from, message, done) -> received(relay, from, message, done));
    log.cluster().receive((from, message, done) -> receivedFar(relay, from, message, done));
    return relay;
  }

  private void countRefusal(Verdict reason) {
    NodeMetrics counts = metrics.node();
    switch (reason) {
      case COMMAND -> counts.deniedCommands++;
      case KEY -> counts.deniedKeys++;
      case CHANNEL -> counts.deniedChannels++;
      case AUTH -> counts.deniedLogins++;
      case ALLOWED -> {
        // Nothing was refused.
      }
    }
  }

  /** What is not archived yet stays, as long as there is room. */
  private void holdLog() {
    ArchiveHold hold = storeArchive.get().hold();
    if (hold != null) {
      hold.disk(diskWatch::freeBytes);
      durable.get().archive(hold);
    }
  }

  private CommandTable renamed(CommandTable original) throws ConfigException {
    Map<String, String> newNames = new HashMap<>();
    for (String line : configuration.text("rename-command").lines().toList()) {
      int blank = line.indexOf(' ');
      newNames.put(
          blank < 0 ? line : line.substring(0, blank), blank < 0 ? "" : line.substring(blank + 1));
    }
    try {
      return original.renamed(newNames);
    } catch (IllegalArgumentException wrong) {
      throw new ConfigException("rename-command: " + wrong.getMessage());
    }
  }

  private List<AdmissionCheck> checks() {
    List<AdmissionCheck> checks = new ArrayList<>();
    checks.add(new AuthCheck(users));
    checks.add(new AclCheck(users));
    if (clusterEnabled) {
      checks.add(new SlotCheck(picture::view));
    } else {
      checks.add(new RedirectCheck(picture, () -> durable.get().shard().keyspaces().source()));
    }
    if (isSnapshotter()) {
      checks.add(new SnapshotterRefusal());
    }
    return checks;
  }

  /** On the thread of messages. */
  private void received(PubSubRelay relay, String from, byte[] message, Runnable done) {
    if (SilentMembers.takes(message)) {
      silent.received(from, message);
      done.run();
      return;
    }
    if (ReplicaProgress.takes(message)) {
      scheduler.execute(
          () -> {
            progress.received(from, message);
            done.run();
          });
      return;
    }
    if (!DurableShard.takes(message)) {
      relay.received(from, message, done);
      return;
    }
    scheduler.execute(
        () -> {
          durable.get().received(from, message);
          done.run();
        });
  }

  /** From another shard; on the thread of its messages. */
  private void receivedFar(PubSubRelay relay, String from, byte[] message, Runnable done) {
    if (!ClusterNews.takes(message)) {
      relay.received(from, message, done);
      return;
    }
    scheduler.execute(
        () -> {
          news.received(picture.shardId(), message);
          slots.get().look();
          done.run();
        });
  }

  /** Whether only the loopback interface is served: as long as nobody has to log in. */
  private BooleanSupplier protectedMode() {
    AtomicBoolean on = new AtomicBoolean();
    configuration.followFlag("protected-mode", on::set);
    return () -> on.get() && users.isOpen();
  }

  private List<CommandFamily> families() {
    List<CommandFamily> families = new ArrayList<>(AllCommands.dataFamilies(limits));
    families.add(new MigrateCommands(restoreSockets, services.control(), clusterEnabled));
    families.add(new TransactionCommands());
    families.addAll(AllCommands.scriptFamilies(scripts));
    families.addAll(
        AllCommands.connectionFamilies(users, picture, clusterEnabled, sessions::get, hub));
    families.addAll(AllCommands.serverFamilies(services));
    return families;
  }

  /** Limits of collections follow the configuration; any thread reads them. */
  private ValueLimits valueLimits() {
    ValueLimits limits = new ValueLimits();
    followLimit("hash-max-listpack-entries", limit -> limits.hashPackedEntries = limit);
    followLimit("hash-max-listpack-value", limit -> limits.hashPackedValueBytes = limit);
    followLimit("list-max-listpack-size", limit -> limits.listChunkLimit = limit);
    followLimit("set-max-intset-entries", limit -> limits.setIntegerEntries = limit);
    followLimit("set-max-listpack-entries", limit -> limits.setPackedEntries = limit);
    followLimit("set-max-listpack-value", limit -> limits.setPackedValueBytes = limit);
    followLimit("zset-max-listpack-entries", limit -> limits.sortedSetPackedEntries = limit);
    followLimit("zset-max-listpack-value", limit -> limits.sortedSetPackedValueBytes = limit);
    configuration.followNumber("stream-idmp-duration", n -> limits.idempotenceSeconds = (int) n);
    configuration.followNumber("stream-idmp-maxsize", n -> limits.idempotenceMessages = (int) n);
    configuration.followNumber("stream-node-max-bytes", size -> limits.streamBlockBytes = size);
    configuration.followNumber("stream-node-max-entries", n -> limits.streamBlockEntries = n);
    configuration.followNumber(
        "hll-sparse-max-bytes", size -> limits.hyperLogLogSparseBytes = size);
    configuration.followNumber("proto-max-bulk-len", bytes -> limits.stringBytes = bytes);
    return limits;
  }

  private void followLimit(String name, IntConsumer limit) {
    configuration.followNumber(
        name, value -> limit.accept((int) Math.min(Integer.MAX_VALUE, value)));
  }

  /** Limits of the shard follow the configuration, on the shard's thread. */
  private void followLimits() {
    configuration.followNumber(
        "maxmemory", bytes -> scheduler.execute(() -> durable.get().shard().limitMemory(bytes)));
    configuration.followNumber("maxmemory", memoryLimits::report);
    followShardLimits();
    followClientMemory();
    configuration.followNumber(
        "busy-reply-threshold", ms -> scheduler.execute(() -> scripts.busyAfterMs(ms)));
    configuration.followNumber(
        "slowlog-log-slower-than", usec -> metrics.slowLog().setThresholdUsec(usec));
    configuration.followNumber(
        "slowlog-max-len",
        entries -> scheduler.execute(() -> metrics.slowLog().setMaxEntries((int) entries)));
    configuration.followNumber("latency-monitor-threshold", metrics.node().events::setThresholdMs);
    configuration.followText(
        "notify-keyspace-events",
        letters -> scheduler.execute(() -> hub.get().configureEvents(letters)));
    configuration.followNumber(
        "tracking-table-max-keys",
        keys -> scheduler.execute(() -> hub.get().limitTrackedKeys(keys)));
    configuration.followText(
        "client-output-buffer-limit",
        limits -> scheduler.execute(() -> sessions.get().limits().set(List.of(limits.split(" ")))));
    configuration.followFlag(
        "latency-tracking",
        on -> scheduler.execute(() -> metrics.commands().setLatencyTracking(on)));
  }

  private void followShardLimits() {
    AccessRecord access = durable.get().shard().keyspaces().access();
    ShardLimits limits = durable.get().shard().limits();
    configuration.followText(
        "maxmemory-policy",
        name -> scheduler.execute(() -> access.policy = EvictionPolicy.of(name)));
    followOnShard("maxmemory-samples", value -> access.samples = value);
    followOnShard("lfu-log-factor", value -> access.logFactor = value);
    followOnShard("lfu-decay-time", value -> access.decayMinutes = value);
    followOnShard("maxmemory-eviction-tenacity", value -> limits.evictionTenacity = value);
    limits.replicasOnline = picture::replicasOnline;
    followOnShard("min-replicas-to-write", value -> limits.replicasToWrite = value);
    configuration.followFlag(
        "replica-read-only", on -> scheduler.execute(() -> limits.readOnlyReplica = on));
    configuration.followFlag(
        "replica-serve-stale-data", on -> scheduler.execute(() -> limits.servesStaleData = on));
  }

  private void followClientMemory() {
    ConfigListener listener =
        changed -> {
          long bytes = clientMemoryBytes(changed);
          scheduler.execute(() -> sessions.get().memory().limit(bytes));
        };
    configuration.listen(listener, "maxmemory-clients", "maxmemory");
    long bytes = clientMemoryBytes(configuration);
    scheduler.execute(() -> sessions.get().memory().limit(bytes));
  }

  /** In bytes, or as a percentage of what the data may take. */
  private static long clientMemoryBytes(Configuration configuration) {
    String value = configuration.text("maxmemory-clients");
    if (!value.endsWith("%")) {
      return Long.parseLong(value);
    }
    long percent = Long.parseLong(value.substring(0, value.length() - 1));
    return configuration.number("maxmemory") / 100 * percent;
  }

  private void followOnShard(String name, IntConsumer limit) {
    configuration.followNumber(name, value -> scheduler.execute(() -> limit.accept((int) value)));
  }

  private void sample() {
    scheduler.schedule(this::sample, SAMPLE_MS);
    sessions.get().closeOverdue();
    restoreSockets.closeIdle();
    memoryLimits.sample();
    progress.refresh(sampler.newest());
    follower.get().look();
    if (clusterEnabled && !isSnapshotter()) {
      picture.settleSlots();
      slots.get().look();
      news.look(picture.report(), picture.isPrimary() && slots.get().isSettled());
    }
    outOfMemoryScore.role(picture.isPrimary());
    metrics
        .node()
        .sample(
            scheduler.wallMs(),
            metrics.commands().processed(),
            durable.get().shard().keyspaces().usedBytes());
  }

  private Keyspaces emptyKeyspaces() {
    return clusterEnabled
        ? new Keyspaces(CLUSTER_DATABASES, SlotHash::slotOf)
        : new Keyspaces((int) configuration.number("databases"), null);
  }

  /** Snapshots lie beside the log: a node without its disk has neither. */
  private SnapshotSettings snapshotSettings() throws IOException {
    UUID shard = settings.log().shardId();
    SnapshotDirectory directory =
        SnapshotDirectory.open(settings.log().directory().resolveSibling(SNAPSHOT_DIRECTORY));
    return new SnapshotSettings(
        directory,
        snapshotWriter,
        new ShardRestorer(directory, shard, this::emptyKeyspaces, limits),
        shard,
        () -> configuration.number("snapshot-log-size"),
        new SnapshotPeers(
            log.messages(),
            members::otherHolders,
            settings.members().size() == 1,
            !isSnapshotter(),
            isSnapshotter() || settings.log().joining(),
            snapshotReader,
            () -> configuration.number("snapshot-fetch-rate"),
            restart));
  }

  private DurabilitySettings durabilitySettings() {
    return new DurabilitySettings(
        configuration.number("lease-duration-ms"),
        configuration.number("watchdog-timeout-ms"),
        DurabilitySettings.DEFAULT_READY_WITHIN_MS,
        DurabilitySettings.DEFAULT_STEP_DOWN_WITHIN_MS,
        settings.isSoleVoter(),
        members::otherDataMembers);
  }

  private boolean isSnapshotter() {
    return settings.self().role() == MemberSetting.Role.SNAPSHOTTER;
  }

  /** On the thread that samples the log. */
  private void look(LogStatus status) {
    members.follow(log.members(), log.newcomers());
    silent.look(status);
  }
}
