package io.engramdb.node.hotkeys;

import io.engramdb.node.base.MemoryBudget;
import io.engramdb.node.base.SlotSet;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.CommandSpec;
import io.engramdb.node.command.ProcessStatus;
import io.engramdb.node.metrics.MetricSource;
import io.engramdb.node.shard.CommandMeter;
import io.engramdb.node.shard.FeatureShard;
import io.engramdb.node.shard.ShardScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Passes the cost of commands to the tracking run and the slot statistics. It is the executor's
 * meter only while one of them is active.
 */
final class TrafficMeter implements CommandMeter, MetricSource {
  /** One polling task, because a timer for each run's deadline could not be cancelled. */
  private static final long POLL_MS = 50;

  private final FeatureShard shard;
  private final ShardScheduler scheduler;
  private final ProcessStatus process;
  private final CommandCost cost = new CommandCost();

  private @Nullable TrackingRun run;
  private boolean polling;
  private @Nullable SlotTraffic slots;

  /**
   * The slots that the shard owned when {@link #slots} was last used; null until they are logged.
   */
  private @Nullable SlotSet owned;

  private long chargedBytes;

  TrafficMeter(FeatureShard shard, ShardScheduler scheduler, ProcessStatus process) {
    this.shard = shard;
    this.scheduler = scheduler;
    this.process = process;
  }

  @Override
  public void record(CommandSpec spec, Args args, int database, long elapsedNanos, int replyBytes) {
    SlotTraffic bySlot = slots();
    if (!cost.measure(spec, args, elapsedNanos, replyBytes)) {
      return;
    }
    int slot = shard.keyspaces().hasSlots() ? cost.slot(args, database) : -1;
    if (bySlot != null) {
      bySlot.add(slot, cost);
    }
    if (run != null && run.isActive() && cost.keyCount() > 0) {
      run.record(spec, args, cost, slot);
    }
  }

  /** The active or finished run; null before the first one and after {@link #discardRun}. */
  @Nullable TrackingRun run() {
    return run;
  }

  boolean isTracking() {
    return run != null && run.isActive();
  }

  void startRun(TrackingOptions options) {
    run = new TrackingRun(options, scheduler, process);
    update();
    if (!polling) {
      pollDeadline();
    }
  }

  private void pollDeadline() {
    if (run != null && run.isActive() && run.isOverdue()) {
      stopRun();
    }
    polling = isTracking();
    if (polling) {
      scheduler.schedule(this::pollDeadline, POLL_MS);
    }
  }

  /** Returns false if no run was active. */
  boolean stopRun() {
    if (run == null || !run.isActive()) {
      return false;
    }
    run.stop();
    update();
    return true;
  }

  void discardRun() {
    run = null;
    update();
  }

  /** The slot statistics, or null while they are off. A slot that moves starts again at zero. */
  @Nullable SlotTraffic slots() {
    if (slots == null) {
      return null;
    }
    SlotSet current = shard.keyspaces().slots().owned();
    if (current != null) {
      if (owned != null && !current.equals(owned)) {
        slots.clear(SlotSet.ALL.minus(current.common(owned)));
      }
      owned = current;
    }
    return slots;
  }

  /** Only in cluster mode. */
  void countSlots(boolean enabled) {
    if (enabled != (slots != null)) {
      slots = enabled ? new SlotTraffic() : null;
      owned = null;
      update();
    }
  }

  private void update() {
    shard.meter(isTracking() || slots != null ? this : null);
    long bytes =
        (run == null ? 0 : TrackingRun.MAX_HEAP_BYTES)
            + (slots == null ? 0 : SlotTraffic.HEAP_BYTES);
    shard.memory().budget().charge(MemoryBudget.Use.TEMPORARY, bytes - chargedBytes);
    chargedBytes = bytes;
  }

  @Override
  public String section() {
    return "hotkeys";
  }

  @Override
  public String infoField(String name) {
    return name.replace('_', '-');
  }

  @Override
  public void report(Sink sink) {
    if (run != null) {
      sink.gauge("tracking_active", "Whether HOTKEYS is tracking", run.isActive() ? 1 : 0);
      sink.gauge("cmd_cpu_time", "Milliseconds spent on tracking", (double) run.overheadMs());
    }
  }

  @Override
  public void reset() {
    if (slots != null) {
      slots.clear(SlotSet.ALL);
    }
  }
}
