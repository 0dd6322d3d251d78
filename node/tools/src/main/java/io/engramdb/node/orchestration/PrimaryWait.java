package io.engramdb.node.orchestration;

import io.engramdb.snapshot.time.RunningClock;
import java.time.Duration;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;

/** Waits for a primary of each shard, as long as members start or load their data. */
@NullMarked
public final class PrimaryWait {
  /** Long enough for a failover. */
  private static final Duration LIMIT_WITHOUT_PROGRESS = Duration.ofSeconds(10);

  private static final Duration INTERVAL = Duration.ofMillis(200);

  private PrimaryWait() {}

  /** Returns the last observation, which lacks a primary if the members make no progress. */
  public static ObservedCluster await(
      ClusterAccess access, LongFunction<Duration> cpuTimeOfProcess, Progress progress) {
    ObservedCluster observed = access.observe();
    if (!hasPrimaries(observed)) {
      progress.message("waiting for a primary of each shard");
    }
    ProgressTracker members = new ProgressTracker(cpuTimeOfProcess);
    long advancedNanos = RunningClock.nanoTime();
    while (!hasPrimaries(observed)) {
      if (members.hasAdvanced(observed)) {
        advancedNanos = RunningClock.nanoTime();
      } else if (RunningClock.since(advancedNanos).compareTo(LIMIT_WITHOUT_PROGRESS) > 0) {
        break;
      }
      Poll.pause(INTERVAL);
      observed = access.observe();
    }
    return observed;
  }

  public static boolean hasPrimaries(ObservedCluster cluster) {
    return cluster.shards().stream().allMatch(shard -> shard.primary().isPresent());
  }
}
