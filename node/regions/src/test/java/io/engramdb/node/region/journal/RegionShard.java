package io.engramdb.node.region.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.FeatureVersion;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.cluster.SlotHash;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.commands.AllCommands;
import io.engramdb.node.commands.TransactionCommands;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.MemoryColdStore;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.feature.Features;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.resp.Resp2ReplyWriter;
import io.engramdb.node.resp.RespReplyWriter;
import io.engramdb.node.shard.CommandSet;
import io.engramdb.node.shard.EffectLog;
import io.engramdb.node.shard.EffectReader;
import io.engramdb.node.shard.EffectReader.Effect;
import io.engramdb.node.shard.ReplayExecutor;
import io.engramdb.node.shard.Shard;
import io.engramdb.node.shard.ShardState;
import io.engramdb.node.sim.ManualScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** A real shard of a region: a primary, a replica, and a log that commits when it is told to. */
final class RegionShard {
  static final CommandTable TABLE = table(Features.installed());

  private static final Pattern LENGTHS = Pattern.compile("[$*][0-9]+\r\n");

  record Entry(long epoch, Bytes bytes) {}

  /** The committed records, and their effects by batch. */
  final List<Entry> records = new ArrayList<>();

  final List<List<Effect>> batches = new ArrayList<>();

  Shard primary;
  RegionJournal journal;
  ManualScheduler scheduler;
  Keyspaces replica;
  Consumer<List<Effect>> onCommit = _ -> {};

  /** What the peers report from the next {@link #switchOn} or failover on. */
  FeatureVersion peerVersion = FeatureVersion.LATEST;

  /** The heap of the next primary. */
  long heapBytes = 1L << 30;

  /** Of all keyspaces from now on; negative for the usual one. */
  private long journalAllowanceBytes = -1;

  private final boolean flash;
  private final FeatureVersion version;
  private final int databases;
  private final Features features;
  private final CommandTable table;
  final MemoryColdStore store = new MemoryColdStore(Runnable::run);
  private final ArrayDeque<byte[]> inFlight = new ArrayDeque<>();
  private final EffectReader reader = new EffectReader();
  private final ClientState client = new ClientState(1, "127.0.0.1:1", "127.0.0.1:2", 0);
  private ReplayExecutor replay;
  private long epoch;
  private Consumer<RegionJournal> setUp = _ -> {};

  /** The snapshot that the replica is writing, if any. */
  private Snapshot snapshot;

  private record Snapshot(
      Keyspaces keys,
      List<byte[]> rows,
      KeyedState.Walk walk,
      int records,
      int checksum,
      long timeMs) {}

  /** With flash, every value is cold between commands. */
  RegionShard(long nowMs, boolean flash) {
    this(nowMs, flash, 1, FeatureVersion.LATEST);
  }

  RegionShard(long nowMs, boolean flash, FeatureVersion version) {
    this(nowMs, flash, 1, version);
  }

  /** With several databases, the shard is not in cluster mode. */
  RegionShard(long nowMs, boolean flash, int databases) {
    this(nowMs, flash, databases, FeatureVersion.LATEST);
  }

  /** With a feature that is not installed. */
  RegionShard(long nowMs, Features features) {
    this(nowMs, false, 1, FeatureVersion.LATEST, features, table(features));
  }

  private RegionShard(long nowMs, boolean flash, int databases, FeatureVersion version) {
    this(nowMs, flash, databases, version, Features.installed(), TABLE);
  }

  private RegionShard(
      long nowMs,
      boolean flash,
      int databases,
      FeatureVersion version,
      Features features,
      CommandTable table) {
    this.features = features;
    this.table = table;
    this.version = version;
    this.flash = flash;
    this.databases = databases;
    replica = newKeyspaces();
    replay = new ReplayExecutor(table, replica);
    failOver(nowMs);
  }

  private static CommandTable table(Features features) {
    CommandTable.Builder builder = new CommandTable.Builder();
    AllCommands.dataFamilies(new ValueLimits(), features).forEach(builder::include);
    return builder.include(new TransactionCommands()).include(AllCommands.shardInLog()).build();
  }

