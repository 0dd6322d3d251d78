package io.engramdb.node.search.live;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that run the queries of all shards of the process. As many run as there are CPUs, but
 * one that is busy with a slow query does not count, so that quick ones still pass. The most
 * recently idle thread is woken first, and threads end when they stay idle.
 */
final class QueryPool implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(QueryPool.class);
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int THREADS_PER_CPU = 4;

  static final QueryPool SHARED = new QueryPool(Runtime.getRuntime().availableProcessors());

  private final int cpus;

  // Guarded by this. The callers bound the tasks.
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<Worker> running = new ArrayList<>();
  private final ArrayDeque<Worker> idle = new ArrayDeque<>();

  QueryPool(int cpus) {
    this.cpus = cpus;
  }

  @Override
  public void execute(Runnable task) {
    synchronized (this) {
      tasks.add(task);
    }
    wakeIfNeeded();
  }

  /** Also called periodically, for tasks that wait behind queries that have turned out slow. */
  void wakeIfNeeded() {
    Worker woken;
    boolean isNew;
    synchronized (this) {
      if (tasks.isEmpty() || !hasFreeCpu()) {
        return;
      }
      isNew = idle.isEmpty();
      woken = isNew ? new Worker() : idle.removeLast();
      woken.startedNanos = System.nanoTime();
      woken.awake = true;
      running.add(woken);
    }
    if (isNew) {
      woken.thread.start();
    } else {
      LockSupport.unpark(woken.thread);
    }
  }

  private boolean hasFreeCpu() {
    if (running.size() < cpus) {
      return true;
    }
    long nowNanos = System.nanoTime();
    int quick = 0;
    for (Worker worker : running) {
      quick += nowNanos - worker.startedNanos < SLOW_NANOS ? 1 : 0;
    }
    return quick < cpus && running.size() < cpus * THREADS_PER_CPU;
  }

  /** Returns the worker's next task, or makes it idle. */
  private synchronized @Nullable Runnable next(Worker worker) {
    Runnable task = tasks.poll();
    worker.startedNanos = System.nanoTime();
    if (task == null) {
      worker.awake = false;
      running.remove(worker);
      idle.add(worker);
    }
    return task;
  }

  private synchronized boolean end(Worker worker) {
    return idle.remove(worker);
  }

  private final class Worker {
    final Thread thread = Thread.ofPlatform().daemon().name("search-query").unstarted(this::run);

    /** When its task or its idle time began. */
    volatile long startedNanos;

    volatile boolean awake;

    private void run() {
      boolean alive = true;
      while (alive) {
        alive = runNext() || awaitWork();
      }
    }

    private boolean runNext() {
      Runnable task = next(this);
      if (task == null) {
        return false;
      }
      try {
        task.run();
      } catch (RuntimeException | Error e) {
        LOG.error("A search task has failed", e);
      }
      return true;
    }

    private boolean awaitWork() {
      while (!awake) {
        if (System.nanoTime() - startedNanos >= KEEP_ALIVE_NANOS && end(this)) {
          return false;
        }
        LockSupport.parkNanos(this, KEEP_ALIVE_NANOS);
      }
      return true;
    }
  }
}
