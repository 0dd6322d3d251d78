package io.engramdb.node.shard;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.base.ChunkPool;
import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.AdmissionCheck;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.AsyncReply;
import io.engramdb.node.command.CatalogChange;
import io.engramdb.node.command.CatalogPort;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.command.OnceRequest;
import io.engramdb.node.command.ReceiptWriter;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.ScriptPort;
import io.engramdb.node.command.SpanningPort;
import io.engramdb.node.command.SpanningReply;
import io.engramdb.node.command.TransactionPort;
import io.engramdb.node.command.TransactionState;
import io.engramdb.node.engine.Entry;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspaces;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs requests: admission, handler, effects. Afterwards {@link #outcome} says what the reply has
 * to wait for. Shard thread only.
 *
 * <p>The ladder, in Redis' order: known and well-formed, the given checks (login, rights, slot),
 * memory, log disk, role and state; then a transaction queues the command, or it runs.
 */
public final class CommandExecutor implements TransactionPort {

  private static final byte[] QUEUED = {'Q', 'U', 'E', 'U', 'E', 'D'};

  /** How often a request starts again in a row because the data have shrunk for it. */
  private static final int MAX_REPEATS = 16;

  private final Keyspaces keyspaces;
  private final AccessTracker tracker;
  private final CommitPipeline pipeline;
  private final AtomicBatch batch;
  private final WatchedKeys watched;
  private final StateCheck stateCheck;
  private final CommandMemory memory;
  private final RequestCosts costs;
  private final CommandRoom room;
  private final BatchRoom batchRoom;
  private final ScriptUndo undo;
  private final BooleanSupplier batchHasChanged;
  private final Context context;
  private final Outcome outcome = new Outcome();

  // Derived from the installed commands.
  private CommandTable table;
  private List<AdmissionCheck> checks;
  private ExecutionListener listener;
  private RequestPreview preview;
  private ScriptCalls scriptCalls;
  private OnceGuard onceGuard;

  /** Requests of a previewed pipeline that have not run; each begins when the last one ended. */
  private int clockedRequests;

  /** When the last command ended, while {@link #clockedRequests} counts. */
  private long clockNanos;

  private long nowMs;

  /** The running command has waited and runs again. */
  private boolean resuming;

  private boolean executing;

  /** Copies of commands whose handler writes {@link #finishing}. */
  private final Map<CommandSpec, CommandSpec> finishers = new HashMap<>();

  private @Nullable AsyncReply finishing;

  /**
   * Whether the running request may start again, if it does not fit, after the data have shrunk.
   */
  private boolean repeatable;

  /** The refusal of a command in a batch, which runs again if the data shrink for it. */
  private MemoryBudget.@Nullable Exceeded nestedRefusal;

  /** Set while a linearizable read runs on a replica. */
  private @Nullable ReadBarrier barrier;

  private @Nullable CommandMeter meter;

  private long commandCount;
  private long writeNanos;

  CommandExecutor(
      Keyspaces keyspaces,
      AccessTracker tracker,
      CommitPipeline pipeline,
      AtomicBatch batch,
      WatchedKeys watched,
      ShardLimits limits,
      CommandMemory memory,
      RandomGenerator random) {
    this.keyspaces = keyspaces;
    this.tracker = tracker;
    this.pipeline = pipeline;
    this.batch = batch;
    this.watched = watched;
    this.stateCheck = new StateCheck(keyspaces, limits, memory.budget());
    this.context = new Context(keyspaces, memory, random, tracker.changes());
    this.memory = memory;
    this.costs = new RequestCosts(memory);
    this.room = new CommandRoom(memory.budget(), costs, outcome);
    this.batchRoom = new BatchRoom(keyspaces, tracker, pipeline, batch, memory);
    this.undo = new ScriptUndo(keyspaces, tracker, batch, watched, memory, limits);
    this.batchHasChanged = batch::hasChanged;
    install(CommandSet.EMPTY, NodeServices.NONE);
  }

  void install(CommandSet commands, NodeServices services) {
    stateCheck.install(services);
    undo.spoolIn(services.spoolSpace());
    table = commands.table().forClients();
    checks = VersionCheck.addTo(commands, keyspaces, stateCheck).checks();
    listener = commands.listener();
    scriptCalls =
        new ScriptCalls(
            table,
            checks,
            stateCheck,
            pipeline,
            batch,
            undo,
            listener,
            context::client,
            context::nested);
    onceGuard = new OnceGuard(this, commands.table(), keyspaces, memory, stateCheck, batch);
    preview = new RequestPreview(table, keyspaces, tracker);
  }

  void recordOperations(@Nullable WriteRecorder recorder) {
    context.recorder = recorder;
  }

  /** Reports the cost of commands from now on; null ends that. */
  public void meter(@Nullable CommandMeter newMeter) {
    meter = newMeter;
  }

  void enter(ShardState newState) {
    stateCheck.enter(newState);
  }

  /** What executes from here on, executes then. */
  void timeIs(long newNowMs) {
    nowMs = newNowMs;
    clockedRequests = 0;
  }

  /** What the last execution's reply depends on. */
  public Outcome outcome() {
    return outcome;
  }

  /** The commands that have run so far. */
  public long commandCount() {
    return commandCount;
  }

  /** The time of all commands that have changed data, also those in scripts and transactions. */
  long writeNanos() {
    return writeNanos;
  }

  /** Whether a request is running; no other may start until it has ended. */
  public boolean isExecuting() {
    return executing;
  }

  /** The command of a request, or null. */
  public @Nullable CommandSpec resolve(Args args) {
    return table.resolve(args);
  }

  /** The shard's pool if the next word of an incomplete request may lie in chunks, or null. */
  public @Nullable ChunkPool chunksForNextWord(Args incomplete) {
    CommandSpec spec = table.resolve(incomplete);
    return spec != null && spec.stringValues().includes(incomplete.count())
        ? keyspaces.chunkPool()
        : null;
  }

  /** These requests of one pipeline are about to run, one after the other. */
  public void preview(Args[] batch, int count, int database) {
    preview.look(batch, count, database);
    clockNanos = System.nanoTime();
    clockedRequests = count;
  }

  // --- admission

  /** Whether a command reads or writes data, alone or as the end of a transaction. */
  static boolean usesData(CommandSpec spec, ClientState client) {
    return spec.usesData() || spec.isLogged() || (spec.isExec() && client.transaction.open);
  }

  /** Runs one request of a client and writes its reply. */
  public void execute(
      @Nullable CommandSpec spec, Args request, ClientState client, ReplyWriter reply) {
    outcome.clear();
    tracker.beginCommand();
    client.lastCommandMs = nowMs;
    client.commandCount++;
    // From here on nobody sees another name: neither rights and logs nor whoever hides passwords.
    Args args = spec == null ? request : table.underOwnName(spec, request);
    if (client.request.lockWaitStartNanos != 0 && spec != null) {
      awaitedTransaction(spec, args, client, System.nanoTime() - client.request.lockWaitStartNanos);
      client.request.lockWaitStartNanos = 0;
    }
    CommandError refusal = spec == null ? UnknownCommand.command(args) : refuse(spec, args, client);
    if (refusal != null) {
      listener.rejected(spec, refusal);
      outcome.error = refusal;
      outcome.rejected = true;
      reply.error(refusedInTransaction(spec, client, refusal));
      client.asking = false;
      return;
    }
    client.lastCommand = spec;
    if (client.request.spansShards) {
      beginAcrossShards(spec, args, client);
    } else if (!client.transaction.open || !TransactionState.queues(spec)) {
      if (spec.keyStep() > 0) {
        preview.lookAtKeys(spec, args, client.database);
      }
      if (client.viaEndpoint) {
        announceInPlace(spec);
      }
      runTopLevel(spec, args, client, reply);
      if (client.request.spansShards) {
        beginAcrossShards(spec, args, client);
      }
    } else if (outcome.missingBytes == 0) {
      if (!client.transaction.failed) {
        client.transaction.enqueue(spec, args.detached());
      }
      reply.simple(QUEUED);
    }
    client.request.hasWaitedForMemory = outcome.missingBytes > 0;
    if (client.request.hasWaitedForMemory || outcome.metLock) {
      client.commandCount--;
      return;
    }
    client.asking = client.asking && spec.name().equals("asking");
    if (client.tracking != null && !client.transaction.open && !isOfClient(spec)) {
      client.tracking.cachingGiven = false;
    }
  }

  private void beginAcrossShards(CommandSpec spec, Args args, ClientState client) {
    outcome.alwaysSync = true;
    outcome.deferred =
        Objects.requireNonNull(stateCheck.services().spanning()).begin(spec, args, client);
  }

  private void announceInPlace(CommandSpec spec) {
    SpanningPort spanning = stateCheck.services().spanning();
    if (spanning != null && (spec.isWrite() || spec.isExec() || spec.runsScript())) {
      spanning.beforeWriteInPlace();
    }
  }

  /** Runs a linearizable read on a replica, at the primary's time. */
  public void executeAfter(
      ReadBarrier done,
      @Nullable CommandSpec spec,
      Args request,
      ClientState client,
      ReplyWriter reply) {
    long ownMs = nowMs;
    long hiddenBefore = keyspaces.stats().hiddenExpired;
    int database = client.database;
    int mark = reply.mark();
    barrier = done;
    nowMs = done.timeMs(ownMs);
    execute(spec, request, client, reply);
    if (keyspaces.stats().hiddenExpired != hiddenBefore && !outcome.metLock) {
      // The deletion is in no log, so a later primary could show the key again (R5).
      replaceReply(reply, mark, ReadBarrier.error("the primary has yet to delete an expired key"));
      client.database = database;
    } else if (outcome.blocked != null) {
      outcome.blocked = outcome.blocked.shifted(ownMs - nowMs);
    }
    barrier = null;
    nowMs = ownMs;
    client.lastCommandMs = ownMs;
  }

  private void replaceReply(ReplyWriter reply, int mark, CommandError error) {
    outcome.clear();
    outcome.error = error;
    reply.rewind(mark);
    reply.error(error);
  }

  private static boolean isOfClient(CommandSpec spec) {
    CommandSpec container = spec.container();
    return container != null && container.name().equals("client");
  }

  /** Runs a request again that has waited. */
  public void executeAgain(CommandSpec spec, Args args, ClientState client, ReplyWriter reply) {
    outcome.clear();
    tracker.beginCommand();
    // Rights may have changed while it waited.
    CommandError refusal = refuseByChecks(spec, args, client);
    if (refusal == null && stateCheck.state() == ShardState.ROLLING_BACK) {
      refusal = CommandError.LOADING;
    } else if (refusal == null && client.request.spansShards) {
      // One of its slots is moving. The endpoint repeats the request.
      refusal = CommandError.CLUSTER_DOWN;
    }
    if (refusal != null) {
      listener.rejected(spec, refusal);
      outcome.error = refusal;
      outcome.rejected = true;
      reply.error(refusal);
    } else {
      resuming = true;
      runTopLevel(spec, args, client, reply);
      resuming = false;
    }
  }

  /** Runs the second half of the client's last command, and counts the time of both. */
  public void finish(AsyncReply result, ClientState client, ReplyWriter reply) {
    CommandSpec finisher =
        finishers.computeIfAbsent(
            Objects.requireNonNull(client.lastCommand),
            spec -> spec.withHandler((_, _, out) -> Objects.requireNonNull(finishing).write(out)));
    outcome.clear();
    tracker.beginCommand();
    clockNanos = result.startNanos();
    clockedRequests = 1;
    finishing = result;
    resuming = true;
    runTopLevel(finisher, result.request(), client, reply);
    resuming = false;
    finishing = null;
  }

  /** Writes the reply of a transaction across shards. No limit applies: it has committed. */
  public void finishSpanning(SpanningReply result, ClientState client, ReplyWriter reply) {
    outcome.clear();
    tracker.beginCommand();
    int mark = reply.mark();
    resuming = true;
    result.write(reply);
    resuming = false;
    repliedAcrossShards(
        Objects.requireNonNull(client.lastCommand), result.request(), client, reply.mark() - mark);
    if (client.tracking != null && client.tracking.untrackable != null) {
      // Sends the invalidation that a handler has asked for.
      tracker.changes().ran(Objects.requireNonNull(client.lastCommand), result.request(), client);
    }
    outcome.alwaysSync = true;
  }

  /** During {@link #finishSpanning}, runs one of the transaction's commands that use no data. */
  public void runWithoutData(CommandSpec spec, Args args, ClientState client, ReplyWriter reply) {
    listener.dispatched(spec, args, client);
    runTopLevel(spec, args, client, reply);
  }

  /** Counts a command that has run in a transaction across shards, and shows it to monitors. */
  public void ranAcrossShards(
      CommandSpec spec, Args args, ClientState client, long nanos, @Nullable CommandError error) {
    showToMonitors(spec, args, client);
    countAcrossShards(spec, args, client, nanos, error);
  }

  /** The first half of {@link #ranAcrossShards}, for a command that blocks. */
  public void showToMonitors(CommandSpec spec, Args args, ClientState client) {
    listener.dispatched(spec, args, client);
  }

  /** The second half of {@link #ranAcrossShards}. */
  public void countAcrossShards(
      CommandSpec spec, Args args, ClientState client, long nanos, @Nullable CommandError error) {
    commandCount++;
    listener.executed(spec, args, client, nanos, error);
  }

  /**
   * Checks the login and permissions of a client that was blocked across shards. Counts a refusal.
   */
  public @Nullable CommandError refuseResumed(CommandSpec spec, Args args, ClientState client) {
    CommandError refusal = refuseByChecks(spec, args, client);
    // Wherever its slots are by now, the coordinator finishes the command.
    client.request.spansShards = true;
    if (refusal == null
        || !(refusal.code().equals("NOPERM") || refusal.equals(CommandError.NO_AUTH))) {
      return null;
    }
    listener.rejected(spec, refusal);
    return refusal;
  }

  /** Offers a command that has run across shards to the logs of large requests and replies. */
  public void repliedAcrossShards(CommandSpec spec, Args args, ClientState client, int replyBytes) {
    listener.replied(spec, args, client, replyBytes);
  }

  /** Null while neither hot keys nor slots are measured. */
  public @Nullable CommandMeter meter() {
    return meter;
  }

  /** Offers the slow log a time that it would otherwise miss. */
  public void awaitedTransaction(CommandSpec spec, Args args, ClientState client, long nanos) {
    listener.awaitedTransaction(spec, args, client, nanos);
  }

  /** As {@link #ranAcrossShards}, for a command that a script has called. */
  public void ranInScript(
      CommandSpec spec, Args args, ClientState client, @Nullable CommandError error) {
    commandCount++;
    listener.calledByScript(spec, args, client);
    listener.executed(spec, args, client, 0, error);
  }

  /** The checks for a script across shards. Valid between requests, until the next one runs. */
  public ScriptPort scriptPortOf(ClientState client) {
    context.client = client;
    return scriptCalls;
  }

  /** The commands under the names that clients use. */
  public CommandTable clientTable() {
    return table;
  }

  /** Why the shard's version, memory, disk or role forbids a command now, or null. */
  public @Nullable CommandError refuseByState(CommandSpec spec, ClientState client) {
    CommandError refusal = spec.refuseUnder(keyspaces.features().current());
    return refusal != null ? refusal : stateCheck.refuse(spec, client);
  }

  /** Accounts for a request that was refused before it was decoded. */
  public void skipped(@Nullable CommandSpec spec, ClientState client, CommandError error) {
    listener.rejected(null, error);
    failTransaction(spec, client.transaction, error);
    client.asking = false;
  }

  /** A client is told that what it waited for has not come: its answer shows the present. */
  public void waitedInVain(ClientState client) {
    if (client.lastCommand != null) {
      listener.timedOut(client.lastCommand);
    }
    outcome.clear();
    tracker.beginCommand();
    tracker.touchEverything();
    dependOnWhatWasSeen();
  }

  /** What the client waited with ends with an error instead. */
  public void waitFailed(ClientState client, CommandError error) {
    if (client.lastCommand != null) {
      listener.waitFailed(client.lastCommand, error);
      answeredLater(client, 0, () -> EncodedReply.error(error));
    }
  }

  /** See {@link ExecutionListener#answeredLater}. */
  public void answeredLater(ClientState client, int index, Supplier<byte[]> replyStart) {
    listener.answeredLater(client, index, replyStart);
  }

  /**
   * A refused command fails its transaction, a refused EXEC ends it; EXEC words it so even where
   * there is no transaction.
   */
  private CommandError refusedInTransaction(
      @Nullable CommandSpec spec, ClientState client, CommandError refusal) {
    if (spec == null || !spec.isExec()) {
      failTransaction(spec, client.transaction, refusal);
      return refusal;
    }
    end(client);
    return switch (refusal.code()) {
      case "MOVED", "ASK", "REDIRECT", "TRYAGAIN", "CROSSSLOT", "CLUSTERDOWN" -> refusal;
      default -> refusal.asExecAbort();
    };
  }

  private static void failTransaction(
      @Nullable CommandSpec spec, TransactionState transaction, CommandError refusal) {
    transaction.failed = transaction.open;
    transaction.broken |= RefusedWatch.breaksTransaction(spec, refusal);
  }

  /** Why the request would be refused by the checks, or null. */
  @Nullable CommandError refusal(CommandSpec spec, Args args, ClientState client) {
    return spec.acceptsWords(args.count())
        ? refuseByChecks(spec, args, client)
        : CommandError.arity(spec.fullName());
  }

  private @Nullable CommandError refuse(CommandSpec spec, Args args, ClientState client) {
    if (client.request.lockedOut) {
      return KeyLocks.LOCKED;
    }
    if (spec.lacksSubcommand(args)) {
      return UnknownCommand.subcommand(spec, args);
    }
    if (spec.isContainer() || !spec.acceptsWords(args.count())) {
      return CommandError.arity(spec.fullName());
    }
    if (client.transaction.open
        && (spec.has(CommandFlag.NO_MULTI) || spec.has(CommandFlag.NOT_QUEUED))) {
      return CommandError.NOT_IN_TRANSACTION;
    }
    CommandError refusal = refuseByChecks(spec, args, client);
    refusal = refusal != null ? refusal : stateCheck.refuseRequest(spec, args, client);
    refusal = refusal != null ? refusal : SubscriberMode.refuse(spec, client);
    refusal = refusal != null || barrier == null ? refusal : barrier.refuse(spec, keyspaces);
    if (refusal == null && (spec.isOnce() || client.transaction.isOnce())) {
      refusal = OnceRequest.refuse(spec, args, client.transaction);
    }
    return refusal != null ? refusal : refuseToQueue(spec, args, client);
  }

  private @Nullable CommandError refuseToQueue(CommandSpec spec, Args args, ClientState client) {
    TransactionState transaction = client.transaction;
    if (!transaction.open
        || !TransactionState.queues(spec)
        || costs.admitsQueued(transaction, args)) {
      return null;
    }
    for (int i = 0; i < MAX_REPEATS && !transaction.failed; i++) {
      CommandRoom.Next next = room.forQueue(args, client);
      if (next == CommandRoom.Next.GIVE_UP) {
        break;
      }
      if (next == CommandRoom.Next.WAIT || costs.admitsQueued(transaction, args)) {
        return null;
      }
    }
    transaction.dropQueue();
    return CommandError.DOES_NOT_FIT;
  }

  /** Login, rights, slot: what the given checks find. */
  private @Nullable CommandError refuseByChecks(CommandSpec spec, Args args, ClientState client) {
    for (int i = 0; i < checks.size(); i++) {
      CommandError refusal = checks.get(i).refuse(spec, args, client);
      if (refusal != null) {
        return refusal;
      }
    }
    return context.recorder == null ? null : context.recorder.refuse(spec);
  }

  // --- running

  /** Runs a request, and again each time that the data have shrunk because it did not fit. */
  private void runTopLevel(CommandSpec spec, Args args, ClientState client, ReplyWriter reply) {
    if (memory.takeOverdrawn()) {
      room.repayOverdraft(spec, args, client);
    }
    if ((spec.isExec() || spec.runsScript())
        && room.beforeBatch(spec, args, client) == CommandRoom.Next.WAIT) {
      return;
    }
    repeatable = true;
    MemoryBudget.Exceeded refusal = attempt(spec, args, client, reply);
    for (int repeats = 1; refusal != null; repeats++) {
      outcome.clear();
      CommandRoom.Next next = room.afterRefusal(refusal, spec, args, client);
      if (next == CommandRoom.Next.WAIT) {
        return;
      }
      repeatable = next == CommandRoom.Next.RUN && repeats < MAX_REPEATS;
      refusal = attempt(spec, args, client, reply);
    }
  }

  /** Whether the running request has failed for memory that the data may yield. */
  private boolean repeats() {
    return mayRepeat() && (outcome.error != null || batch.isAborted());
  }

  private boolean mayRepeat() {
    return memory.refusal() != null
        && repeatable
        && !batch.hasChanged()
        && room.isActive()
        && !undo.isStopped();
  }

  /** Returns the refusal if the request has left no trace and is to be repeated; otherwise null. */
  private MemoryBudget.@Nullable Exceeded attempt(
      CommandSpec spec, Args args, ClientState client, ReplyWriter reply) {
    context.client = client;
    context.depth = 0;
    int effectsBefore = pipeline.recorder().effectCount();
    int database = client.database;
    int mark = reply.mark();
    batch.begin();
    if (spec.isExec() || spec.runsScript()) {
      batchRoom.begin(spec, args, client.transaction.queue(), context.recorder);
    }
    boolean reclaims =
        !client.request.mayWaitForMemory && !spec.onlyReads() && !(repeatable && room.isActive());
    memory.begin(batchHasChanged, reclaims);
    if (spec.runsScript()) {
      beginUndo(client);
    }
    executing = true;
    try {
      runMetered(spec, args, client, reply);
    } finally {
      executing = false;
      memory.end();
    }
    clockedRequests--;
    if (undo.end(client)) {
      batchRoom.end(true);
      client.database = database;
      reply.rewind(mark);
      outcome.clear();
      if (undo.repeatsOnDisk()) {
        return attempt(spec, args, client, reply);
      }
      outcome.metLock = client.request.lockedCall != null;
      return null;
    }
    boolean repeats = repeats();
    if (repeats && (spec.runsScript() || spec.isExec())) {
      // Discards the messages that it has published.
      batch.abort(CommandError.DOES_NOT_FIT);
    }
    ShardState stateBefore = stateCheck.state();
    CommandError abortReason = batch.end();
    repeats &= stateCheck.state() == stateBefore;
    if (repeats) {
      client.database = database;
      reply.rewind(mark);
    } else if (abortReason != null) {
      CommandError error = spec.isExec() ? abortReason.asExecAbort() : abortReason;
      client.database = database;
      replaceReply(reply, mark, error);
      if (spec.isExec()) {
        end(client);
      }
    }
    boolean logged = pipeline.recorder().endRun(effectsBefore, !spec.onlyReads());
    if (logged) {
      dependOnOwnRecord(client);
      if (client.receipts != null && !repeats && !client.request.spansShards) {
        logReceipt(client.receipts, reply.mark() - mark);
      }
    } else if (abortReason == null) {
      dependOnWhatWasSeen();
    }
    batchRoom.end(abortReason != null);
    if (logged) {
      pipeline.endRun();
    }
    return repeats ? memory.refusal() : null;
  }

  private void dependOnOwnRecord(ClientState client) {
    // The reply waits for its own record, which commits after every record it may have read from.
    outcome.neededSequence = pipeline.openSequence();
    client.lastWriteSequence = pipeline.openSequence();
    client.lastWriteEpoch = pipeline.epoch();
  }

  /** A request that starts to wait has only effects that it may repeat, such as an expiry. */
  private void logReceipt(ReceiptWriter receipts, int replyBytes) {
    if (outcome.deferred == null && !outcome.isUnfinished()) {
      receipts.ran(replyBytes);
    } else if (outcome.deferred != null && batch.hasChanged()) {
      receipts.ranPartly();
    }
  }

  /** What a recorder has recorded cannot be undone. */
  private void beginUndo(ClientState client) {
    if (context.recorder == null) {
      undo.begin(client);
    }
  }

  private void dependOnWhatWasSeen() {
    if (tracker.touchedAnything() && stateCheck.state().leads()) {
      outcome.needsLease = true;
      long newest = tracker.newestTouched();
      outcome.neededSequence = newest > pipeline.committedSequence() ? newest : 0;
    }
  }

  private void runMetered(CommandSpec spec, Args args, ClientState client, ReplyWriter reply) {
    CommandMeter active = meter;
    int mark = reply.mark();
    long elapsedNanos = run(spec, args, client, reply);
    if (repeats() || outcome.isUnfinished() || undo.isStopped()) {
      return;
    }
    int replyBytes = reply.mark() - mark;
    listener.replied(spec, args, client, replyBytes);
    if (active != null) {
      active.record(spec, args, client.database, elapsedNanos, replyBytes);
      // The next command of a pipeline must not be charged for the meter.
      clockNanos = System.nanoTime();
    }
  }

  /** Returns the time that the command took, in nanoseconds. */
  private long run(CommandSpec spec, Args args, ClientState client, ReplyWriter reply) {
    long startNanos = clockedRequests > 0 && !context.inScript ? clockNanos : System.nanoTime();
    long changesBefore = keyspaces.changeCount();
    CommandError failure =
        context.depth == 0
            ? invoke(spec, args, client, reply)
            : invokeNested(spec, args, client, reply);
    if (failure != null) {
      outcome.error = failure;
    } else if (spec.runsScript()) {
      failure = scriptCalls.takeFailure();
      outcome.error = failure;
    }
    clockNanos = System.nanoTime();
    long elapsedNanos = clockNanos - startNanos;
    outcome.elapsedNanos = elapsedNanos;
    commandCount++;
    writeNanos += spec.isWrite() && keyspaces.changeCount() != changesBefore ? elapsedNanos : 0;
    if (repeats() || undo.isStopped()) {
      return elapsedNanos;
    }
    if (!outcome.isUnfinished()) {
      listener.executed(spec, args, client, elapsedNanos, failure);
    }
    if (!resuming && outcome.missingBytes == 0) {
      listener.dispatched(spec, args, client);
    }
    return elapsedNanos;
  }

  private @Nullable CommandError invoke(
      CommandSpec spec, Args args, ClientState client, ReplyWriter reply) {
    ExpiryMode mode = stateCheck.expiryMode(spec, client, context.recorder != null);
    keyspaces.beginCommand(nowMs, mode, !client.noTouch || spec.isTouch());
    return context.invoke(spec, args, reply);
  }

  /** Runs a command of a batch, and again each time that the data have shrunk for it. */
  @Nullable CommandError invokeNested(
      CommandSpec spec, Args args, ClientState client, ReplyWriter reply) {
    batchRoom.beforeCommand(spec, args, context.inScript);
    for (int repeats = 0; ; repeats++) {
      CommandError failure = invoke(spec, args, client, reply);
      MemoryBudget.Exceeded refusal = nestedRefusal;
      if (refusal == null) {
        return failure;
      }
      nestedRefusal = null;
      if (repeats == BatchRoom.MAX_REPEATS || !batchRoom.afterRefusal(refusal, spec, args)) {
        batch.abort(CommandError.DOES_NOT_FIT);
        reply.error(CommandError.DOES_NOT_FIT);
        return CommandError.DOES_NOT_FIT;
      }
    }
  }

  private void requireMemory(CommandSpec spec, Args args, ClientState client) {
    if (spec.isExec() && !client.transaction.failed) {
      costs.require(client.transaction);
    }
    if (context.recorder == null) {
      costs.requireSharingChunks(spec, args);
    } else {
      costs.require(spec, args);
    }
    if (context.inScript && spec.isWrite()) {
      costs.requireToJoin(pipeline.recorder().sizeBytes());
    }
  }

  /**
   * Decides about a command that does not fit. One that has done nothing waits or fails. Otherwise
   * its whole batch is aborted, because the rest of a transaction or script may rely on it.
   *
   * @param begun whether its handler has been called
   * @return the error to answer, or null if the command waits
   */
  private @Nullable CommandError outOfMemory(
      CommandSpec spec,
      Args args,
      ClientState client,
      boolean begun,
      MemoryBudget.Exceeded exceeded) {
    if (context.depth > 0
        || batch.hasChanged()
        || (begun && (spec.isExec() || spec.runsScript()))) {
      batch.abort(CommandError.DOES_NOT_FIT);
      return CommandError.DOES_NOT_FIT;
    }
    if (mayRepeat()) {
      return CommandError.DOES_NOT_FIT;
    }
    if (client.request.mayWaitForMemory && costs.waitingHelps(args, exceeded.missingBytes())) {
      outcome.missingBytes = exceeded.missingBytes();
      return null;
    }
    return refusedInTransaction(spec, client, CommandError.DOES_NOT_FIT);
  }

  // --- transactions

  @Override
  public void exec(ClientState client, ReplyWriter reply) {
    if (client.transaction.failed) {
      end(client);
      throw CommandError.EXEC_ABORT;
    }
    OnceRequest once = OnceRequest.of(client);
    if (once != null && onceGuard.answersDuplicate(once, client, reply)) {
      return;
    }
    // A watched key whose time has passed is removed here, which breaks the watch.
    for (var key : client.transaction.watched()) {
      expireIfDue(key.database(), key.key());
    }
    if (client.transaction.broken) {
      // The answer tells of somebody's write, which may not be committed yet.
      tracker.touchEverything();
      end(client);
      reply.nilArray();
      return;
    }
    if (client.transaction.runsScripts()) {
      beginUndo(client);
    }
    var queue = client.transaction.queue();
    // A repetition would miss changes of watched keys, and repeat changes of the connection.
    repeatable &= client.transaction.watched().isEmpty();
    end(client);
    int mark = reply.mark();
    reply.array(queue.size());
    context.depth++;
    for (var queued : queue) {
      repeatable &= queued.spec().usesData();
      runQueued(queued.spec(), queued.args(), client, reply);
      if (batch.isAborted()) {
        break;
      }
    }
    if (once != null && !batch.isAborted() && !repeats()) {
      onceGuard.store(once, client, reply, mark);
    }
    context.depth--;
    if (repeats()) {
      client.transaction.open = true;
      queue.forEach(queued -> client.transaction.enqueue(queued.spec(), queued.args()));
    }
  }

  /** Checks a queued command again, because rights may have changed, and counts a refusal. */
  public @Nullable CommandError refuseQueued(CommandSpec spec, Args args, ClientState client) {
    CommandError refusal = null;
    for (int i = 0; i < checks.size() && refusal == null; i++) {
      refusal = checks.get(i).refuseQueued(spec, args, client);
    }
    if (refusal != null) {
      listener.rejected(spec, refusal);
    }
    return refusal;
  }

  private void runQueued(CommandSpec spec, Args args, ClientState client, ReplyWriter reply) {
    CommandError refusal = refuseQueued(spec, args, client);
    if (refusal != null) {
      reply.error(refusal);
    } else {
      runMetered(spec, args, client, reply);
    }
  }

  @Override
  public void end(ClientState client) {
    client.transaction.close();
    watched.unwatchAll(client);
  }

  @Override
  public void watch(ClientState client, Bytes key) {
    // Expired keys are removed first, so that only a later change breaks the watch.
    expireIfDue(client.database, key);
    watched.watch(client, key);
  }

  private void expireIfDue(int database, Bytes key) {
    Entry entry = keyspaces.database(database).find(key.array());
    if (entry != null) {
      entry.expireColdFields();
    }
  }

  @Override
  public void exchanging(int first, int second) {
    watched.meet(keyspaces, first, second);
  }

  @Override
  public void unwatch(ClientState client) {
    watched.unwatchAll(client);
  }

  /** What handlers see. */
  private final class Context extends HandlerContext {
    private int depth;
    private boolean inScript;

    Context(Keyspaces keyspaces, CommandMemory memory, RandomGenerator random, KeyChanges changes) {
      super(keyspaces, memory, random, changes);
    }

    @Override
    void prepare(CommandSpec spec, Args args) {
      requireMemory(spec, args, client);
      batch.includes(spec);
      outcome.alwaysSync |= spec.isAlwaysSync();
    }

    @Override
    @Nullable CommandError recover(
        CommandSpec spec, Args args, RuntimeException thrown, boolean begun, boolean changed) {
      if (!(thrown instanceof MemoryBudget.Exceeded exceeded)) {
        return errorFor(spec, thrown, changed, batch);
      }
      if (depth > 0 && !changed && !(begun && spec.runsScript()) && batchRoom.isAvailable()) {
        nestedRefusal = exceeded;
        return null;
      }
      return outOfMemory(spec, args, client, begun, exceeded);
    }

    @Override
    public long nowMs() {
      return nowMs;
    }

    @Override
    public EffectRecorder effects() {
      return pipeline.recorder();
    }

    @Override
    public TransactionPort transactions() {
      return CommandExecutor.this;
    }

    @Override
    public void whenCommitted(Runnable change) {
      pipeline.whenCommitted(change);
      outcome.changesWhenCommitted = true;
    }

    @Override
    public @Nullable CatalogPort catalog() {
      return stateCheck.services().catalog();
    }

    @Override
    public void changeCatalog(CatalogChange change, ReplyWriter reply) {
      outcome.addCatalogCall(change, reply.mark());
    }

    @Override
    public ScriptPort scripts() {
      return scriptCalls;
    }

    @Override
    public boolean inScript() {
      return inScript;
    }

    @Override
    public void defer(DeferredReply deferred) {
      Invariant.check(mayDefer(), "deferred inside a transaction");
      outcome.deferred = deferred;
    }

    @Override
    public boolean mayDefer() {
      return depth == 0 && !resuming;
    }

    @Override
    public boolean mayBlock() {
      return depth == 0;
    }

    @Override
    public void block(KeyWait wait) {
      Invariant.check(mayBlock(), "blocked inside a transaction");
      outcome.blocked = wait;
    }

    private void nested(CommandSpec spec, Args args, ReplyWriter reply) {
      depth++;
      inScript = true;
      run(spec, args, client(), reply);
      inScript = false;
      depth--;
    }
  }
}