  private Keyspaces newKeyspaces() {
    Keyspaces keyspaces =
        features.attach(new Keyspaces(databases, databases == 1 ? SlotHash::slotOf : null));
    keyspaces.features().set(version);
    keyspaces.enableOverflow(new MemoryOverflowStore(new MemoryBudget(heapBytes)));
    stateOf(keyspaces).pager.fixedAllowanceBytes = journalAllowanceBytes;
    if (flash) {
      // These shards also store every journal in parts.
      stateOf(keyspaces).journals.partBytes = 1;
      keyspaces.enableTier(store, MemoryBudget.ofHeap(), true);
    }
    return keyspaces;
  }

  static JournalState stateOf(Keyspaces keyspaces) {
    return (JournalState) keyspaces.states().find(JournalState.NAME);
  }

  void switchOn(int id, Set<Integer> peers, int slice) {
    setUp =
        each -> {
          each.slice = slice;
          each.switchOn(id, peers);
          peers.forEach(peer -> each.notePeer(peer, peerVersion.number(), 0));
        };
    setUp.accept(journal);
  }

  /** Makes this primary and all later ones spill after a few operations. */
  void limitJournals(long allowanceBytes, long graceMs) {
    setUp = setUp.andThen(each -> each.spiller().limit(allowanceBytes, graceMs, each.slice));
    setUp.accept(journal);
  }

  /** Replaces the primary, and gives both members this heap and limit. */
  void resize(long newHeapBytes, long limitBytes) {
    heapBytes = newHeapBytes;
    replica.enableOverflow(new MemoryOverflowStore(new MemoryBudget(heapBytes)));
    replica.limitMemory(limitBytes);
    failOver(primary.nowMs());
    primary.limitMemory(limitBytes);
  }

  /** Makes every member move its journals to disk above this size. */
  void pageJournalsAbove(long bytes) {
    journalAllowanceBytes = bytes;
    stateOf(primary.keyspaces()).pager.fixedAllowanceBytes = bytes;
    stateOf(replica).pager.fixedAllowanceBytes = bytes;
  }

  MemoryOverflowStore disk() {
    return (MemoryOverflowStore) primary.keyspaces().overflow();
  }

  /** Runs a request, whose words are separated by spaces, and returns the reply on one line. */
  String run(String request) {
    return run(Args.of(request.split(" ")));
  }

  String run(Args request) {
    return LENGTHS.matcher(runRaw(request)).replaceAll("").replace("\r\n", " ").strip();
  }

  /** Returns the reply in RESP2. */
  String runRaw(Args request) {
    ReplyBuffer buffer = new ReplyBuffer();
    RespReplyWriter writer = new Resp2ReplyWriter();
    writer.target(buffer);
    client.authenticated = true;
    primary.beginTurn();
    primary.admits(primary.executor().resolve(request), client);
    primary.executor().execute(primary.executor().resolve(request), request, client, writer);
    return new String(buffer.array(), buffer.start(), buffer.sizeBytes(), ISO_8859_1);
  }

  /** Ends the turn, and lets time pass. */
  void advance(long ms) {
    scheduler.runReady();
    scheduler.advance(ms);
  }

  /** Runs the shard's timers, however far away they are. */
  void tick() {
    scheduler.runTimers();
  }

  /** Commits everything that the primary has executed, and applies it on the replica. */
  void commit() {
    scheduler.runReady();
    while (!primary.isDrained()) {
      if (inFlight.isEmpty()) {
        // Group commit waits for more clients, but no time passes here.
        primary.submitTime();
      }
      while (!inFlight.isEmpty()) {
        byte[] record = inFlight.remove();
        records.add(new Entry(epoch, Bytes.wrap(record)));
        if (record.length > 0) {
          replay.apply(epoch, record);
          reader.read(epoch, record).forEach(onCommit.andThen(batches::add));
        }
        primary.committed(epoch, records.size());
      }
      scheduler.runReady();
    }
  }

