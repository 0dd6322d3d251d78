package io.engramdb.node.shard;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.KeyedState;
import io.engramdb.node.command.StateCommands;
import io.engramdb.node.command.TransactionPort;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.ReplicationSource;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.StateChange;
import io.engramdb.node.shard.EffectReader.Effect;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs, on a primary, what no client has asked for but another server has replicated: no admission,
 * no reply, nothing that waits, and what has expired stays until a command removes it. Effects are
 * recorded as those of clients are. Shard thread only.
 */
public final class ReplicatedCommands extends HandlerContext {
  private static final byte[] REPLICAOF = "REPLICAOF".getBytes(StandardCharsets.US_ASCII);

  private final RequestCosts costs;
  private final ShardLimits limits;
  private final CommitPipeline pipeline;
  private final AtomicBatch batch;
  private final TransactionPort transactions;
  private final List<KeyedState> keyedStates;
  private final DiscardingReplyWriter reply = new DiscardingReplyWriter();
  private CommandTable table = CommandSet.EMPTY.table();
  private ExecutionListener listener = ExecutionListener.NONE;
  private long nowMs;

  /** Null unless a feature records writes. */
  @Nullable WriteRecorder writeRecorder;

  ReplicatedCommands(
      Shard.Parts parts,
      ShardLimits limits,
      CommitPipeline pipeline,
      TransactionPort transactions,
      CommandMemory memory,
      Rollback rollback,
      KeyChanges changes) {
    super(parts.keyspaces(), memory, parts.random(), changes);
    costs = new RequestCosts(memory);
    this.limits = limits;
    this.pipeline = pipeline;
    batch = new AtomicBatch(pipeline, keyspaces, rollback);
    this.transactions = transactions;
    keyedStates = KeyedState.allOf(keyspaces);
  }

  void install(CommandSet commands) {
    table = commands.table();
    listener = commands.listener();
  }

  /**
   * Runs the source's commands up to one that fails, within a turn. What they record is one run.
   *
   * @param known what the source is known to be behind them, as {@link ReplicationSource#words};
   *     nothing: what it was before
   * @return why one of them can't be run, or null
   */
  public @Nullable CommandError run(List<Effect> commands, List<String> known, long turnMs) {
    if (writeRecorder != null || limits.admission.isIncomplete()) {
      return CommandError.NO_SOURCE_ALLOWED;
    }
    int effectsBefore = pipeline.recorder().effectCount();
    CommandError failure = runAll(commands, turnMs, List.of());
    ReplicationSource source = keyspaces.source();
    if (failure == null && !known.isEmpty()) {
      source.load(known);
      pipeline.recorder().record(0, REPLICAOF, ReplicationSource.encoded(known));
    }
    endBatch(effectsBefore, Provenance.replication(source.host(), source.port()));
    return failure;
  }

  /** As {@link #run}, for commands that do not come from the replication source. */
  public @Nullable CommandError runFor(Provenance provenance, List<Effect> commands, long turnMs) {
    int effectsBefore = pipeline.recorder().effectCount();
    recorder = provenance.cause() == Provenance.Cause.CLIENT ? writeRecorder : null;
    boolean movesSlots = provenance.cause() == Provenance.Cause.SLOT_MOVE;
    CommandError failure = runAll(commands, turnMs, movesSlots ? keyedStates : List.of());
    recorder = null;
    endBatch(effectsBefore, provenance);
    return failure;
  }

  private @Nullable CommandError runAll(
      List<Effect> commands, long turnMs, List<KeyedState> accepted) {
    nowMs = turnMs;
    batch.begin();
    CommandError failure = null;
    for (int i = 0; i < commands.size() && failure == null; i++) {
      client.database = commands.get(i).database();
      Args args = Args.of(commands.get(i).words());
      CommandSpec spec = table.resolve(args);
      if (spec != null && !spec.isContainer()) {
        failure = run(spec, args);
      } else if (KeyedState.ownerOf(args, accepted) instanceof KeyedState owner) {
        failure = importEffect(owner, args);
      } else {
        failure = UnknownCommand.command(args);
      }
    }
    batch.end();
    return failure;
  }

