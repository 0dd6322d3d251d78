package io.engramdb.node.transaction.coordinator;

import io.engramdb.node.shard.ShardScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets the reads that arrive while another runs share their calls, which cost more than their keys.
 */
final class ReadBatches {
  private static final int MAX_JOBS = 64;
  private static final long MAX_JOB_BYTES = 16 << 10;

  /** A slower read probably waits for a lock or a shard, which need not concern the next. */
  private static final long MAX_WAIT_MS = 25;

  private final ShardScheduler scheduler;
  private final Function<List<Job<?>>, JobGroup> starter;
  private final List<Job<?>> waiting = new ArrayList<>();

  /** The newest group, until it ends. */
  private @Nullable JobGroup running;

  private long startedCount;

  ReadBatches(ShardScheduler scheduler, Function<List<Job<?>>, JobGroup> starter) {
    this.scheduler = scheduler;
    this.starter = starter;
  }

  static boolean suits(Job<?> job) {
    return job.mode == Job.Mode.READ
        && !job.runsInSteps
        && !job.keys.isEmpty()
        && job.sizeBytes <= MAX_JOB_BYTES;
  }

  void add(Job<?> job) {
    waiting.add(job);
    if (running == null || waiting.size() == MAX_JOBS) {
      startNext();
    } else if (waiting.size() == 1) {
      long count = startedCount;
      scheduler.schedule(
          () -> {
            if (count == startedCount) {
              startNext();
            }
          },
          MAX_WAIT_MS);
    }
  }

  void ended(JobGroup group) {
    if (group.equals(running)) {
      startNext();
    }
  }

  private void startNext() {
    startedCount++;
    running = waiting.isEmpty() ? null : starter.apply(waiting);
    waiting.clear();
  }
}