  /** Commits, and compares the replica's data and journals with the primary's. */
  void checkReplica() {
    commit();
    assertEquals(Data.of(primary.keyspaces()), Data.of(replica), "the replica's data");
    assertEquals(stateOf(primary.keyspaces()).digest(), stateOf(replica).digest(), "its journals");
  }

  /** Loses the primary with all that is uncommitted. The next one has this wall clock. */
  void failOver(long wallMs) {
    failOver(wallMs, 0);
  }

  /** The next primary's wall clock jumps between its start and its promotion. */
  void failOver(long wallMs, long jumpMs) {
    inFlight.clear();
    epoch++;
    scheduler = new ManualScheduler(wallMs);
    primary =
        new Shard(
            new Shard.Parts(
                newKeyspaces(),
                this::append,
                scheduler,
                new SplittableRandom(epoch),
                new NodeMetrics(),
                1000,
                new MemoryBudget(heapBytes)));
    primary.start(CommandSet.of(table));
    journal = RegionJournal.of(primary.forFeatures());
    setUp.accept(journal);
    primary.restore(copyOfReplica(), replay.runningChecksum(), replay.logTime(), records.size());
    primary.enter(ShardState.CATCHING_UP);
    primary.enter(ShardState.WAITING_OUT);
    scheduler.setWallOffset(jumpMs);
    primary.lead(epoch, null);
  }

  /** Drops the primary's memory and rebuilds it from the log, as after an aborted script. */
  void rollBack() {
    commit();
    primary.rollback().rollBack();
    tick();
    rebuild();
  }

  /** Ends a rollback. */
  void rebuild() {
    primary.adopt(copyOfReplica(), replay);
    primary.rollback().finish(false);
  }

  private Keyspaces copyOfReplica() {
    Keyspaces copy = copyOfKeys(replica);
    stateOf(copy).loadRows(stateOf(replica).saveRows());
    return copy;
  }

  private EffectLog.Position append(
      long itsEpoch, long sequence, EffectLog.Kind kind, byte[] bytes, int offset, int length) {
    int kept = kind == EffectLog.Kind.DATA ? length : 0;
    inFlight.add(Arrays.copyOfRange(bytes, offset, offset + kept));
    return new EffectLog.Position(itsEpoch, (long) records.size() + inFlight.size());
  }

  private Keyspaces copyOfKeys(Keyspaces from) {
    Keyspaces copy = newKeyspaces();
    copy.beginCommand(0, ExpiryMode.REPLAY, false);
    Data.copy(from.database(0), copy.database(0));
    copy.endCommand();
    copy.slots().loadRows(from.slots().saveRows());
    return copy;
  }

  /** Takes one step of a snapshot. After the last, the replica restarts from it. */
  void stepSnapshot() {
    if (snapshot == null) {
      List<byte[]> rows = new ArrayList<>();
      KeyedState.Walk walk = stateOf(replica).beginWalk(null, Data.collecting(rows));
      snapshot =
          new Snapshot(
              copyOfKeys(replica),
              rows,
              walk,
              records.size(),
              replay.runningChecksum(),
              replay.logTime());
    } else if (snapshot.walk.step(2)) {
      replica = snapshot.keys;
      stateOf(replica).loadRows(snapshot.rows);
      replay = new ReplayExecutor(table, replica);
      replay.restore(snapshot.checksum, snapshot.timeMs, snapshot.records);
      records.subList(snapshot.records, records.size()).stream()
          .filter(record -> record.bytes.length() > 0)
          .forEach(record -> replay.apply(record.epoch, record.bytes.array()));
      snapshot = null;
    }
  }

  /** The committed effects from a batch on, apart from those of the journal. */
  List<String> ordinaryEffects(int fromBatch) {
    return batches.subList(fromBatch, batches.size()).stream()
        .flatMap(List::stream)
        .map(effect -> Args.of(effect.words()))
        .filter(effect -> JournalEffects.kindOf(effect) == null)
        .map(Args::toString)
        .toList();
  }

  /** Sets the machine's clock, and has the shard follow as after a quorum's agreement. */
  void setClock(long offsetMs) {
    scheduler.setWallOffset(offsetMs);
    primary.time().correct(scheduler.wallMs());
  }
}
