package io.engramdb.node.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.engramdb.node.base.Allocated;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.MemoryBudget.Use;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.cluster.ClusterView;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.KeyTransfers;
import io.engramdb.node.config.ConfigException;
import io.engramdb.node.config.ConfigSources;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.MemoryColdStore;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Features;
import io.engramdb.node.metrics.ShardMetrics;
import io.engramdb.node.net.RespWriters;
import io.engramdb.node.pubsub.MessageHub;
import io.engramdb.node.pubsub.MessageRelay;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.security.UserRegistry;
import io.engramdb.node.sentinel.SentinelView;
import io.engramdb.node.server.ShardCommands;
import io.engramdb.node.session.Connection;
import io.engramdb.node.session.Session;
import io.engramdb.node.session.SessionRegistry;
import io.engramdb.node.shard.CommandSet;
import io.engramdb.node.shard.EffectLog;
import io.engramdb.node.shard.NodeServices;
import io.engramdb.node.shard.ReplayExecutor;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.sim.ManualScheduler;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32;
import java.util.zip.Checksum;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A primary with every command and real sessions, which measures the memory of a request. */
@NullMarked
final class MeteredShard {
  private static final long EPOCH = 1;
  private static final ClusterView VIEW = new ServerHarness(true).clusterView(true);

  /**
   * @param requested the least available memory with which the budget admits the command
   * @param grown by how much the data grew in the ledger
   * @param records how many log records it caused
   */
  record Measurement(String reply, long allocated, long requested, long grown, int records) {}

  final MemoryBudget budget;
  final Keyspaces keyspaces;
  final CommandTable table;
  final ValueLimits limits = new ValueLimits();
  final ManualScheduler scheduler = new ManualScheduler(1_000_000);
  final Shard shard;
  final SessionRegistry sessions;
  final MessageHub hub;

  /** Covers the bytes of all data records. */
  final Checksum logged = new CRC32();

  /** Applies the data records, if a test sets it before the first. */
  @Nullable ReplayExecutor replica;

  long loggedBytes;

  private final List<Client> clients = new ArrayList<>();
  private int appended;
  private int committed;
  private int dataRecords;

  MeteredShard(long heapBytes, boolean cluster, ScriptHost scripts) {
    this(heapBytes, cluster, scripts, new SplittableRandom(1), false, NodeServices.NONE);
  }

  /** With {@code flash}, every value moves to flash after each command. */
  MeteredShard(
      long heapBytes,
      boolean cluster,
      ScriptHost scripts,
      RandomGenerator random,
      boolean flash,
      NodeServices node) {
    budget = new MemoryBudget(heapBytes);
    keyspaces = cluster ? new Keyspaces(1, SlotHash::slotOf) : new Keyspaces(16, null);
    Features.installed().attach(keyspaces).features().set(FeatureVersion.LATEST);
    if (cluster) {
      keyspaces.slots().load(ShardSlots.words(SlotSet.ALL, null, null, false));
    }
    if (flash) {
      keyspaces.enableTier(new MemoryColdStore(scheduler::execute), budget, true);
    }
    ShardMetrics metrics = new ShardMetrics();
    EffectLog log =
        (epoch, _, kind, bytes, offset, length) -> {
          if (kind == EffectLog.Kind.DATA) {
            dataRecords++;
            loggedBytes += length;
            logged.update(bytes, offset, length);
            if (replica != null) {
              replica.apply(epoch, Arrays.copyOfRange(bytes, offset, offset + length));
            }
          }
          return new EffectLog.Position(epoch, ++appended);
        };
    shard =
        new Shard(
            new Shard.Parts(keyspaces, log, scheduler, random, metrics.node(), 1_000_000, budget));
    UserRegistry users = UserRegistry.open();
    sessions = new SessionRegistry(shard, scheduler, new RespWriters(), users::greet);
    hub = new MessageHub(shard, sessions::find, MessageRelay.NONE, metrics.node());
    sessions.onEnd(hub::forget);
    keyspaces.users().listen(users::logged);
    FakeShard status = new FakeShard();
    ShardServices services =
        new ShardServices(
            configuration(),
            status,
            status,
            new FixedProcess(),
            metrics,
            scripts,
            shard::commandTable,
            cluster ? () -> VIEW : null);
    table =
        ShardCommands.table(
            services,
            limits,
            Features.installed(),
            List.of(),
            _ -> new EmptyTransfer(),
            users,
            sessions,
            hub,
            () -> new SentinelView("shard", false, VIEW, Map.of(), true, 2, 1000));
    users.speakOf(table);
    shard.start(CommandSet.of(table), node);
    shard.enter(ShardState.CATCHING_UP);
    shard.enter(ShardState.WAITING_OUT);
    shard.lead(EPOCH, null);
    connect();
  }

