package io.engramdb.node.transaction.script;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.command.ReplyBuffer;
import io.engramdb.node.command.ReplyWriter;
import io.engramdb.node.script.WorkerInterpreter;
import io.engramdb.node.session.ReplyWriters;
import io.engramdb.node.transaction.common.Faults;
import io.engramdb.node.transaction.common.TransactionHost;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** A thread with its own Lua state, which runs one script at a time. */
final class ScriptWorker {
  final WorkerInterpreter interpreter;

  /** Null while it is idle. Only the shard thread sets it. */
  volatile @Nullable ScriptExecution execution;

  /** It takes no further script. */
  volatile boolean retired;

  private final TransactionHost host;
  private final ReplyWriters writers;
  private volatile CompletableFuture<Runnable> next = new CompletableFuture<>();

  ScriptWorker(TransactionHost host, long luaLimitBytes, boolean poolIsTight) {
    this.host = host;
    writers = host.writers().another();
    interpreter = new WorkerInterpreter(host.workers()::nanoTime, host.limitBytes(), luaLimitBytes);
    interpreter.poolIsTight(poolIsTight);
  }

  void start() {
    host.workers().start("script-worker", this::serve);
  }

  private void serve() {
    try (interpreter) {
      do {
        Runnable task = host.workers().await(next);
        next = new CompletableFuture<>();
        task.run();
      } while (!retired || next.isDone());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Runs the script, and then {@code whenIdle} on the shard thread. */
  void run(ScriptExecution assigned, Runnable whenIdle) {
    execution = assigned;
    assigned.started();
    MemoryBudget budget = host.shard().memory().budget();
    long roomBytes = budget.luaRoomBytes(interpreter.luaBytes());
    next.complete(
        () -> {
          Runnable end = interpret(assigned, roomBytes);
          host.scheduler()
              .execute(
                  () -> {
                    execution = null;
                    Faults.guard(end, assigned.attempt::fail);
                    whenIdle.run();
                  });
        });
  }

  /** Returns what passes the result on. */
  private Runnable interpret(ScriptExecution assigned, long roomBytes) {
    try {
      ReplyBuffer buffer = new ReplyBuffer();
      ReplyWriter writer = writers.writer(assigned.protocol, buffer);
      interpreter.run(assigned.script, assigned.port, roomBytes, writer);
      byte[] reply = Arrays.copyOfRange(buffer.array(), buffer.start(), buffer.end());
      buffer.release();
      return () -> assigned.ended(reply);
    } catch (RuntimeException | Error fault) {
      return () -> assigned.attempt.fail(Faults.reasonFor(fault));
    }
  }

  /** Ends the thread after its script. Any thread. */
  void retire() {
    retired = true;
    next.complete(() -> {});
  }

  /** Ends the thread now. Any thread. */
  void stop() {
    retire();
    ScriptExecution running = execution;
    if (running != null) {
      running.port.cancel();
    }
  }
}
