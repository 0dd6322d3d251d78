package io.engramdb.node.server;

import io.engramdb.node.admin.AdminBackend;
import io.engramdb.node.admin.AdminListener;
import io.engramdb.node.admin.StatusReader;
import io.engramdb.node.base.BuildInfo;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.durability.WarmUp;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.monitoring.MonitoringPages;
import io.engramdb.node.net.RespServer;
import io.engramdb.node.shard.NodeServices;
import io.engramdb.node.shard.ShardScheduler;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One shard in a process: its event loop, log and client ports. An instance runs once; {@link
 * DataMember} restarts a shard by replacing it.
 *
 * <p>The constructor builds the assemblies in dependency order. Each receives only earlier ones and
 * subscribes to them. Commands come late because they act on nearly everything.
 */
final class ShardRuntime {
  private static final Logger LOG = LoggerFactory.getLogger(ShardRuntime.class);
  private static final long READY_POLL_MS = 10;

  private final ShardContext context;
  private final FlashTier flash;
  private final StorageAssembly storage;
  private final PeerAssembly peers;
  private final ClientAssembly clients;
  private final BackupAssembly backups;
  private final EncryptionAssembly encryption;
  private final ReplicationAssembly replication;
  private final SlotAssembly slots;
  private final CommandAssembly commands;
  private final ClientPorts ports;
  private final SharedPortService sharedPort;
  private final MonitoringAssembly monitoring;
  private final AdminAssembly admin;
  private volatile boolean hasServed;
  private boolean stopped;

  /**
   * Builds the shard without opening its ports or its log.
   *
   * @param flash closed with the shard
   * @param requestRestart called on any thread to load a fetched snapshot or rebuild the flash tier
   */
  ShardRuntime(
      ShardContext context,
      FlashTier flash,
      ClientTls tls,
      AdminListener adminListener,
      ShardOperations.Stopper stopper,
      Runnable requestRestart)
      throws ConfigException, IOException {
    this.context = context;
    this.flash = flash;
    storage = StorageAssembly.create(context, flash, requestRestart);
    peers = PeerAssembly.create(context, storage);
    clients = ClientAssembly.create(context, storage, peers);
    backups = BackupAssembly.create(context, storage);
    encryption = EncryptionAssembly.create(context, storage, peers);
    replication = ReplicationAssembly.create(context, storage, clients);
    ShardPicture status = newStatus();
    holdRequestsForSuccessor(status);
    backups.connect(context, storage, peers.asPeers(context, storage, status));
    slots =
        SlotAssembly.create(context, storage, peers, clients, replication.sources(), status, tls);
    var catalog = CatalogAssembly.install(context, storage, peers, clients, status.shardId());
    ShardOperations control =
        new ShardOperations(
            storage.durable(),
            peers.sampler(),
            peers.progress(),
            stopper,
            replication.feeds(),
            storage.membership(context, status),
            slots.mover(),
            backups.archive(),
            adminListener);
    StatusReader reader = AdminAssembly.statusReader(context, storage, peers, status);
    commands =
        CommandAssembly.create(
            context,
            storage,
            peers,
            clients,
            replication.restoreSockets(),
            status,
            List.of(reader, slots.commands()),
            control);
    admin =
        AdminAssembly.create(
            context, storage, peers, reader, clients, slots, status, control, commands, tls);
    SpreadingAssembly.install(context, storage, peers, status, stopper);
    // From here on the event loop uses the memory budget: register gauges above this line.
    RespServer server = clients.newServer(context);
    clients.allowList().subscribe(server::admitOnly);
    var endpoint = EndpointAssembly.install(context, storage, peers, clients, status, server, tls);
    ports = new ClientPorts(context.scope(), context.budget(), server, tls, endpoint.sessions());
    sharedPort =
        new SharedPortService(
            context.configuration(),
            context.tasks(),
            status,
            storage.log()::isCurrent,
            storage.shard().keyspaces().features(),
            server,
            tls,
            endpoint.sessions());
    monitoring =
        MonitoringAssembly.create(
            context, storage, peers, status, commands.services(), server, tls);
    startShard(catalog, endpoint, status);
  }

