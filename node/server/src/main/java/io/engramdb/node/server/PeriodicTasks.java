package io.engramdb.node.server;

import io.engramdb.node.base.Invariant;
import io.engramdb.node.shard.ShardScheduler;
import java.util.ArrayList;
import java.util.List;

/**
 * Recurring work on the shard thread, in every shard state. Tasks share one timer, run in order of
 * registration and end with the event loop. A task must not block; an exception ends the process.
 */
final class PeriodicTasks {
  private static final long INTERVAL_MS = 100;

  private final ShardScheduler scheduler;
  private final List<Runnable> tasks = new ArrayList<>();
  private boolean started;

  PeriodicTasks(ShardScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Registers a task that runs ten times a second. */
  void add(Runnable task) {
    Invariant.check(!started, "a periodic task was added after the start");
    tasks.add(task);
  }

  void start() {
    started = true;
    scheduler.schedule(this::run, INTERVAL_MS);
  }

  private void run() {
    scheduler.schedule(this::run, INTERVAL_MS);
    tasks.forEach(Runnable::run);
  }
}
