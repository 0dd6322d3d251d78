package io.engramdb.node.scripts;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.commands.AllCommands;
import io.engramdb.node.commands.TransactionCommands;
import io.engramdb.node.config.ConfigScope;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.config.Configuration;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.EvictionPolicy;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.ReplicationSource;
import io.engramdb.node.engine.value.Value;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Features;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.rdb.ValueDump;
import io.engramdb.node.resp.Resp2ReplyWriter;
import io.engramdb.node.resp.Resp3ReplyWriter;
import io.engramdb.node.resp.RespReplyWriter;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.session.SessionRegistry;
import io.engramdb.node.shard.CommandExecutor;
import io.engramdb.node.shard.CommandSet;
import io.engramdb.node.shard.EffectLog;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.ReplayExecutor;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.sim.ManualScheduler;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A whole shard that leads, with a clock that stands still, a log in memory that commits when told,
 * and one client without a connection.
 */
final class TestShard {

  private static final int DATABASES = 16;
  private static final long EPOCH = 1;
  private static final int RECORDS_PER_RESTART = 20;

  /** One interpreter for all tests of this thread; scripts forget each other. */
  private static final ScriptHost SCRIPTS = new ScriptHost();

  private static final Configuration DEFAULTS = new Configuration(ConfigTable.standard());

  private final ValueLimits limits;
  private final CommandTable table;
  private final Keyspaces keyspaces = Features.installed().attach(new Keyspaces(DATABASES, null));
  private final ManualScheduler scheduler;
  private final Log log = new Log();
  private final NodeMetrics metrics = new NodeMetrics();
  private final Shard shard;
  private final ClientState client = new ClientState(1, "127.0.0.1:1", "127.0.0.1:2", 0);
  private final RespReplyWriter writer;
  private final ReplyBuffer buffer = new ReplyBuffer();
  private final EffectReader effects = new EffectReader();
  private int committed;

  TestShard(int protocol, long nowMs, long seed) {
    this(protocol, nowMs, seed, SCRIPTS);
  }

  /** With an interpreter of its own. */
  TestShard(int protocol, long nowMs, long seed, ScriptHost scripts) {
    this(protocol, nowMs, seed, scripts, _ -> {}, MemoryBudget.ofHeap());
  }

  /** With additional commands. */
  TestShard(CommandFamily more) {
    this(2, 1_000_000, 1, SCRIPTS, more, MemoryBudget.ofHeap());
  }

  TestShard(MemoryBudget budget) {
    this(2, 1_000_000, 1, SCRIPTS, _ -> {}, budget);
  }

  private TestShard(
      int protocol,
      long nowMs,
      long seed,
      ScriptHost scripts,
      CommandFamily more,
      MemoryBudget budget) {
    this(protocol, nowMs, seed, Commands.of(scripts, more), budget);
  }

  private TestShard(int protocol, long nowMs, long seed, Commands commands, MemoryBudget budget) {
    limits = commands.limits;
    table = commands.table;
    scheduler = new ManualScheduler(nowMs);
    client.protocol = protocol;
    client.authenticated = true;
    writer = protocol == 3 ? new Resp3ReplyWriter() : new Resp2ReplyWriter();
    writer.target(buffer);
    shard =
        new Shard(
            new Shard.Parts(
                keyspaces, log, scheduler, new SplittableRandom(seed), metrics, 1000, budget));
    shard.start(CommandSet.of(table));
    shard.enter(ShardState.CATCHING_UP);
    shard.enter(ShardState.WAITING_OUT);
    shard.lead(EPOCH, null);
  }

