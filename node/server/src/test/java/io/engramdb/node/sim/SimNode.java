package io.engramdb.node.sim;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.commands.AclCommands;
import io.engramdb.node.commands.AllCommands;
import io.engramdb.node.commands.TransactionCommands;
import io.engramdb.node.durability.DurabilitySettings;
import io.engramdb.node.durability.DurableShard;
import io.engramdb.node.durability.ReplicaProgress;
import io.engramdb.node.durability.RollbackFailover;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.MemoryColdStore;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.peer.LaneFormat;
import io.engramdb.node.peer.MessageRouter;
import io.engramdb.node.resp.Resp2ReplyWriter;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.session.Session;
import io.engramdb.node.session.SessionRegistry;
import io.engramdb.node.shard.CommandSet;
import io.engramdb.node.shard.NodeServices;
import io.engramdb.node.shard.Shard;
import io.engramdb.txlog.api.TxLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** One data node: a process that can crash and start again on the disk that it left. */
final class SimNode {

  static final int DATABASES = 2;

  private static final long MAX_REBUILD_PAUSE_NANOS = 30_000_000;
  private static final long MAX_FLASH_READ_NANOS = 3_000_000;

  private final SimWorld world;
  private final String name;
  private final long skewMs;
  private final int ratePpm;
  private final DurabilitySettings settings;
  private final Random random;
  private final Set<SimConnection> connections = new LinkedHashSet<>();

  /** Set while the world builds the commands of a new process. */
  NodeServices services = NodeServices.NONE;

  private SimScheduler scheduler;
  private SimWorkers workers;
  private DurableShard durable;
  private MemoryColdStore flash;
  private long heapBytes = Runtime.getRuntime().maxMemory();
  private long rebuildNanos;
  private SessionRegistry sessions;
  private boolean running;
  private int starts;
  private MessageRouter router;
  private ReplicaProgress progress;

  SimNode(
      SimWorld world,
      String name,
      long skewMs,
      int ratePpm,
      DurabilitySettings settings,
      Random random) {
    this.world = world;
    this.name = name;
    this.skewMs = skewMs;
    this.ratePpm = ratePpm;
    this.settings = settings;
    this.random = random;
  }

  String name() {
    return name;
  }

  boolean isRunning() {
    return running;
  }

  /** How often the process was started. */
  int starts() {
    return starts;
  }

  SimScheduler scheduler() {
    return scheduler;
  }

  SimWorkers workers() {
    return workers;
  }

  /** Null once the connection is closed. */
  SimConnection connectionOf(ClientState client) {
    return connections.stream().filter(each -> each.serves(client)).findAny().orElse(null);
  }

  DurableShard durable() {
    return durable;
  }

  SessionRegistry sessions() {
    return sessions;
  }

  Shard shard() {
    return durable.shard();
  }

  boolean runs(SimConnection connection) {
    return running && connections.contains(connection);
  }

  static CommandTable table(CommandFamily... more) {
    CommandTable.Builder builder = new CommandTable.Builder();
    List<CommandFamily> families = new ArrayList<>(AllCommands.dataFamilies(new ValueLimits()));
    if (families.stream().noneMatch(family -> family instanceof TransactionCommands)) {
      families.add(new TransactionCommands());
    }
    families.addAll(List.of(more));
    UserRegistry users = UserRegistry.open();
    families.add(
        new AclCommands(
            users,
            () -> {
              throw new UnsupportedOperationException("nobody is refused anything");
            }));
    families.addAll(AllCommands.scriptFamilies(new ScriptHost(System::nanoTime, 1 << 20)));
    families.forEach(family -> family.register(builder));
    CommandTable table = builder.build();
    users.speakOf(table);
    return table;
  }

  MemoryColdStore flash() {
    return flash;
  }

  /** Applies from the next start. */
  void limitHeap(long bytes) {
    heapBytes = bytes;
  }

