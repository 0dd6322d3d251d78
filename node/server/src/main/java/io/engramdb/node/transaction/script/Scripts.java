package io.engramdb.node.transaction.script;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.cluster.RequestKeys.Use;
import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.EncodedReply;
import io.engramdb.node.engine.DatabaseKey;
import io.engramdb.node.script.PortableScript;
import io.engramdb.node.script.ScriptHost;
import io.engramdb.node.script.WorkerInterpreter;
import io.engramdb.node.shard.StepRunner;
import io.engramdb.node.transaction.commands.CommandResult;
import io.engramdb.node.transaction.commands.Invocation;
import io.engramdb.node.transaction.commands.ScriptRunner;
import io.engramdb.node.transaction.common.LockMode;
import io.engramdb.node.transaction.common.Protos;
import io.engramdb.node.transaction.common.ScratchDatabases;
import io.engramdb.node.transaction.common.TransactionHost;
import io.engramdb.node.transaction.common.TransactionLog;
import io.engramdb.node.transaction.coordinator.Attempt;
import io.engramdb.node.transaction.coordinator.Interruption;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the scripts of a coordinator's attempts on a few workers. A script locks its declared keys
 * first, so a worker seldom waits for a lock. Shard thread only.
 */
public final class Scripts implements ScriptHost.WorkerPool, ScriptRunner {
  private static final int MAX_WORKERS = 4;
  private static final Comparator<ScriptExecution> OLDEST_FIRST =
      Comparator.comparing(execution -> execution.attempt.age, Protos::compare);

  private final TransactionHost host;
  private final TransactionLog log;
  private final ScriptSteps.Tools tools;
  private final MemoryBudget budget;
  private final List<ScriptWorker> workers = new CopyOnWriteArrayList<>();
  private final Queue<ScriptExecution> waiting = new PriorityQueue<>(OLDEST_FIRST);
  private volatile boolean stopped;

  public Scripts(TransactionHost host, ScratchDatabases scratch, TransactionLog log) {
    this.host = host;
    this.log = log;
    tools = new ScriptSteps.Tools(host, scratch, StepRunner.live(host.shard()));
    budget = host.shard().memory().budget();
    budget.track(MemoryBudget.Use.LUA, () -> sum(WorkerInterpreter::luaBytes));
    budget.track(MemoryBudget.Use.TEMPORARY, () -> sum(WorkerInterpreter::temporaryBytes));
    host.scripts().workers(this);
  }

  private long sum(ToLongFunction<WorkerInterpreter> gauge) {
    long bytes = 0;
    for (int i = 0; i < workers.size(); i++) {
      bytes += gauge.applyAsLong(workers.get(i).interpreter);
    }
    return bytes;
  }

  @Override
  public CompletableFuture<CommandResult> run(
      Attempt attempt,
      Invocation command,
      Function<Invocation, CompletableFuture<CommandResult>> crossings) {
    List<DatabaseKey> keys =
        command.keys().stream().map(Use::key).filter(attempt.scripts::declare).toList();
    return attempt
        .lock(keys, command.caller())
        .thenCompose(_ -> afterScriptsCommit(start(attempt, command, crossings)));
  }

  /** The attempt must not commit with, or answer from, a library that may yet be lost (R16). */
  private CompletableFuture<CommandResult> afterScriptsCommit(
      CompletableFuture<CommandResult> answer) {
    if (!tools.live().hasUncommittedScripts()) {
      return answer;
    }
    return answer.thenCombine(
        log.confirmed(),
        (result, index) -> {
          if (index == TransactionLog.UNKNOWN) {
            throw Interruption.RETRY;
          }
          return result;
        });
  }

  private CompletableFuture<CommandResult> start(
      Attempt attempt,
      Invocation command,
      Function<Invocation, CompletableFuture<CommandResult>> crossings) {
    // Writes since the request's admission may have left a cache above its limit.
    host.shard().evictExcess();
    PortableScript script;
    try {
      script = host.scripts().export(tools.live(), command.spec(), command.args());
    } catch (CommandError error) {
      return CompletableFuture.completedFuture(CommandResult.of(EncodedReply.error(error)));
    }
    if (!host.isLeading()) {
      throw Interruption.RETRY;
    }
    // A function that only read may have been replaced.
    if (script.mayWrite() && attempt.lockMode != LockMode.EXCLUSIVE) {
      throw Interruption.WRITES;
    }
    ScriptSteps steps = new ScriptSteps(tools, attempt, command, crossings, script.allowsOom());
    ScriptExecution execution = new ScriptExecution(host, attempt, command, script, steps);
    waiting.add(execution);
    dispatch();
    return execution.answer;
  }

  private void dispatch() {
    workers.removeIf(worker -> worker.retired && worker.execution == null);
    while (hasWaiting()) {
      ScriptWorker worker = idleWorker();
      if (worker == null) {
        return;
      }
      worker.run(waiting.remove(), this::dispatch);
    }
  }

  private boolean hasWaiting() {
    while (!waiting.isEmpty() && waiting.element().attempt.isOver()) {
      waiting.remove();
    }
    return !waiting.isEmpty();
  }

  private @Nullable ScriptWorker idleWorker() {
    for (ScriptWorker worker : workers) {
      if (worker.execution == null) {
        return worker;
      }
    }
    if (workers.size() == MAX_WORKERS) {
      return null;
    }
    ScriptWorker worker =
        new ScriptWorker(host, budget.luaLimitBytes() / MAX_WORKERS, budget.isPoolTight());
    workers.add(worker);
    worker.start();
    if (stopped) {
      worker.stop();
    }
    return worker;
  }

  private Stream<ScriptExecution> running() {
    return workers.stream().map(worker -> worker.execution).filter(Objects::nonNull);
  }

  /**
   * A script that waits for a worker holds locks, for which all workers may wait. So it wounds a
   * younger script that is stalled, as it would for a key.
   */
  public void tick() {
    waiting.removeIf(execution -> execution.attempt.isOver());
    ScriptExecution oldest = waiting.peek();
    if (oldest != null) {
      running()
          .filter(each -> each.isStalled() && OLDEST_FIRST.compare(oldest, each) < 0)
          .max(OLDEST_FIRST)
          .ifPresent(youngest -> youngest.attempt.fail(Interruption.RETRY));
    }
  }

  @Override
  public boolean kill(boolean function) {
    Optional<ScriptExecution> slowest =
        running()
            .filter(each -> each.mayBeKilled() && each.script.isFunction() == function)
            .min(Comparator.comparingLong(each -> each.startedMs));
    slowest.ifPresent(ScriptExecution::kill);
    return slowest.isPresent();
  }

  @Override
  public void flush() {
    workers.forEach(ScriptWorker::retire);
    dispatch();
  }

  /** Any thread. */
  public void stop() {
    stopped = true;
    workers.forEach(ScriptWorker::stop);
  }
}