  private @Nullable CommandError importEffect(KeyedState state, Args effect) {
    keyspaces.beginCommand(nowMs, ExpiryMode.REPLAY, false);
    batch.includesWrite();
    pipeline.recorder().request(client.database, effect);
    try {
      state.apply(client.database, effect, table);
    } catch (ColdReadException unreadable) {
      batch.abort(CommandError.FLASH_READ_FAILED);
      return CommandError.FLASH_READ_FAILED;
    } finally {
      keyspaces.endCommand();
    }
    pipeline.advanceClockPast(state.latestLogTime());
    return null;
  }

  /**
   * Logs which slots the shard has from now on, within a turn.
   *
   * @param words as {@link ShardSlots#words()}
   */
  public void decideSlots(List<String> words) {
    int effectsBefore = pipeline.recorder().effectCount();
    keyspaces.slots().load(words);
    pipeline.recorder().record(0, ShardSlots.COMMAND, ShardSlots.encoded(words));
    endBatch(effectsBefore, Provenance.METADATA);
  }

  /** Logs changes of replicated states as one atomic batch, within a turn. */
  public void changeStates(List<StateChange> batched) {
    int effectsBefore = pipeline.recorder().effectCount();
    for (StateChange change : batched) {
      if (change.state().changesAtCommit()) {
        pipeline.whenCommitted(change.apply());
      } else {
        keyspaces.states().changing(change.state());
        change.apply().run();
      }
      StateCommands.record(change, pipeline.recorder());
    }
    endBatch(effectsBefore, Provenance.METADATA);
  }

  private void endBatch(int effectsBefore, Provenance provenance) {
    pipeline.label(pipeline.recorder().effectCount() - effectsBefore, provenance);
    pipeline.recorder().endRun(effectsBefore, true);
    pipeline.endRun();
  }

  /** A source says what its data are: no other command of it runs, or gets into the log. */
  private @Nullable CommandError refuse(CommandSpec spec, Args args) {
    if (!spec.acceptsWords(args.count())) {
      return CommandError.arity(spec.fullName());
    }
    if (spec.runsScript()) {
      return CommandError.err("the source replicates scripts, not what they did");
    }
    boolean replicates =
        spec.isWrite() || spec.has(CommandFlag.MAY_REPLICATE) || spec.has(CommandFlag.FROM_SOURCE);
    return replicates
        ? spec.refuseUnder(keyspaces.features().current())
        : CommandError.err("'" + spec.fullName() + "' is not replicated");
  }

  private @Nullable CommandError run(CommandSpec spec, Args args) {
    CommandError refusal = refuse(spec, args);
    if (refusal != null) {
      return refusal;
    }
    keyspaces.beginCommand(nowMs, ExpiryMode.REPLAY, true);
    long changesBefore = keyspaces.changeCount();
    long startNanos = System.nanoTime();
    invoke(spec, args, reply);
    CommandError failure = reply.takeError();
    if (failure != null && keyspaces.changeCount() != changesBefore) {
      Invariant.check(batch.isAborted(), "an error after a change by " + spec);
    }
    listener.executed(spec, args, client, System.nanoTime() - startNanos, failure);
    return failure;
  }

  @Override
  void prepare(CommandSpec spec, Args args) {
    costs.require(spec, args);
    batch.includes(spec);
  }

  @Override
  CommandError recover(
      CommandSpec spec, Args args, RuntimeException thrown, boolean begun, boolean changed) {
    if (!(thrown instanceof MemoryBudget.Exceeded)) {
      return errorFor(spec, thrown, changed, batch);
    }
    if (changed) {
      batch.abort(CommandError.OOM);
    }
    return CommandError.OOM;
  }

  // --- what handlers see

  @Override
  public long nowMs() {
    return nowMs;
  }

  @Override
  public EffectRecorder effects() {
    return pipeline.recorder();
  }

  @Override
  public void whenCommitted(Runnable change) {
    pipeline.whenCommitted(change);
  }

  @Override
  public TransactionPort transactions() {
    return transactions;
  }

  @Override
  public boolean fromSource() {
    return true;
  }

  @Override
  public boolean keepsExpired() {
    return true;
  }
}
