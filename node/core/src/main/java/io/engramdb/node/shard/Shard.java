package io.engramdb.node.shard;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandGroup;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.command.LongScript;
import io.engramdb.node.engine.ColdTier;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.metrics.NodeMetrics;
import io.engramdb.node.shard.EffectLog.Kind;
import io.engramdb.snapshot.time.LogTime;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One shard: its memory, its state, its turns.
 *
 * <p>A turn is everything that clients ask between two looks at the log: commands execute, then
 * {@link #endTurn} submits one record for all of them, checks the lease once, and lets the clients
 * send what may leave. Everything here runs on the shard's thread.
 *
 * <p>A new shard is idle and has no commands, because command handlers depend on the shard. Its
 * owner builds them next and passes them to {@link #start}.
 */
public final class Shard {

  /** Clients that wait for keys and are asked before others run again. */
  private static final int SERVED_PER_SLICE = 1024;

  /** Buckets of a resize that are moved per idle tick and database. */
  private static final int REHASHED_PER_TICK = 1000;

  private static final long TICK_MS = 100;
  private static final byte[] NO_BYTES = new byte[0];

  /** Everything a shard is made of that others make. */
  public record Parts(
      Keyspaces keyspaces,
      EffectLog log,
      ShardScheduler scheduler,
      RandomGenerator random,
      NodeMetrics metrics,
      long leaseDurationMs,
      MemoryBudget budget) {}

  /** Told of what the shard can't decide by itself. */
  public interface Listener {
    /** The log refused a record; nothing more can be appended in this epoch. */
    void appendRefused();

    /** A tick has passed (about ten a second); see {@link ShardTime#steadyMs}. */
    void tick(long steadyMs);

    /** A record of ours is committed, or everything in flight is. */
    void progressed();

    /** Whether committed records wait to be replayed. */
    default boolean hasReplayBacklog() {
      return false;
    }

    /** Whether this replica has won an election, even if the notice still waits after records. */
    default boolean awaitsPromotion() {
      return false;
    }
  }

  private final ShardScheduler scheduler;
  private final RandomGenerator random;
  private final ShardClock clock;
  private final ShardTime time;
  private final Keyspaces keyspaces;
  private final CommitPipeline pipeline;
  private final CommandExecutor executor;
  private final BusyDesk busyDesk;
  private final AccessTracker tracker;
  private final WatchedKeys watched = new WatchedKeys();
  private final ShardLimits limits = new ShardLimits();
  private final DataLimit dataLimit;
  private final EvictionCycle eviction;
  private final Lease lease;
  private final LeaseKeeper leaseKeeper;
  private final ReadConfirmer reads;
  private final LossWindow lossWindow;
  private final CommandMemory memory;
  private final ReplayExecutor replay;
  private final ReplicatedCommands replicated;
  private final ClientScheduler clients = new ClientScheduler();
  private final ScriptScheduler scripts;
  private final TurnLimiter turnLimiter;
  private final ActiveExpiry expiry;
  private final Rollback rollback;
  private final Deferrals deferrals;
  private final BlockedClients blocked;
  private final HeldKeys heldKeys;
  private final Upkeep upkeep;
  private final WritePacing pacing;
  private final @Nullable ShardTier tier;
  private final NodeMetrics metrics;
  private final FeatureShard forFeatures;
  private final Runnable endTurnTask = this::endTurn;

  private CommandSet commands = CommandSet.EMPTY;
  private NodeServices services = NodeServices.NONE;
  private Listener listener = new IgnoringListener();
  private MessageOutlet outlet = MessageOutlet.NONE;
  private ShardState state = ShardState.LOADING;
  private boolean inTurn;
  private long nowMs;
  private long demotedAtMs = Long.MIN_VALUE / 2;
  private long turnStartNanos;
  private long turnCount;
  private boolean stopped;
  private @Nullable Predicate<CommandSpec> delayed;

  /** Runs once, as soon as everything executed stands in appended records. */
  private @Nullable Runnable whenSent;

  public Shard(Parts parts) {
    scheduler = parts.scheduler();
    random = parts.random();
    metrics = parts.metrics();
    clock = new ShardClock(scheduler);
    time = new ShardTime(this, clock);
    keyspaces = parts.keyspaces();
    memory = new CommandMemory(parts.budget());
    keyspaces.reuseChunks(memory.chunkPool());
    DataGauge.register(parts.budget(), keyspaces, this::state);
    dataLimit = new DataLimit(keyspaces, limits, parts.budget());
    lease = new Lease(parts.leaseDurationMs());
    DirtyKeys dirty = new DirtyKeys(keyspaces.count());
    blocked = new BlockedClients(keyspaces, scheduler, new WaitHost(), parts.budget());
    eviction = new EvictionCycle(keyspaces, limits, scheduler, parts.budget(), new EvictionTurn());
    tracker = new AccessTracker(keyspaces, dirty, watched, blocked);
    keyspaces.observe(tracker);
    pipeline =
        new CommitPipeline(
            parts.log(),
            scheduler,
            clock,
            memory,
            changes(),
            keyspaces.features(),
            new PipelineEvents());
    lossWindow = new LossWindow(this, scheduler);
    leaseKeeper = new LeaseKeeper(lease, pipeline, lossWindow, clients, scheduler, this::state);
    reads = new ReadConfirmer(this, scheduler);
    replay = new ReplayExecutor(commands.table(), keyspaces, memory, changes());
    deferrals = new Deferrals(scheduler, new DeferralHost());
    expiry = new ActiveExpiry(this, scheduler);
    rollback = new Rollback(this);
    executor = executor(parts, tracker, memory);
    heldKeys = new HeldKeys(keyspaces, limits);
    upkeep = new Upkeep(keyspaces, scheduler, () -> !stopped && !limits.backgroundPaused);
    pacing = new WritePacing(parts.budget().pacer(), scheduler, this);
    parts.budget().roomMaker(new DataShrinker(this, scheduler));
    tier = keyspaces.tier() instanceof ColdTier cold ? new ShardTier(this, scheduler, cold) : null;
    replicated =
        new ReplicatedCommands(parts, limits, pipeline, executor, memory, rollback, changes());
    AccessTracker unused = new AccessTracker(keyspaces, dirty, watched, blocked);
    CommandMemory detached = new CommandMemory(new MemoryBudget(parts.budget().heapBytes()));
    busyDesk = new BusyDesk(executor(parts, unused, detached));
    scripts = new ScriptScheduler(scheduler, clients, busyDesk);
    turnLimiter =
        new TurnLimiter(
            scheduler,
            () -> !hasBudget() || listener.hasReplayBacklog(),
            () -> listener.awaitsPromotion());
    forFeatures = new FeatureShard(this);
    nowMs = clock.readMs();
  }

  /** Starts a shard that belongs to no node. */
  public void start(CommandSet newCommands) {
    start(newCommands, NodeServices.NONE);
  }

  /** Installs the commands and starts the periodic tick. Call once, before any client or record. */
  public void start(CommandSet newCommands, NodeServices newServices) {
    Invariant.check(commands == CommandSet.EMPTY, "the shard was started twice");
    commands = newCommands;
    services = newServices;
    executor.install(commands, services);
    busyDesk.install(commands, services);
    replicated.install(commands);
    replay.install(commands);
    scheduler.schedule(this::tick, TICK_MS);
  }

  private CommandExecutor executor(Parts parts, AccessTracker itsTracker, CommandMemory itsMemory) {
    return new CommandExecutor(
        keyspaces,
        itsTracker,
        pipeline,
        new AtomicBatch(pipeline, keyspaces, rollback),
        watched,
        limits,
        itsMemory,
        parts.random());
  }

  /** Who hears of the shard; set once, before anything runs. */
  public void listen(Listener newListener) {
    listener = newListener;
  }

  /**
   * Where commands leave what they have to say to other clients; set once, before anything runs.
   *
   * @param waiter hears with the clients when leadership is lost
   */
  public void speakThrough(MessageOutlet newOutlet, ShardClient waiter) {
    outlet = newOutlet;
    join(waiter);
  }

  /** Where features subscribe to key changes and their commits. */
  public KeyChanges changes() {
    return tracker.changes();
  }

  /** {@code maxmemory}, or what the heap holds of the present data if that is less. */
  public long dataLimitBytes() {
    long maxBytes = limits().maxMemoryBytes;
    return keyspaces.effectiveLimitBytes(
        maxBytes > 0 ? maxBytes : memory.budget().dataLimitBytes());
  }

  /** Installs the recorder of writes, or with null removes it. Only between commands. */
  public void recordOperations(@Nullable WriteRecorder recorder) {
    if (replicated.writeRecorder != null) {
      changes().unsubscribe(replicated.writeRecorder);
    }
    replicated.writeRecorder = recorder;
    executor.recordOperations(recorder);
    if (recorder != null) {
      changes().subscribe(recorder);
    }
  }

  /**
   * Sets the limit of the data, 0 for none. Eviction starts after the running command, because that
   * may still change the policy or be refused.
   */
  public void limitMemory(long maxBytes) {
    dataLimit.configure(maxBytes);
    eviction.enforceLimit();
    evictSoon();
  }

  /** Evicts what exceeds the limit, after the running task. For data that grow without a write. */
  public void evictSoon() {
    eviction.schedule();
  }

  // --- what it is made of

  public FeatureShard forFeatures() {
    return forFeatures;
  }

  public CommandTable commandTable() {
    return commands.table();
  }

  public Rollback rollback() {
    return rollback;
  }

  ShardScheduler scheduler() {
    return scheduler;
  }

  RandomGenerator random() {
    return random;
  }

  AccessTracker tracker() {
    return tracker;
  }

  /** Whether a feature records the clients' writes. */
  public boolean recordsOperations() {
    return replicated.writeRecorder != null;
  }

  boolean isStopped() {
    return stopped;
  }

  MessageOutlet outlet() {
    return outlet;
  }

  public CommandExecutor executor() {
    return executor;
  }

  public CommitPipeline pipeline() {
    return pipeline;
  }

  public Keyspaces keyspaces() {
    return keyspaces;
  }

  /** The time that this member has spent on executing writes and on applying those of others. */
  public long writeNanos() {
    return executor.writeNanos() + replay.applyNanos();
  }

  public ReplayExecutor replay() {
    return replay;
  }

  /** Runs what another server has replicated. */
  public ReplicatedCommands replicated() {
    return replicated;
  }

  /** Grants memory to the running command, and leads to the shard's budget. */
  public CommandMemory memory() {
    return memory;
  }

  public Lease lease() {
    return lease;
  }

  public LeaseKeeper leaseKeeper() {
    return leaseKeeper;
  }

  public ReadConfirmer reads() {
    return reads;
  }

  /** The epoch in which this node leads, or has led last. */
  public long epoch() {
    return pipeline.epoch();
  }

  /** The newest record of a primary: what it has executed so far is in it or before it. */
  public RecordPosition position() {
    return new RecordPosition(pipeline.epoch(), pipeline.newestSequence());
  }

  /** False for a record of an earlier epoch. */
  public boolean isCommitted(RecordPosition record) {
    return record.epoch() == pipeline.epoch() && record.sequence() <= pipeline.committedSequence();
  }

  /** The log index at which the primary's newest committed batch ends. */
  public long committedBatchIndex() {
    return pipeline.indexOf(pipeline.committedSequence());
  }

  /** Where features report the indexes that they rebuild after the keys were loaded. */
  public IndexRebuilds indexRebuilds() {
    return limits.indexRebuilds;
  }

  /** Where features register what they refuse. */
  public Admission admission() {
    return limits.admission;
  }

  public LossWindow lossWindow() {
    return lossWindow;
  }

  public ClientScheduler clients() {
    return clients;
  }

  public ScriptScheduler scripts() {
    return scripts;
  }

  public TurnLimiter turnLimiter() {
    return turnLimiter;
  }

  public NodeServices services() {
    return services;
  }

  public ShardLimits limits() {
    return limits;
  }

  public WatchedKeys watched() {
    return watched;
  }

  public Deferrals deferrals() {
    return deferrals;
  }

  public BlockedClients blocked() {
    return blocked;
  }

  /** Null without a flash tier. */
  public @Nullable ShardTier tier() {
    return tier;
  }

  /** Keys that nobody may change just now. */
  public HeldKeys heldKeys() {
    return heldKeys;
  }

  /** Counters of this shard, its connections and its process. */
  public NodeMetrics metrics() {
    return metrics;
  }

  public ShardState state() {
    return state;
  }

  /** Shard time, Unix milliseconds, as of this turn. */
  public long nowMs() {
    return nowMs;
  }

  public ShardTime time() {
    return time;
  }

  /** Turns so far. */
  public long turnCount() {
    return turnCount;
  }

  // --- clients

  public void join(ShardClient client) {
    clients.add(client);
  }

  public void leave(ShardClient client) {
    clients.remove(client);
    turnLimiter.forget(client);
    heldKeys.forget(client);
    deferrals.forget(client);
    blocked.forget(client);
  }

  public void endExpiryHold(ClientState client) {
    keyspaces.expiryHolds().end(client.id);
  }

  /** Makes matching commands wait until the next commit or {@link #resumeStalled}; null: none. */
  public void delayCommands(@Nullable Predicate<CommandSpec> condition) {
    delayed = condition;
  }

  /** Whether this command may run just now; otherwise the client waits for {@code resume}. */
  public boolean admits(@Nullable CommandSpec spec, ClientState client) {
    if (spec != null && services.catalog() != null && services.catalog().delays(spec, client)) {
      return false;
    }
    if (spec != null && delayed != null && delayed.test(spec)) {
      return false;
    }
    if (spec == null || !CommandExecutor.usesData(spec, client)) {
      // Stored scripts may still show what an aborted batch did to them.
      return state != ShardState.ROLLING_BACK
          || spec == null
          || spec.group() != CommandGroup.SCRIPTING;
    }
    if (state == ShardState.CATCHING_UP
        || state == ShardState.WAITING_OUT
        || state == ShardState.ROLLING_BACK
        || state == ShardState.HANDING_OVER) {
      return false;
    }
    eviction.makeRoom();
    boolean mayWrite =
        spec.isWrite() || spec.isLogged() || spec.runsScript() || client.transaction.open;
    return !mayWrite || state != ShardState.LEADING || storageKeepsUp();
  }

  /** Evicts as {@link #admits} does, for work that starts later than that. Between commands. */
  public void evictExcess() {
    eviction.makeRoom();
  }

  /** Whether the log, the collector, the flash tier and subscribers keep up with writes. */
  public boolean hasRoomForWrites() {
    return storageKeepsUp() && !heldKeys.isThrottled();
  }

  /** The same for writes that no client has sent. They wait while the log's disk is low, too. */
  public boolean hasRoomForInternalWrites() {
    return hasRoomForWrites() && !limits.logDiskLow;
  }

  private boolean storageKeepsUp() {
    return hasBudget() && !pacing.delaysWrites();
  }

  /** The client waits for keys from now on. */
  public void block(ShardClient client, ClientState state, KeyWait wait) {
    blocked.add(
        client,
        Objects.requireNonNull(state.lastCommand),
        wait.withTimes(time::toSteadyMs),
        state.database,
        time.steadyMs());
  }

  /**
   * Lets clients execute again that wait for keys which the last command, transaction or record has
   * touched.
   */
  public void serveBlocked() {
    if (blocked.hasReady() && state.showsData() && !keyspaces.source().isLoading()) {
      beginTurn();
      // What made the keys ready may have taken long: nobody gets what has expired meanwhile.
      readClock();
      if (blocked.serve(SERVED_PER_SLICE)) {
        scheduler.execute(this::serveBlocked);
      }
    }
  }

  /** What the client sent behind the command that it waited with runs a little later. */
  public void resumeSoon(ShardClient client) {
    scheduler.execute(client::resume);
  }

  // --- scripts

  /** These requests will be submitted next, one by one. */
  public void preview(Args[] batch, int count, int database) {
    if (!busyDesk.isOpen()) {
      beginTurn();
      executor.preview(batch, count, database);
    }
  }

  /**
   * In the middle of a script that has run for too long: looks at the connections.
   *
   * @param looks serves what they have sent; nothing of this shard but {@link #busyDesk} answers
   */
  public void lookAround(LongScript script, Runnable looks) {
    boolean leaseValid = !state.leads() || lease.isValid(scheduler.nanoTime());
    scripts.serveOthers(script, looks, leaseValid, nowMs);
  }

  /** Who answers in the middle of a script. */
  public BusyDesk busyDesk() {
    return busyDesk;
  }

  /** Whether effects and replies that wait leave room for more. */
  public boolean hasBudget() {
    return pipeline.waitingBytes() + clients.parkedBytes() < CommitPipeline.MAX_WAITING_BYTES;
  }

  /** Clients whose next command may not run yet. */
  public int stalledCount() {
    return clients.stalledCount() + heldKeys.waitingCount();
  }

  /** Lets every client that waits try again, in the order in which they came. */
  public void resumeStalled() {
    clients.resumeStalled();
  }

  /** Lets those try again who wait for keys that are held, after what the thread does now. */
  public void resumeHeldSoon() {
    scheduler.execute(heldKeys::resumeWaiting);
  }

  // --- turns

  /**
   * Runs work that no client has sent in a turn, and ends its run, so that its messages leave with
   * its record. Not within a command, whose session ends the run.
   */
  public <T extends @Nullable Object> T callInTurn(Supplier<T> work) {
    beginTurn();
    try {
      return work.get();
    } finally {
      runEnded();
    }
  }

  /** As {@link #callInTurn}, for work without a result. */
  public void runInTurn(Runnable work) {
    this.<@Nullable Void>callInTurn(
        () -> {
          work.run();
          return null;
        });
  }

  /** Must be called before a command runs; the turn ends after what the thread does now. */
  public void beginTurn() {
    if (!inTurn) {
      inTurn = true;
      turnCount++;
      turnStartNanos = scheduler.nanoTime();
      pipeline.beginTurn(turnStartNanos);
      turnLimiter.beginTurn(turnStartNanos);
      readClock();
      scheduler.execute(endTurnTask);
    }
  }

  void readClock() {
    nowMs = clock.readMs();
    time.update();
    executor.timeIs(nowMs);
  }

  /** How long the turn has been going on. */
  public long turnNanos() {
    return scheduler.nanoTime() - turnStartNanos;
  }

  /** A run is over: what it said to other clients may leave with the newest record. */
  public void runEnded() {
    if (!outlet.isEmpty()) {
      outlet.release(neededByMessages());
    }
  }

  /** The record that what was just said to other clients waits for; 0 if nothing was, or none. */
  public long neededByMessages() {
    if (!outlet.waits() || !state.leads()) {
      return 0;
    }
    long newest = pipeline.newestSequence();
    return newest > pipeline.committedSequence() ? newest : 0;
  }

  /** Deletes expired keys on behalf of a replica's read, and returns the time that it used. */
  public long expireForRead() {
    beginTurn();
    readClock();
    long timeMs = nowMs;
    expiry.runForRead();
    return timeMs;
  }

  /**
   * Deletes what has expired of these keys, as a read of them would. Unlike active expiry, this
   * works during a pause and a slot import. Only while LEADING, and outside a command.
   */
  public void expireKeys(int database, List<Bytes> keys) {
    expiry.expireKeys(database, keys);
  }

  private long turnTimeMs() {
    beginTurn();
    return time.steadyMs();
  }

  private void endTurn() {
    if (!inTurn) {
      return;
    }
    // What expiry and deferred replies have said; commands of clients have ended their runs.
    runEnded();
    inTurn = false;
    if (state.leads()) {
      pipeline.submit();
      runIfSent();
    }
    clients.endTurn(leaseKeeper.endTurn());
    leaseKeeper.sendAwaited();
    metrics.turnEnded(scheduler.nanoTime() - turnStartNanos, nowMs);
  }

  private void tick() {
    if (stopped) {
      return;
    }
    scheduler.schedule(this::tick, TICK_MS);
    beginTurn();
    expiry.run();
    if (tier != null) {
      tier.tick();
    }
    for (int i = 0; i < keyspaces.count() && !limits.backgroundPaused; i++) {
      keyspaces.database(i).rehash(REHASHED_PER_TICK);
    }
    upkeep.tick();
    memory.chunkPool().tick();
    deferrals.poll();
    reads.checkSoon();
    time.publish();
    listener.tick(time.steadyMs());
  }

  /** Nothing is scheduled any more; the shard is not used after this. */
  public void stop() {
    stopped = true;
    if (tier != null) {
      tier.stop();
    }
  }

  // --- state

  /** Changes the state where nothing else has to happen. */
  public void enter(ShardState newState) {
    state.checkTransitionTo(newState);
    Invariant.check(
        newState != ShardState.LEADING || pipeline.epoch() > 0, "LEADING without epoch");
    state = newState;
    executor.enter(newState);
    reads.checkSoon();
    if (newState != ShardState.WAITING_OUT && newState != ShardState.HANDING_OVER) {
      scheduler.execute(this::resumeStalled);
    }
  }

  /**
   * Becomes the primary of an epoch.
   *
   * @param genesis the shard's first record if the log has none yet, otherwise null
   */
  public void lead(long epoch, byte @Nullable [] genesis) {
    replay.dropOpenRun(epoch);
    if (replicated.writeRecorder == null) {
      clock.restart();
    } else {
      // Readers of the recorded writes would hold them back until a wrong wall time comes.
      clock.readMs();
    }
    clock.step(LogTime.era(replay.logTime()), 0);
    clock.observe(replay.lastStampMs());
    // A turn may be open that began as a replica: what executes in it must not see older time.
    readClock();
    pipeline.begin(epoch, replay.runningChecksum(), replay.logTime());
    tracker.lead(pipeline);
    leaseKeeper.beginEpoch();
    turnLimiter.promoted();
    eviction.inheritData();
    metrics.promotions++;
    if (genesis != null) {
      pipeline.enqueueControl(Kind.GENESIS, genesis);
      pipeline.submit();
    }
    enter(ShardState.LEADING);
  }

  /**
   * Leads no more. What becomes of the memory follows from what is unsent and in flight.
   *
   * @return the state that it is in now: FOLLOWING, RESOLVING or TAINTED
   */
  public ShardState demote() {
    boolean unsent = pipeline.hasUnsent() || state == ShardState.ROLLING_BACK;
    whenSent = null;
    metrics.demotions++;
    demotedAtMs = time.toSteadyMs(clock.readMs());
    tracker.follow();
    lease.drop();
    lossWindow.endEpoch();
    watched.breakAll();
    pipeline.forgetWaiters();
    clients.leadershipLost();
    if (unsent) {
      taint();
    } else {
      enter(pipeline.inFlightCount() == 0 ? ShardState.FOLLOWING : ShardState.RESOLVING);
    }
    // Last, because it resumes the requests that clients have pipelined after their waits.
    endWaits();
    return state;
  }

  /** Shard time since the last demotion; very long if there was none. */
  public long msSinceDemotion() {
    return time.steadyMs() - demotedAtMs;
  }

  /** Memory holds something that the log does not: it is thrown away. */
  public void taint() {
    enter(ShardState.TAINTED);
    pipeline.discard();
    watched.breakAll();
    keyspaces.reset();
  }

  /** The memory rebuilt from the log takes the place of what was thrown away. */
  public void adopt(Keyspaces rebuilt, ReplayExecutor rebuiltBy) {
    keyspaces.takeOver(rebuilt);
    keyspaces.features().set(rebuilt.features().current());
    replay.continueFrom(rebuiltBy);
    watched.breakAll();
  }

  /** Another server says from now on what the data are: nobody may wait for a change of them. */
  public void endWaits() {
    deferrals.cancelAll(CommandError.UNBLOCKED);
    blocked.endAll();
  }

  /** Runs the task once, as soon as a primary has sent all that it has executed. */
  public void whenSent(Runnable task) {
    whenSent = task;
  }

  boolean awaitsSending() {
    return whenSent != null;
  }

  private void runIfSent() {
    Runnable task = whenSent;
    if (task != null && !pipeline.hasUnsent()) {
      whenSent = null;
      task.run();
    }
  }

  /** Takes over what a snapshot holds, before anything else happened. */
  public void restore(Keyspaces loaded, int checksum, long logTime, long records) {
    keyspaces.takeOver(loaded);
    keyspaces.features().set(loaded.features().current());
    dataLimit.loaded(records);
    replay.restore(checksum, logTime, records);
  }

  /** Writes up to where the log may be cut; only while LEADING. */
  public void submitFloor(byte[] floor) {
    Invariant.check(state == ShardState.LEADING, "a floor is written by who does not lead");
    submitControl(Kind.SNAPSHOT_FLOOR, floor);
  }

  /**
   * Writes the time, if this shard leads: what was acknowledged before it stands before that
   * record.
   */
  public void submitTime() {
    if (state == ShardState.LEADING) {
      beginTurn();
      submitControl(
          Kind.LEASE_RENEWAL, ByteBuffer.allocate(Long.BYTES).putLong(time.logTime()).array());
    }
  }

  private void submitControl(Kind kind, byte[] bytes) {
    beginTurn();
    pipeline.submit();
    pipeline.enqueueControl(kind, bytes);
    pipeline.submit();
  }

  /**
   * A record of ours at this position is committed, if it is the oldest in flight.
   *
   * @return false if it is not ours
   */
  public boolean committed(long term, long index) {
    if (!pipeline.committed(term, index)) {
      return false;
    }
    leaseKeeper.releaseLeaseless();
    reads.checkSoon();
    if (state.leads()) {
      pipeline.submit();
      runIfSent();
      leaseKeeper.sendAwaited();
      if (clients.stalledCount() > 0 && state == ShardState.LEADING && hasBudget()) {
        resumeStalled();
      }
      deferrals.poll();
    } else if (state == ShardState.RESOLVING && pipeline.inFlightCount() == 0) {
      // Nothing was lost: memory is what the log says, go on as a replica.
      enter(ShardState.FOLLOWING);
    }
    listener.progressed();
    return true;
  }

  /**
   * The oldest record of ours in flight is committed if it is of that term and not behind that
   * index. Records by which the shard is founded or given away are left: what follows from them
   * depends on the order of all that the log tells.
   *
   * @return its index, or -1 if there is no such record
   */
  public long committedUpTo(long term, long index) {
    long head = pipeline.oldestInFlight(term);
    return head >= 0 && head <= index && committed(term, head) ? head : -1;
  }

  /**
   * An entry that is none of ours is committed.
   *
   * @return true if it proves that a record of ours is lost
   */
  public boolean contradictedBy(long term, long index) {
    return pipeline.contradictedBy(term, index)
        || (state == ShardState.ROLLING_BACK && term > pipeline.epoch());
  }

  /** Whether a record of ours stood at or behind an index that was cut off the log. */
  public boolean lostByTruncation(long firstRemovedIndex) {
    return pipeline.inFlightFrom(firstRemovedIndex);
  }

  /** Submits the release record of a hand-over; from here on there is no lease. */
  public void releaseLease() {
    Invariant.check(isDrained(), "a release behind uncommitted records");
    leaseKeeper.release();
    submitControl(Kind.LEASE_RELEASED, NO_BYTES);
  }

  /** Whether everything recorded is committed. */
  public boolean isDrained() {
    return pipeline.isIdle();
  }

  /** The hand-over failed: records submitted from now on may renew the lease again. */
  public void takeBack() {
    enter(ShardState.LEADING);
    leaseKeeper.sendAwaited();
  }

  private final class EvictionTurn implements EvictionCycle.Turn {
    @Override
    public boolean mayRemove() {
      return state == ShardState.LEADING && hasBudget() && !keyspaces.source().exists();
    }

    @Override
    public long begin() {
      beginTurn();
      return nowMs;
    }

    @Override
    public void end() {
      runEnded();
      pipeline.endRun();
      if (blocked.hasReady()) {
        scheduler.execute(Shard.this::serveBlocked);
      }
    }
  }

  private final class WaitHost implements BlockedClients.Host {
    @Override
    public long beginTurn() {
      return turnTimeMs();
    }

    @Override
    public @Nullable KeyWait newestWait() {
      KeyWait wait = executor.outcome().blocked;
      return wait == null ? null : wait.withTimes(time::toSteadyMs);
    }

    @Override
    public void serveSoon() {
      scheduler.execute(Shard.this::serveBlocked);
    }

    @Override
    public boolean isLocked(CommandSpec spec, Args request, int database) {
      return heldKeys.isLocked(spec, request, database);
    }
  }

  private final class DeferralHost implements Deferrals.Host {
    @Override
    public long beginTurn() {
      return turnTimeMs();
    }

    @Override
    public long toSteadyMs(long deadlineMs) {
      return time.toSteadyMs(deadlineMs);
    }

    @Override
    public boolean mayRun(@Nullable CommandSpec spec, ClientState client) {
      return admits(spec, client) && !limits.dataStill;
    }

    @Override
    public void ran() {
      serveBlocked();
    }
  }

  private final class PipelineEvents implements CommitPipeline.Listener {
    @Override
    public void committed(
        long sequence, Kind kind, int checksum, long logTime, long submittedNanos) {
      metrics.recordCommitted(scheduler.nanoTime() - submittedNanos, nowMs);
      if (kind == Kind.DATA) {
        replay.adopt(pipeline.epoch(), checksum, logTime);
      }
      leaseKeeper.committed(sequence, submittedNanos);
    }

    @Override
    public void refused() {
      listener.appendRefused();
    }

    @Override
    public boolean delaysOpenRecord(long ageNanos) {
      return lossWindow.delaysOpenRecord(ageNanos);
    }

    @Override
    public void openRecordAwaited() {
      lossWindow.endDelay();
    }
  }

  private static final class IgnoringListener implements Listener {
    @Override
    public void appendRefused() {}

    @Override
    public void tick(long nowMs) {}

    @Override
    public void progressed() {}
  }
}
