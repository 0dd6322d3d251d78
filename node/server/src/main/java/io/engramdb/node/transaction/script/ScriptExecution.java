package io.engramdb.node.transaction.script;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.script.PortableScript;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.transaction.commands.CommandResult;
import io.engramdb.node.transaction.commands.Invocation;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.coordinator.Interruption;
import io.engramdb.node.transaction.coordinator.RunningScript;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One run of a script in one attempt, as the shard thread sees it. */
final class ScriptExecution implements RunningScript {
  private static final long SLOW_MS = 250;
  private static final long STALLED_MS = 100;
  private static final long NO_CALL = Long.MAX_VALUE;

  final Attempt attempt;
  final PortableScript script;
  final WorkerPort port;

  /** The client's protocol. */
  final int protocol;

  /** Never completes if the attempt fails. */
  final CompletableFuture<CommandResult> answer = new CompletableFuture<>();

  long startedMs;

  private final TransactionHost host;
  private final ScriptSteps steps;
  private final long queuedMs;
  private long callSinceMs = NO_CALL;
  private boolean slow;

  ScriptExecution(
      TransactionHost host,
      Attempt attempt,
      Invocation command,
      PortableScript script,
      ScriptSteps steps) {
    this.host = host;
    this.attempt = attempt;
    this.script = script;
    this.steps = steps;
    queuedMs = host.clockMs();
    protocol = command.caller().getProtocol();
    port = new WorkerPort(host, this, host.shard().executor().scriptPortOf(command.client()));
  }

  /** A worker has taken it. */
  void started() {
    attempt.lag.delayedSince(queuedMs);
    startedMs = host.clockMs();
    attempt.scripts.started(this);
    host.whenDone(attempt.outcome(), _ -> {}, _ -> port.cancel());
  }

  /** Does work for the waiting worker. A failure aborts the attempt, which wakes the worker. */
  <T> void serve(Function<ScriptSteps, CompletableFuture<T>> work, CompletableFuture<T> result) {
    if (attempt.isOver()) {
      return;
    }
    callSinceMs = host.clockMs();
    host.whenDone(
        CompletableFuture.completedFuture(steps).thenCompose(work),
        value -> {
          callSinceMs = NO_CALL;
          result.complete(value);
        },
        attempt::fail);
  }

  /** The script has returned this reply. */
  void ended(byte[] reply) {
    attempt.scripts.ended();
    CommandError limit = port.exceededLimit;
    if (port.isAborted()) {
      attempt.fail(Interruption.NOT_RUN);
    } else if (limit != null) {
      drop(limit);
    } else {
      steps.callReport.failure = port.failure;
      attempt.hold(reply.length);
      answer.complete(new CommandResult(reply, null, steps.callReport));
    }
  }

  @Override
  public boolean isStalled() {
    return callSinceMs <= host.clockMs() - STALLED_MS;
  }

  @Override
  public boolean checkSlow() {
    slow = host.clockMs() - startedMs >= SLOW_MS;
    return slow;
  }

  boolean mayBeKilled() {
    return slow && !attempt.isOver();
  }

  void kill() {
    // Its calls cannot be reported in the middle of another client's command.
    host.scheduler().execute(() -> drop(CommandError.err(ScriptHost.KILLED)));
  }

  private void drop(CommandError reason) {
    steps.callReport.reportEarly();
    attempt.fail(reason);
  }
}
