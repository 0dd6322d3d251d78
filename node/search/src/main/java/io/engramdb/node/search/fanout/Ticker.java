package io.engramdb.node.search.fanout;

import io.engramdb.node.shard.ShardScheduler;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * One timer for the deadlines and repetitions of all requests, running only while there are any.
 * The scheduler cannot cancel a timer, so one per request would outlive most requests by far.
 */
public final class Ticker {
  private static final long TICK_MS = 10;

  /** Is called at each tick until it is removed. */
  @FunctionalInterface
  public interface Task {
    void tick(long nowNs);
  }

  private final ShardScheduler scheduler;
  private final Set<Task> tasks = new LinkedHashSet<>();
  private boolean scheduled;

  public Ticker(ShardScheduler scheduler) {
    this.scheduler = scheduler;
  }

  public long nowNs() {
    return scheduler.nanoTime();
  }

  public void add(Task task) {
    tasks.add(task);
    schedule();
  }

  public void remove(Task task) {
    tasks.remove(task);
  }

  private void schedule() {
    if (!scheduled && !tasks.isEmpty()) {
      scheduled = true;
      scheduler.schedule(this::tick, TICK_MS);
    }
  }

  private void tick() {
    scheduled = false;
    long nowNs = nowNs();
    for (Task task : List.copyOf(tasks)) {
      if (tasks.contains(task)) {
        task.tick(nowNs);
      }
    }
    schedule();
  }
}
