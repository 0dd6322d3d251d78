package io.engramdb.node.orchestration;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * Tells slow members from stuck ones during one step. Every sign of progress is finite, so a step
 * that cannot succeed runs out of them.
 */
final class ProgressTracker {
  /** Starting members have advanced when they have used this much more CPU time together. */
  private static final long CPU_STEP_MS = 3_000;

  /** Twice the cost of a start with TLS. A member that needs more to come up is stuck. */
  private static final long MAX_START_CPU_MS = 40_000;

  private final LongFunction<Duration> cpuTimeOfProcess;
  private final Set<String> cameUp = new HashSet<>();
  private final Map<String, Long> loadedBytes = new HashMap<>();
  private final Map<String, Long> startCpuMs = new HashMap<>();
  private final Map<String, Long> peakMegabytes = new HashMap<>();
  private long creditedCpuMs;

  ProgressTracker(LongFunction<Duration> cpuTimeOfProcess) {
    this.cpuTimeOfProcess = cpuTimeOfProcess;
  }

  /** Returns whether the cluster has advanced since the previous observation. */
  boolean hasAdvanced(ObservedCluster cluster) {
    boolean advanced = false;
    for (ObservedShard shard : cluster.shards()) {
      advanced |= hasReceivedKeys(shard);
      for (ObservedMember member : shard.members()) {
        advanced |= hasLoadedMore(member);
        if (member.up()) {
          advanced |= cameUp.add(member.name());
        } else {
          recordCpuTime(member);
        }
      }
    }
    return hasUsedMoreCpu() || advanced;
  }

  private boolean hasLoadedMore(ObservedMember member) {
    long bytes = member.answer().getLoadedBytes();
    // The count starts again when the log follows the snapshot.
    return bytes > 0 && !Long.valueOf(bytes).equals(loadedBytes.put(member.name(), bytes));
  }

  private boolean hasReceivedKeys(ObservedShard shard) {
    long megabytes = shard.primaryStatus().getUsedMemoryBytes() >> 20;
    if (shard.moving().isEmpty() || megabytes <= peakMegabytes.getOrDefault(shard.id(), 0L)) {
      return false;
    }
    peakMegabytes.put(shard.id(), megabytes);
    return true;
  }

  private void recordCpuTime(ObservedMember member) {
    long pid = member.answer().getPid();
    if (pid > 0) {
      long usedMs = Math.min(MAX_START_CPU_MS, cpuTimeOfProcess.apply(pid).toMillis());
      startCpuMs.merge(member.name(), usedMs, Math::max);
    }
  }

  private boolean hasUsedMoreCpu() {
    long totalMs = startCpuMs.values().stream().mapToLong(Long::longValue).sum();
    if (totalMs - creditedCpuMs < CPU_STEP_MS) {
      return false;
    }
    creditedCpuMs = totalMs;
    return true;
  }
}