  private void startShard(
      @Nullable CatalogPort catalog, EndpointAssembly endpoint, ShardPicture status) {
    NodeServices services =
        new NodeServices(
            catalog,
            endpoint.host().scope,
            commands.transactions(),
            storage.spoolSpace(context),
            status::replicasOnline,
            replication.follower()::isLinked);
    storage.shard().start(commands.commands(), services);
  }

  private void holdRequestsForSuccessor(ShardPicture status) {
    SuccessorWait successorWait =
        new SuccessorWait(storage.durable(), context.scheduler(), status, context.clusterEnabled());
    context.tasks().add(successorWait::tick);
    clients.sessions().awaitPrimaryBy(successorWait);
  }

  private ShardPicture newStatus() {
    return new ShardPicture(
        storage.durable(),
        clients.sessions(),
        peers.sampler(),
        peers.silent(),
        peers.endpoints(),
        backups.daily(),
        backups.archive(),
        replication.follower(),
        context.configuration(),
        storage.members(),
        peers.news());
  }

  /** Call it before {@link #listen}. */
  void warmUpWith(WarmUp warmUp) {
    peers.progress().warmUpWith(warmUp);
  }

  /** Accepts clients, which get -LOADING. A port conflict fails here, before a log is created. */
  void listen() throws IOException {
    ConfigBindings.bind(context, storage, clients);
    context.tasks().start();
    ports.bind();
    sharedPort.start();
  }

  /** Loads the newest snapshot, then starts the log and the background services. */
  void start() throws IOException {
    // Loading may move journals to the disk, and must leave its reserve.
    storage.diskWatch().start();
    try {
      storage.durable().start();
    } catch (ColdReadException e) {
      if (isStopped()) {
        return;
      }
      throw new IOException("cannot load the snapshot: " + e.getMessage(), e);
    }
    peers.sampler().start();
    monitoring.start();
    backups.start();
    encryption.start();
    Configuration configuration = context.configuration();
    LOG.info(
        "Process {} listens on {} port {}, TLS port {}, build {}",
        ProcessHandle.current().pid(),
        configuration.text("bind"),
        configuration.number("port"),
        configuration.number("tls-port"),
        BuildInfo.id());
    scheduler().execute(this::logWhenReady);
  }

  /** Accepts no further connections from clients or members; established ones stay. */
  void stopListening() {
    ports.stopListening();
    storage.log().stopListening();
  }

  private synchronized boolean isStopped() {
    return stopped;
  }

  private void logWhenReady() {
    if (storage.shard().state().showsData()) {
      hasServed = true;
      LOG.info(
          "{}, PID: {}",
          context.isSnapshotter() ? "Ready to make snapshots" : "Ready to accept connections",
          ProcessHandle.current().pid());
    } else {
      scheduler().schedule(this::logWhenReady, READY_POLL_MS);
    }
  }

  /** Ends the client connections of a planned stop. Not for the shard's thread. */
  synchronized void drainClients() {
    if (!stopped) {
      sharedPort.giveUp();
      ports.drain();
    }
  }

  /** Closes the ports, the background services and the log, which is enough before an exit. */
  synchronized void stop(boolean archiveTail) {
    if (stopped) {
      return;
    }
    stopped = true;
    admin.invoker().close();
    sharedPort.close();
    ports.close();
    monitoring.close();
    backups.close(archiveTail);
    encryption.close();
    storage.diskWatch().close();
    peers.sampler().close();
    storage.durable().close();
    context.stopTasks().forEach(Runnable::run);
    storage.overflow().close();
    flash.close();
  }

  /** Stops, then releases listeners, threads and native memory. Not for the shard's own threads. */
  void close() {
    stop(false);
    // After a stop during the start, the log may have opened since.
    storage.durable().close();
    context.scope().close();
    replication.close();
    slots.mover().close();
    context.threads().close();
    clients.scripts().close();
  }

  ShardScheduler scheduler() {
    return context.scheduler();
  }

  DurableShard durable() {
    return storage.durable();
  }

  BackupAssembly backups() {
    return backups;
  }

  AdminBackend admin() {
    return admin.backend();
  }

  boolean hasOtherDataMembers() {
    return !storage.members().otherDataMembers().isEmpty();
  }

  boolean hasServed() {
    return hasServed;
  }

  MonitoringPages pages() {
    return monitoring.pages();
  }
}