  /** Makes each round of a rebuild take at least this long, as with much data. */
  void slowRebuilds(long roundMs) {
    rebuildNanos = roundMs * 1_000_000;
  }

  Keyspaces emptyKeyspaces() {
    Keyspaces keyspaces = world.emptyKeyspaces();
    if (world.spillsAll()) {
      keyspaces.enableTier(flash, new MemoryBudget(heapBytes), true);
    }
    return keyspaces;
  }

  void start(UnaryOperator<TxLog> wrap) {
    starts++;
    flash =
        new MemoryColdStore(
            read -> world.log().schedule(random.nextLong(MAX_FLASH_READ_NANOS), read));
    scheduler = new SimScheduler(world.log(), name, skewMs, ratePpm, random);
    workers = new SimWorkers(scheduler, failure -> world.violation(name + ": " + failure));
    SimScheduler mine = scheduler;
    SimSnapshots snapshots = world.snapshots();
    TxLog log = wrap.apply(world.log().open(name));
    durable =
        new DurableShard(
            new DurableShard.Parts(
                this::emptyKeyspaces,
                log,
                mine,
                task ->
                    world
                        .log()
                        .schedule(
                            rebuildNanos + random.nextLong(MAX_REBUILD_PAUSE_NANOS),
                            () -> mine.execute(task)),
                new SplittableRandom(random.nextLong()),
                () -> new UUID(random.nextLong(), random.nextLong()),
                new NodeMetrics(),
                settings,
                snapshots == null ? null : snapshots.settings(this, mine, random),
                cause -> world.fatal(this, cause),
                new MemoryBudget(heapBytes)));
    CommandSet commands = world.commands(this);
    durable.shard().start(commands, services);
    if (world.losses() != null) {
      durable.shard().lossWindow().setMaxLagMs(world.losses().maxLagMs());
    }
    connectToPeers(durable, mine);
    Resp2ReplyWriter writer = new Resp2ReplyWriter();
    sessions =
        new SessionRegistry(
            durable.shard(),
            mine,
            (protocol, buffer) -> {
              writer.target(buffer);
              return writer;
            },
            client -> {
              client.authenticated = true;
              client.user = "default";
            });
    running = true;
    try {
      durable.start();
    } catch (IOException failure) {
      throw new AssertionError(failure);
    }
  }

  private void connectToPeers(DurableShard own, SimScheduler thread) {
    LaneFormat format = new LaneFormat.Members(own.shard().keyspaces().features()::current);
    router = MessageRouter.attach(world.log().messages(name), format, thread);
    own.connect(router);
    ReplicaProgress tracker =
        new ReplicaProgress(
            router,
            thread,
            settings.otherDataMembers(),
            () -> own.shard().state().showsData() ? own.appliedIndex() : -1,
            own.log()::expediteDelivery);
    progress = tracker;
    own.chooseSuccessorsBy(tracker);
    RollbackFailover.install(own, thread, tracker, settings.otherDataMembers());
  }

  MessageRouter router() {
    return router;
  }

  /** Queries the replicas, as a server does periodically. */
  void refreshReplicaProgress() {
    progress.refresh(durable().log().status());
  }

  /** The process dies; clients notice. */
  void crash() {
    running = false;
    scheduler.kill();
    workers.kill();
    durable.shard().stop();
    world.log().crash(name);
    connections.forEach(SimConnection::hangUp);
    connections.clear();
  }

  /** A client connects. */
  SimConnection connect(SimConnection.Peer peer) {
    return connect(peer, connection -> sessions.open(connection, name + "-client", name));
  }

  /** A client connects through an endpoint, which has given it this id. */
  SimConnection connect(SimConnection.Peer peer, long id) {
    return connect(peer, connection -> sessions.open(connection, id, name + "-client", name));
  }

  private SimConnection connect(SimConnection.Peer peer, Function<SimConnection, Session> open) {
    SimConnection connection = new SimConnection(world, this, peer, random);
    connections.add(connection);
    connection.attach(open.apply(connection));
    return connection;
  }
}