  /**
   * An empty shard with default limits, which takes over this one's command table: building one
   * takes longer than most tests. This shard must not be used afterwards.
   */
  TestShard successor(long nowMs, long seed) {
    ValueLimits defaults = new ValueLimits();
    try (ConfigScope config = new ConfigScope(DEFAULTS)) {
      Features.installed().all().forEach(feature -> feature.followDirectives(config, limits));
      for (Field field : ValueLimits.class.getFields()) {
        field.set(limits, field.get(defaults));
      }
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
    return new TestShard(
        client.protocol, nowMs, seed, new Commands(limits, table), MemoryBudget.ofHeap());
  }

  private record Commands(ValueLimits limits, CommandTable table) {
    static Commands of(ScriptHost scripts, CommandFamily more) {
      ValueLimits limits = new ValueLimits();
      return new Commands(limits, TestShard.table(limits, scripts, more));
    }
  }

  static CommandTable table(ValueLimits limits) {
    return table(limits, SCRIPTS, _ -> {});
  }

  CommandTable table() {
    return table;
  }

  private static CommandTable table(ValueLimits limits, ScriptHost scripts, CommandFamily more) {
    CommandTable.Builder builder = new CommandTable.Builder();
    List<CommandFamily> families = new ArrayList<>(AllCommands.dataFamilies(limits));
    if (families.stream().noneMatch(family -> family instanceof TransactionCommands)) {
      families.add(new TransactionCommands());
    }
    families.addAll(AllCommands.scriptFamilies(scripts));
    families.forEach(family -> family.register(builder));
    return builder.include(more).build();
  }

  Shard shard() {
    return shard;
  }

  Keyspaces keyspaces() {
    return keyspaces;
  }

  /** Sessions on this shard, whose slow scripts call back as on a node. */
  SessionRegistry sessions(ScriptHost scripts, Runnable pollSockets) {
    scripts.whileBusy(() -> shard.lookAround(scripts, pollSockets));
    RespReplyWriter shared = new Resp2ReplyWriter();
    return new SessionRegistry(
        shard,
        scheduler,
        (protocol, target) -> {
          shared.target(target);
          return shared;
        },
        state -> state.authenticated = true);
  }

  MemoryBudget budget() {
    return shard.memory().budget();
  }

  NodeMetrics metrics() {
    return metrics;
  }

  /** How much room there is, and what goes when there is none. */
  void limitMemory(long bytes, EvictionPolicy policy) {
    shard.limits().maxMemoryBytes = bytes;
    keyspaces.access().policy = policy;
  }

  /** The idle node loses its role, and wins it back. */
  void reelect() {
    shard.demote();
    shard.enter(ShardState.CATCHING_UP);
    shard.enter(ShardState.WAITING_OUT);
    shard.lead(EPOCH + 1, null);
  }

  /** The node is the primary no more. */
  void demote() {
    shard.demote();
  }

  ValueLimits limits() {
    return limits;
  }

  /** Another server says from now on what the data are, and maybe clients do as well. */
  void follow(boolean readOnly) {
    keyspaces.source().load(ReplicationSource.ofServer("source", 1));
    shard.limits().readOnlyReplica = readOnly;
  }

  /** Runs what that server has replicated; why it can't be run, or null. */
  @Nullable CommandError replicate(String... words) {
    shard.beginTurn();
    byte[][] bytes = new byte[words.length][];
    for (int i = 0; i < words.length; i++) {
      bytes[i] = words[i].getBytes(StandardCharsets.ISO_8859_1);
    }
    Effect command = new Effect(0, bytes);
    return shard.replicated().run(List.of(command), List.of(), shard.nowMs());
  }

  /** Answers another client in the middle of a script. */
  void answerMeanwhile(Args args) {
    RespReplyWriter other = new Resp2ReplyWriter();
    other.target(new ReplyBuffer());
    CommandExecutor desk = shard.busyDesk().executor();
    desk.execute(desk.resolve(args), args, new ClientState(2, "", "", 0), other);
  }

  long nowMs() {
    return scheduler.wallMs();
  }

  void advance(long ms) {
    Invariant.check(ms >= 0, "time goes on, not back: %d", ms);
    scheduler.advance(ms);
  }

  ClientState client() {
    return client;
  }

  /** CLIENT NO-TOUCH. */
  void noTouch(boolean on) {
    client.noTouch = on;
  }

  void select(int database) {
    client.database = database;
  }

  /** Whether the request is refused before it runs, or before it is queued. */
  boolean refuses(Args args) {
    var spec = shard.executor().resolve(args);
    return spec == null || spec.isContainer() || !spec.acceptsWords(args.count());
  }

  /** Runs one request; nothing is committed. */
  Reply execute(Args args) {
    return Reply.ofResp(run(args));
  }

  /** The same; the reply as it would be sent, empty if the client waits for keys. */
  String run(Args args) {
    shard.beginTurn();
    // What a session asks first; here everything is taken.
    shard.admits(shard.executor().resolve(args), client);
    shard.executor().execute(shard.executor().resolve(args), args, client, writer);
    String resp =
        new String(buffer.array(), buffer.start(), buffer.sizeBytes(), StandardCharsets.ISO_8859_1);
    buffer.take(buffer.sizeBytes());
    return resp;
  }

  /** What DUMP says of a key, as text of one byte a character; empty if there is none. */
  String dump(String key) {
    String reply = run(Args.of("DUMP", key));
    int begin = reply.indexOf("\r\n") + 2;
    return reply.startsWith("$") && begin < reply.length()
        ? reply.substring(begin, reply.length() - 2)
        : "";
  }

  /** Ends the turn. */
  void endTurn() {
    scheduler.runReady();
  }

  /** Ends the turn and commits everything; returns the effects committed, one a line. */
  List<String> commit() {
    return commitRuns().stream().flatMap(List::stream).toList();
  }

  /** The same, but what belongs together is one element. */
  List<List<String>> commitRuns() {
    endTurn();
    List<List<String>> runs = new ArrayList<>();
    while (!shard.isDrained()) {
      while (committed < log.records.size()) {
        for (List<Effect> run : effects.read(EPOCH, log.records.get(committed))) {
          runs.add(run.stream().map(TestShard::text).toList());
        }
        committed++;
        shard.committed(EPOCH, committed);
        scheduler.runReady();
      }
      if (!shard.isDrained()) {
        // What is left waits a moment for clients to return.
        scheduler.advance(1);
        scheduler.runTimers();
      }
    }
    return runs;
  }

  /** The shard's periodic work: active expiry. */
  void cycle() {
    scheduler.runTimers();
  }

  /** The DATA records that have been appended. */
  List<byte[]> records() {
    return log.records;
  }

  /** The keyspaces that a replica has after all committed records. */
  Keyspaces replayed() {
    Keyspaces replica = Features.installed().attach(new Keyspaces(DATABASES, null));
    ReplayExecutor replay = new ReplayExecutor(table, replica);
    for (byte[] record : log.records) {
      replay.apply(EPOCH, record);
    }
    replica.beginCommand(nowMs(), ExpiryMode.REPLAY, false);
    return replica;
  }

  /**
   * The same for a replica with limits of its own that starts anew from a snapshot now and then.
   */
  Keyspaces replayed(ValueLimits itsLimits, Random random) {
    CommandTable itsTable = table(itsLimits);
    Keyspaces replica = Features.installed().attach(new Keyspaces(DATABASES, null));
    ReplayExecutor replay = new ReplayExecutor(itsTable, replica);
    for (byte[] record : log.records) {
      replay.apply(EPOCH, record);
      if (random.nextInt(RECORDS_PER_RESTART) == 0) {
        replica = restored(replica, itsLimits);
        ReplayExecutor next = new ReplayExecutor(itsTable, replica);
        next.restore(replay.runningChecksum(), replay.lastStampMs(), replay.appliedRecords());
        replay = next;
      }
    }
    replica.beginCommand(nowMs(), ExpiryMode.REPLAY, false);
    return replica;
  }

  /** What a snapshot keeps: each value as it is written, and made anew from that. */
  private static Keyspaces restored(Keyspaces from, ValueLimits limits) {
    Keyspaces fresh = Features.installed().attach(new Keyspaces(DATABASES, null));
    fresh.beginCommand(0, ExpiryMode.REPLAY, false);
    for (int i = 0; i < from.count(); i++) {
      Keyspace old = from.database(i);
      Keyspace made = fresh.database(i);
      old.forEach(
          entry -> {
            Entry added =
                made.add(entry.key(), 0, entry.key().length, writtenAndRead(entry, limits));
            if (entry.expires()) {
              made.expireAt(added, old.expireAtMs(entry));
            }
          });
    }
    fresh.endCommand();
    return fresh;
  }

  private static Value writtenAndRead(Entry entry, ValueLimits limits) {
    try {
      return ValueDump.decode(
          ValueDump.encode(entry.value()), limits, Features.installed().valueTypes());
    } catch (ValueDump.WrongFooter | ValueDump.WrongValue e) {
      throw new IllegalStateException(e);
    }
  }

  static Args args(List<String> words) {
    return Args.of(
        words.stream()
            .map(word -> word.getBytes(StandardCharsets.ISO_8859_1))
            .toArray(byte[][]::new));
  }

  private static String text(Effect effect) {
    List<String> words = new ArrayList<>();
    for (byte[] word : effect.words()) {
      words.add(new String(word, StandardCharsets.ISO_8859_1));
    }
    words.set(0, words.get(0).toUpperCase(Locale.ROOT));
    return (effect.database() == 0 ? "" : "[" + effect.database() + "] ") + Words.join(words);
  }

  private static final class Log implements EffectLog {
    private final List<byte[]> records = new ArrayList<>();

    @Override
    public Position append(
        long epoch, long sequence, Kind kind, byte[] bytes, int offset, int length) {
      Invariant.check(kind == Kind.DATA, "a control record in a script");
      records.add(Arrays.copyOfRange(bytes, offset, offset + length));
      return new Position(epoch, records.size());
    }
  }
}