  private static Configuration configuration() {
    try {
      return ConfigSources.load(
          ConfigTable.standard(), null, Map.of(), List.of("--enable-debug-command", "yes"));
    } catch (ConfigException e) {
      throw new IllegalStateException(e);
    }
  }

  static Args args(List<String> words) {
    return Args.of(words.stream().map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new));
  }

  /** The content of a bulk reply. */
  static String bulk(String reply) {
    return reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
  }

  void evict(long maxMemoryBytes, EvictionPolicy policy) {
    keyspaces.access().policy = policy;
    shard.limitMemory(maxMemoryBytes);
  }

  void advanceClock(long ms) {
    scheduler.advance(ms);
  }

  /** Further requests use a new connection. */
  void connect() {
    clients.add(new Client());
  }

  /** Replaces all connections with a new one. */
  void reconnect() {
    clients.forEach(Client::close);
    clients.clear();
    connect();
  }

  /** Returns the reply, which is empty if the client still waits. */
  String call(String... words) {
    return call(List.of(words));
  }

  String call(List<String> words) {
    submit(args(words));
    return settle();
  }

  String call(Args request) {
    submit(request);
    return settle();
  }

  /** Submits a request that may have to wait. Returns whether it does. */
  boolean isHeldBack(List<String> words) {
    Client client = clients.getLast();
    client.pending = args(words);
    client.resume();
    scheduler.runReady();
    return client.pending != null;
  }

  /** Runs a request while at most that much of the budget is available. */
  Measurement measure(List<String> words, long availableBytes) {
    Args request = args(words);
    // The ledger is read once per 256 KB of requests: this restarts the count.
    shard.memory().force(1 << 20);
    long taken = Math.max(0, budget.availableBytes() - availableBytes);
    budget.charge(Use.CLIENTS, taken);
    long before = budget.availableBytes();
    long data = budget.usedBytes(Use.DATA);
    int records = dataRecords;
    shard.memory().takeLeastSpareBytes();
    long allocated = submit(request);
    long requested = before - Math.min(before, shard.memory().takeLeastSpareBytes());
    budget.charge(Use.CLIENTS, -taken);
    String reply = settle();
    return new Measurement(
        reply, allocated, requested, budget.usedBytes(Use.DATA) - data, dataRecords - records);
  }

  /** Returns the bytes that executing the request allocated. */
  private long submit(Args request) {
    Client client = clients.getLast();
    client.pending = request;
    client.resume();
    if (client.pending != null) {
      // A script starts in a task of its own.
      scheduler.runReady();
    }
    Invariant.check(client.pending == null, "the session did not take the request");
    return client.allocated;
  }

  /** Runs all tasks and commits, and returns the replies since the last call. */
  String settle() {
    scheduler.runReady();
    while (committed < appended || !shard.isDrained()) {
      if (committed < appended) {
        shard.committed(EPOCH, ++committed);
      } else {
        scheduler.advance(1);
        scheduler.runTimers();
      }
      scheduler.runReady();
    }
    ByteArrayOutputStream output = clients.getLast().output;
    String reply = output.toString(ISO_8859_1);
    output.reset();
    return reply;
  }

  /** The target of {@code MIGRATE}, which takes no key. */
  private static final class EmptyTransfer implements KeyTransfers.Transfer {
    @Override
    public KeyTransfers.Result result() {
      return new KeyTransfers.Result(new BitSet(), null);
    }

    @Override
    public void abort() {}
  }

  private final class Client implements Connection {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Session session = sessions.open(this, "127.0.0.1:1", "127.0.0.1:2");
    private @Nullable Args pending;
    private long allocated;

    @Override
    public void write(byte[] bytes, int offset, int length) {
      output.write(bytes, offset, length);
    }

    @Override
    public void flush() {}

    @Override
    public long unsentBytes() {
      return 0;
    }

    @Override
    public void resume() {
      Args request = pending;
      if (request != null) {
        allocated = Allocated.by(() -> pending = session.submit(request) ? null : request);
      }
    }

    @Override
    public void closeAfterFlush() {
      close();
    }

    @Override
    public void close() {
      scheduler.execute(session::closed);
    }
  }
}
