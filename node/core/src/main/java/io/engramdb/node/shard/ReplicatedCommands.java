package io.engramdb.node.shard;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFlag;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.command.Replication;
import io.engramdb.node.command.StateCommands;
import io.engramdb.node.command.TransactionPort;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import io.engramdb.node.engine.ReplicationSource;
import io.engramdb.node.engine.ShardSlots;
import io.engramdb.node.engine.StateChange;
import io.engramdb.node.shard.EffectReader.Effect;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs, on a primary, what no client has asked for but another server has replicated: no admission,
 * no reply, nothing that waits, and what has expired stays until a command removes it. Effects are
 * recorded as those of clients are. Shard thread only.
 */
public final class ReplicatedCommands implements ExecutionContext {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedCommands.class);
  private static final byte[] REPLICAOF = "REPLICAOF".getBytes(StandardCharsets.US_ASCII);

  /** What Redis before 7.0 replicates although it writes nothing. */
  private static final Set<String> OF_OLD_SOURCES = Set.of("script|load", "script|flush");

  private final Keyspaces keyspaces;
  private final CommandMemory memory;
  private final RequestCosts costs;
  private final RandomGenerator random;
  private final CommitPipeline pipeline;
  private final AtomicBatch batch;
  private final TransactionPort transactions;
  private final DiscardingReplyWriter reply = new DiscardingReplyWriter();
  private final ClientState source = new ClientState(0, "", "", 0);
  private CommandTable table = CommandSet.EMPTY.table();
  private ExecutionListener listener = ExecutionListener.NONE;
  private @Nullable KeyChangeListener changes;
  private long nowMs;

  ReplicatedCommands(
      Shard.Parts parts,
      CommitPipeline pipeline,
      TransactionPort transactions,
      CommandMemory memory,
      Rollback rollback) {
    this.memory = memory;
    costs = new RequestCosts(memory);
    keyspaces = parts.keyspaces();
    random = parts.random();
    this.pipeline = pipeline;
    batch = new AtomicBatch(pipeline, keyspaces, rollback);
    this.transactions = transactions;
    source.authenticated = true;
  }

  void install(CommandSet commands) {
    table = commands.table();
    listener = commands.listener();
  }

  /** Who hears of commands that run from now on; null for nobody. */
  void tell(@Nullable KeyChangeListener newChanges) {
    changes = newChanges;
  }

  /**
   * Runs commands up to one that fails, within a turn. What they record is one run.
   *
   * @param known what the source is known to be behind them, as {@link ReplicationSource#words};
   *     nothing: what it was before
   * @return why one of them can't be run, or null
   */
  public @Nullable CommandError run(List<Effect> commands, List<String> known, long turnMs) {
    nowMs = turnMs;
    int effectsBefore = pipeline.recorder().effectCount();
    batch.begin();
    CommandError failure = null;
    for (int i = 0; i < commands.size() && failure == null; i++) {
      source.database = commands.get(i).database();
      Args args = Args.of(commands.get(i).words());
      CommandSpec spec = table.resolve(args);
      failure = spec == null || spec.isContainer() ? UnknownCommand.command(args) : run(spec, args);
    }
    batch.end();
    if (failure == null && !known.isEmpty()) {
      keyspaces.source().load(known);
      pipeline.recorder().record(0, REPLICAOF, ReplicationSource.encoded(known));
    }
    pipeline.recorder().endRun(effectsBefore, true);
    pipeline.endRun();
    return failure;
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
    pipeline.recorder().endRun(effectsBefore, true);
    pipeline.endRun();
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
    pipeline.recorder().endRun(effectsBefore, true);
    pipeline.endRun();
  }

  /** A source says what its data are: no other command of it runs, or gets into the log. */
  private static @Nullable CommandError refuse(CommandSpec spec, Args args) {
    if (!spec.acceptsWords(args.count())) {
      return CommandError.arity(spec.fullName());
    }
    if (spec.runsScript()) {
      return CommandError.err("the source replicates scripts, not what they did");
    }
    boolean replicates =
        spec.isWrite()
            || spec.has(CommandFlag.MAY_REPLICATE)
            || OF_OLD_SOURCES.contains(spec.fullName());
    return replicates ? null : CommandError.err("'" + spec.fullName() + "' is not replicated");
  }

  private @Nullable CommandError run(CommandSpec spec, Args args) {
    CommandError refusal = refuse(spec, args);
    if (refusal != null) {
      return refusal;
    }
    keyspaces.beginCommand(nowMs, ExpiryMode.REPLAY, true);
    long changesBefore = keyspaces.changeCount();
    long startNanos = System.nanoTime();
    CommandError failure;
    if (changes != null) {
      changes.begin(spec, source);
    }
    long mark = memory.reservedBytes();
    try {
      costs.require(spec, args);
      batch.includes(spec);
      spec.handler().execute(this, args, reply);
      failure = reply.takeError();
    } catch (CommandError error) {
      failure = error;
    } catch (MemoryBudget.Exceeded tooLarge) {
      failure = CommandError.OOM;
    } catch (ColdReadException unreadable) {
      failure = CommandError.FLASH_READ_FAILED;
      batch.abort(failure);
    } catch (RuntimeException bug) {
      LOG.error("{} of a source failed", spec, bug);
      failure = CommandError.err("internal error, see the server's log");
    }
    memory.releaseTo(mark);
    boolean changed = keyspaces.changeCount() != changesBefore;
    keyspaces.writes().commandEnded(changed);
    Invariant.check(
        failure == null || !changed || batch.isAborted(), "an error after a change by " + spec);
    if (changed && spec.replication() == Replication.VERBATIM) {
      pipeline.recorder().request(source.database, args);
    }
    keyspaces.endCommand();
    if (changes != null) {
      changes.ran(spec, args, source);
    }
    listener.executed(spec, args, source, System.nanoTime() - startNanos, failure);
    return failure;
  }

  // --- what handlers see

  @Override
  public Keyspaces keyspaces() {
    return keyspaces;
  }

  @Override
  public Keyspace db() {
    return keyspaces.database(source.database);
  }

  @Override
  public long nowMs() {
    return nowMs;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public ClientState client() {
    return source;
  }

  @Override
  public CommandMemory memory() {
    return memory;
  }

  @Override
  public EffectRecorder effects() {
    return pipeline.recorder();
  }

  @Override
  public TransactionPort transactions() {
    return transactions;
  }

  @Override
  public boolean replaying() {
    return false;
  }

  @Override
  public boolean keepsExpired() {
    return true;
  }

  @Override
  public void defer(DeferredReply deferred) {
    throw new IllegalStateException("a replicated command that answers later");
  }

  @Override
  public boolean mayDefer() {
    return false;
  }

  @Override
  public boolean mayBlock() {
    return false;
  }

  @Override
  public void block(KeyWait wait) {
    throw new IllegalStateException("a replicated command that waits");
  }
}
