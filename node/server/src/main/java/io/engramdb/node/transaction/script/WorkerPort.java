package io.engramdb.node.transaction.script;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.CommandTable;
import io.engramdb.node.command.EndpointScope;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.RespReplay;
import io.engramdb.node.command.ScriptPort;
import io.engramdb.node.command.ScriptPort.Obstacle;
import io.engramdb.node.transaction.common.TransactionHost;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The shard as a script on a worker sees it. The worker waits while the shard thread runs each
 * call. The shard's state is that of the script's start.
 */
final class WorkerPort implements ScriptPort {
  /** The script's reply, if that is an error. */
  @Nullable CommandError failure;

  /** The limit that has stopped the script after a write. */
  @Nullable CommandError exceededLimit;

  private final TransactionHost host;
  private final ScriptExecution execution;
  private final CommandTable table;
  private final Obstacle obstacle;
  private final boolean allowsAll;
  private final boolean isStale;
  private final boolean lacksReplicas;
  private volatile boolean canceled;
  private volatile CompletableFuture<?> awaited = new CompletableFuture<>();
  private @Nullable CommandError lateRefusal;
  private long writes;

  /** On the shard thread. */
  WorkerPort(TransactionHost host, ScriptExecution execution, ScriptPort shard) {
    this.host = host;
    this.execution = execution;
    table = host.shard().executor().clientTable();
    obstacle = shard.obstacle();
    allowsAll = shard.allowsAll();
    isStale = shard.isStale();
    lacksReplicas = shard.lacksReplicas();
  }

  /** Stops the script, also within a call. Any thread. */
  void cancel() {
    canceled = true;
    awaited.complete(null);
  }

  /** Returns null if the script is canceled. */
  private <T> @Nullable T onShard(Function<ScriptSteps, CompletableFuture<T>> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    awaited = result;
    if (canceled) {
      return null;
    }
    host.scheduler().execute(() -> execution.serve(work, result));
    try {
      return host.workers().await(result);
    } catch (InterruptedException | ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void call(CommandSpec spec, Args args, ReplyWriter reply) {
    Args words = args.detached();
    int protocol = reply.protocol();
    ScriptSteps.Outcome outcome = onShard(steps -> steps.call(spec, words, protocol));
    if (outcome != null) {
      lateRefusal = outcome.refusal();
      writes = outcome.writes();
      RespReplay.write(outcome.reply(), reply);
    }
  }

  @Override
  public @Nullable CommandError lateRefusal() {
    return lateRefusal;
  }

  @Override
  public @Nullable CommandError refuseByChecks(CommandSpec spec, Args args) {
    return null;
  }

  @Override
  public @Nullable EndpointScope endpointScope() {
    return null;
  }

  @Override
  public boolean permits(CommandSpec spec, Args args) {
    Args words = args.detached();
    Boolean permitted =
        onShard(steps -> CompletableFuture.completedFuture(steps.permits(spec, words)));
    return permitted != null && permitted;
  }

  @Override
  public void rejected(@Nullable CommandSpec spec, CommandError error) {
    onShard(
        steps -> {
          steps.callReport.rejected(spec, error);
          return CompletableFuture.completedFuture(error);
        });
  }

  @Override
  public @Nullable CommandSpec resolve(Args args) {
    return table.resolve(args);
  }

  @Override
  public boolean allowsAll() {
    return allowsAll;
  }

  @Override
  public Obstacle obstacle() {
    return obstacle;
  }

  @Override
  public boolean isStale() {
    return isStale;
  }

  @Override
  public boolean lacksReplicas() {
    return lacksReplicas;
  }

  @Override
  public void failed(CommandError error) {
    failure = error;
  }

  @Override
  public void abort(CommandError reason) {
    exceededLimit = reason;
  }

  @Override
  public boolean isAborted() {
    return canceled;
  }

  @Override
  public long effectCount() {
    return writes;
  }

  /** Each participant limits the effects on its draft. */
  @Override
  public long effectBytes() {
    return 0;
  }
}
