package io.engramdb.node.shard;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.EffectRecorder;
import io.engramdb.node.command.TransactionPort;
import io.engramdb.node.engine.ExpiryMode;
import io.engramdb.node.engine.Keyspaces;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of recorded operations, each at its stamp's time. No configured limit and no
 * shortage of memory refuses one, because every cluster must reach the same result. One thread.
 */
@NullMarked
public final class OperationRunner extends HandlerContext {
  private final CommandTable table;
  private final EffectRecorder effects;
  private final RequestCosts costs;
  private final DiscardingReplyWriter reply = new DiscardingReplyWriter();
  private long nowMs;

  private OperationRunner(
      CommandTable table,
      Keyspaces keyspaces,
      CommandMemory memory,
      KeyChanges changes,
      EffectRecorder effects) {
    super(keyspaces, memory, new SplittableRandom(0), changes);
    this.table = table;
    this.effects = effects;
    costs = new RequestCosts(memory);
  }

  /** For a started primary's data. The caller begins the turn, and ends the batch of effects. */
  public static OperationRunner live(Shard shard) {
    return new OperationRunner(
        shard.commandTable(),
        shard.keyspaces(),
        shard.memory(),
        shard.changes(),
        shard.pipeline().recorder());
  }

  /** For databases that nobody else sees. */
  public static OperationRunner scratch(CommandTable table, Keyspaces keyspaces) {
    return new OperationRunner(
        table, keyspaces, CommandMemory.detached(), new KeyChanges(), EffectRecorder.NONE);
  }

  /**
   * Runs one command, after removing what has expired of its key at that time.
   *
   * @return null, or why the command has done nothing
   */
  public @Nullable CommandError run(int database, Args command, long timeMs) {
    CommandSpec spec = table.resolve(command);
    if (spec == null || !spec.isWrite() || spec.keys().isEmpty()) {
      return UnknownCommand.command(command);
    }
    if (!spec.acceptsWords(command.count())) {
      return CommandError.arity(spec.fullName());
    }
    if (!keyspaces.provides(database)) {
      return CommandError.err("DB index is out of range");
    }
    nowMs = timeMs;
    client.database = database;
    keyspaces.beginCommand(timeMs, ExpiryMode.PRIMARY, true);
    return invoke(spec, command, reply);
  }

  @Override
  void prepare(CommandSpec spec, Args args) {
    costs.require(spec, args);
  }

  /** Any other failure would not occur in every cluster, so it must not be ignored. */
  @Override
  CommandError recover(
      CommandSpec spec, Args args, RuntimeException thrown, boolean begun, boolean changed) {
    if (thrown instanceof CommandError error) {
      Invariant.check(!changed, "an error after a change by " + spec);
      return error;
    }
    throw thrown;
  }

  @Override
  public long nowMs() {
    return nowMs;
  }

  @Override
  public EffectRecorder effects() {
    return effects;
  }

  @Override
  public TransactionPort transactions() {
    throw new IllegalStateException("a transaction command as an operation");
  }

  @Override
  public boolean runsOperation() {
    return true;
  }

  @Override
  public boolean replaying() {
    return true;
  }

  @Override
  public boolean keepsExpired() {
    return false;
  }
}
