package io.engramdb.node.sim;

import io.engramdb.node.shard.Workers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Runs a process's blocking workers deterministically. Each has a real thread, but runs only within
 * an event, while the simulation's thread waits for it to block again.
 */
final class SimWorkers implements Workers {
  /** Unwinds the workers of a crashed process. */
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1L;
  }

  private final SimScheduler scheduler;
  private final Consumer<Throwable> onFailure;
  private final Map<Thread, Semaphore> gates = new LinkedHashMap<>();
  private final Semaphore blocked = new Semaphore(0);
  private boolean killed;

  SimWorkers(SimScheduler scheduler, Consumer<Throwable> onFailure) {
    this.scheduler = scheduler;
    this.onFailure = onFailure;
  }

  @Override
  public Thread start(String name, Runnable task) {
    Semaphore gate = new Semaphore(0);
    Thread thread = SYSTEM.start(name, () -> run(gate, task));
    gates.put(thread, gate);
    scheduler.execute(() -> resume(gate));
    return thread;
  }

  private void run(Semaphore gate, Runnable task) {
    try {
      pass(gate);
      task.run();
    } catch (RuntimeException | Error failure) {
      if (!killed) {
        onFailure.accept(failure);
      }
    } finally {
      gates.remove(Thread.currentThread());
      blocked.release();
    }
  }

  private void resume(Semaphore gate) {
    gate.release();
    blocked.acquireUninterruptibly();
  }

  private void pass(Semaphore gate) {
    gate.acquireUninterruptibly();
    if (killed) {
      throw new Killed();
    }
  }

  @Override
  public long nanoTime() {
    return scheduler.nanoTime();
  }

  @Override
  public void pause(long ms) throws InterruptedException {
    blockFor(new CompletableFuture<>(), ms);
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  @Override
  public <T> T await(CompletableFuture<T> result) throws InterruptedException, ExecutionException {
    block(result);
    return result.get();
  }

  /**
   * Blocks until the signal, which the timeout completes too. Ignores interrupts, like a socket.
   */
  void blockFor(CompletableFuture<Void> signal, long timeoutMs) {
    scheduler.schedule(() -> signal.complete(null), timeoutMs);
    block(signal);
  }

  private void block(CompletableFuture<?> until) {
    if (!until.isDone()) {
      Semaphore gate = gates.get(Thread.currentThread());
      var _ = until.whenComplete((_, _) -> scheduler.execute(() -> resume(gate)));
      blocked.release();
      pass(gate);
    }
  }

  void kill() {
    killed = true;
    List.copyOf(gates.values()).forEach(this::resume);
  }
}
