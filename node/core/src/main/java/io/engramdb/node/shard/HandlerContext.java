package io.engramdb.node.shard;

import io.engramdb.node.base.CommandMemory;
import io.engramdb.node.base.Invariant;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.DeferredReply;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.command.OperationRecorder;
import io.engramdb.node.command.Replication;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.engine.ColdReadException;
import io.engramdb.node.engine.Keyspace;
import io.engramdb.node.engine.Keyspaces;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one place that invokes command handlers, and the context that they see. Its subclasses serve
 * clients ({@link CommandExecutor}), committed records ({@link ReplayExecutor}) and other servers
 * ({@link ReplicatedCommands}), and differ in how they reserve memory and treat failures.
 */
@NullMarked
abstract class HandlerContext implements ExecutionContext {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerContext.class);

  final Keyspaces keyspaces;
  final CommandMemory memory;
  final KeyChanges changes;
  private final RandomGenerator random;

  /** The client of the running command; a stand-in where commands have none. */
  ClientState client = new ClientState(0, "", "", 0);

  /** Null unless a feature records the clients' writes. */
  @Nullable WriteRecorder recorder;

  HandlerContext(
      Keyspaces keyspaces, CommandMemory memory, RandomGenerator random, KeyChanges changes) {
    this.keyspaces = keyspaces;
    this.memory = memory;
    this.random = random;
    this.changes = changes;
    client.authenticated = true;
  }

  /** Runs before the handler and requests the command's memory, which may throw. */
  abstract void prepare(CommandSpec spec, Args args);

  /**
   * Decides what becomes of a command that has thrown.
   *
   * @param begun whether its handler was called
   * @param changed whether it has changed data
   * @return the error to reply with, or null if the command will run again
   */
  abstract @Nullable CommandError recover(
      CommandSpec spec, Args args, RuntimeException thrown, boolean begun, boolean changed);

  /**
   * Runs one command, after {@link Keyspaces#beginCommand}. Scripts and EXEC call this recursively.
   *
   * @return the error that has replaced the reply, or null
   */
  final @Nullable CommandError invoke(CommandSpec spec, Args args, ReplyWriter reply) {
    long changesBefore = keyspaces.changeCount();
    long reserved = memory.reservedBytes();
    int mark = reply.mark();
    CommandError failure = null;
    boolean begun = false;
    changes.begin(spec, client);
    try {
      prepare(spec, args);
      if (recorder != null) {
        recorder.starting(spec, args, client.database);
      }
      begun = true;
      spec.handler().execute(this, args, reply);
      if (recorder != null) {
        recorder.succeeded();
      }
    } catch (RuntimeException thrown) {
      reply.rewind(mark);
      failure = recover(spec, args, thrown, begun, keyspaces.changeCount() != changesBefore);
    }
    memory.releaseTo(reserved);
    boolean changed = keyspaces.changeCount() != changesBefore;
    if (failure != null) {
      reply.error(failure);
    } else if (changed && spec.replication() == Replication.VERBATIM) {
      effects().request(client.database, args);
    }
    if (recorder != null) {
      recorder.ended();
    }
    if (!spec.runsScript() && !spec.isExec()) {
      keyspaces.writes().commandEnded(changed || replaying());
    }
    // Also within a batch: a long one must not pile up arena space that awaits cleaning.
    keyspaces.endCommand();
    changes.ran(spec, args, client);
    return failure;
  }

  /** The error for a command on a primary that has thrown for another reason than memory. */
  static CommandError errorFor(
      CommandSpec spec, RuntimeException thrown, boolean changed, AtomicBatch batch) {
    if (thrown instanceof ColdReadException) {
      batch.abort(CommandError.FLASH_READ_FAILED);
      return CommandError.FLASH_READ_FAILED;
    }
    // Without a change, only the caller is affected. After one, memory and log may differ.
    if (thrown instanceof CommandError error) {
      Invariant.check(!changed, "an error after a change by " + spec);
      return error;
    }
    LOG.error("{} failed", spec, thrown);
    Invariant.check(!changed, "a fault after a change by " + spec);
    return CommandError.err("internal error, see the server's log");
  }

  @Override
  public final Keyspaces keyspaces() {
    return keyspaces;
  }

  @Override
  public final Keyspace db() {
    return keyspaces.database(client.database);
  }

  @Override
  public final RandomGenerator random() {
    return random;
  }

  @Override
  public final ClientState client() {
    return client;
  }

  @Override
  public final CommandMemory memory() {
    return memory;
  }

  @Override
  public final @Nullable OperationRecorder operations() {
    return recorder;
  }

  @Override
  public boolean replaying() {
    return false;
  }

  @Override
  public boolean mayDefer() {
    return false;
  }

  @Override
  public void defer(DeferredReply deferred) {
    throw new IllegalStateException("only a client's command can defer its reply");
  }

  @Override
  public boolean mayBlock() {
    return false;
  }

  @Override
  public void block(KeyWait wait) {
    throw new IllegalStateException("only a client's command can block");
  }
}
