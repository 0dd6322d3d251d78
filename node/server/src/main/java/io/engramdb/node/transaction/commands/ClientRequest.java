package io.engramdb.node.transaction.commands;

import io.engramdb.node.command.Args;
import io.engramdb.node.command.ClientState;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.command.KeyWait;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.command.SpanningReply;
import io.engramdb.node.shard.CommandExecutor;
import io.engramdb.node.shard.KeyLocks;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.coordinator.Interruption;
import io.engramdb.node.transaction.coordinator.TransactionStats;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A client's command or transaction across shards, until its reply is written. */
final class ClientRequest implements SpanningReply {
  /** Writes the reply, and returns it if it is an error. */
  @FunctionalInterface
  interface Output {
    @Nullable CommandError writeTo(ReplyWriter reply);
  }

  private final TransactionHost host;
  private final CommandExecutor executor;
  private final TransactionStats stats;
  private final CommandSpec spec;
  private final Args args;
  private final ClientState client;
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<End> completion = new CompletableFuture<>();
  private Output output = _ -> null;
  private UnaryOperator<KeyWait> onBlocking = UnaryOperator.identity();
  private @Nullable BlockedCommand blocked;

  private boolean cancelled;

  ClientRequest(
      TransactionHost host,
      TransactionStats stats,
      CommandSpec spec,
      Args args,
      ClientState client) {
    this.host = host;
    this.stats = stats;
    executor = host.shard().executor();
    this.spec = spec;
    this.args = args;
    this.client = client;
  }

  /** Ends the request with a result, which may fail as a {@link Job}'s does. */
  ClientRequest answeredBy(CompletableFuture<? extends Output> result) {
    host.whenDone(
        result,
        value -> {
          output = value;
          completion.complete(End.ANSWERED);
        },
        this::failed);
    return this;
  }

  private void failed(Throwable failure) {
    if (!cancelled) {
      stats.failed(failure);
    }
    if (client.tracking != null) {
      // A handler may have set it, and it must not apply to the next reply.
      client.tracking.untrackable = null;
    }
    if (failure instanceof CommandError error) {
      boolean isTemporary = error.equals(KeyLocks.LOCKED) || error.code().equals("CLUSTERDOWN");
      boolean aborts = spec.isExec() && !isTemporary && !error.code().equals("CROSSSLOT");
      output = CommandResult.of(EncodedReply.error(aborts ? error.asExecAbort() : error));
      completion.complete(End.ANSWERED);
    } else if (failure.equals(Interruption.ABANDONED)) {
      completion.complete(End.ABANDONED);
    } else {
      completion.complete(failure.equals(Interruption.NOT_RUN) ? End.NOT_RUN : End.UNKNOWN);
    }
  }

  void blocksIn(BlockedCommand command) {
    blocked = command;
  }

  KeyWait blocking(KeyWait wait) {
    executor.showToMonitors(spec, args, client);
    return onBlocking.apply(wait);
  }

  @Override
  public boolean isBlocked() {
    return blocked != null && blocked.hasBlocked();
  }

  @Override
  public void onBlocking(UnaryOperator<KeyWait> listener) {
    onBlocking = listener;
  }

  @Override
  public CompletableFuture<?> completion() {
    return completion;
  }

  @Override
  public End end() {
    return completion.join();
  }

  @Override
  public Args request() {
    return args;
  }

  @Override
  public long startNanos() {
    return startNanos;
  }

  @Override
  public void write(ReplyWriter reply) {

    if (spec.isExec()) {
      executor.end(client);
    }
    CommandError error = output.writeTo(reply);
    if (blocked != null && blocked.wasRejected()) {
      return;
    }
    // As on one shard, the time that a command is blocked does not count.
    long nanos = blocked == null ? System.nanoTime() - startNanos : 0;
    if (isBlocked()) {
      executor.countAcrossShards(spec, args, client, nanos, error);
    } else {
      executor.ranAcrossShards(spec, args, client, nanos, error);
    }
    if (spec.isExec()) {
      executor.awaitedTransaction(spec, args, client, nanos);
    }
  }

  @Override
  public boolean outlivesInput() {
    return blocked == null;
  }

  @Override
  public void timeOut() {
    if (blocked != null) {
      blocked.timeOut();
    }
  }

  @Override
  public void stopWaiting(@Nullable CommandError error) {
    if (blocked != null) {
      blocked.stop(error == null ? Interruption.ABANDONED : error);
    }
  }

  @Override
  public void ended() {
    if (blocked != null) {
      cancelled = true;
      blocked.cancel();
    }
  }
}
