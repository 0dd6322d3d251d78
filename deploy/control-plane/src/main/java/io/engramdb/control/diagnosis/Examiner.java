package io.engramdb.control.diagnosis;

import io.engramdb.control.worker.Failures;
import io.engramdb.node.doctor.Doctor;
import io.engramdb.node.doctor.Observation;
import io.engramdb.node.orchestration.ClusterAccess;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Examines a cluster in the background: members load gRPC on first use, and a hung one holds a
 * query longer than a request may take. It repeats that only while somebody asks for the verdict.
 */
final class Examiner {
  private static final Duration REFRESH_AGE = Duration.ofSeconds(5);
  private static final Duration WAIT_AGE = Duration.ofMinutes(1);
  private static final Duration WAIT = Duration.ofSeconds(1);

  /** Frees the examinations of deleted clusters. */
  private static final Duration MAX_AGE = Duration.ofDays(7);

  private final Clock clock;

  // By cluster id.
  private final Map<String, Examination> latest = new ConcurrentHashMap<>();
  private final Map<String, Thread> running = new ConcurrentHashMap<>();

  Examiner(Clock clock) {
    this.clock = clock;
  }

  /**
   * Returns the last examination, or {@link Examination#PENDING}, and repeats it if that is due.
   * The caller waits a moment for one that replaces an old result.
   */
  Examination latest(String clusterId, Supplier<ClusterAccess> connector) {
    Instant now = clock.instant();
    latest.values().removeIf(each -> each.time().plus(MAX_AGE).isBefore(now));
    Duration age =
        Duration.between(latest.getOrDefault(clusterId, Examination.PENDING).time(), now).abs();
    if (age.compareTo(REFRESH_AGE) > 0) {
      Thread thread = start(clusterId, connector);
      if (age.compareTo(WAIT_AGE) > 0) {
        await(thread);
      }
    }
    return latest.getOrDefault(clusterId, Examination.PENDING);
  }

  /** Starts an examination unless the cluster has had one. */
  void examineOnce(String clusterId, Supplier<ClusterAccess> connector) {
    if (!running.containsKey(clusterId) && !latest.containsKey(clusterId)) {
      start(clusterId, connector);
    }
  }

  private Thread start(String clusterId, Supplier<ClusterAccess> connector) {
    return running.computeIfAbsent(
        clusterId, id -> Thread.startVirtualThread(() -> examine(id, connector)));
  }

  private static void await(Thread thread) {
    try {
      thread.join(WAIT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void examine(String id, Supplier<ClusterAccess> connector) {
    try (ClusterAccess access = connector.get()) {
      Observation observation = Doctor.observePromptly(access);
      latest.put(id, new Examination(clock.instant(), observation, ""));
    } catch (RuntimeException e) {
      latest.put(id, Examination.failed(clock.instant(), Failures.describe(e)));
    } finally {
      running.remove(id);
    }
  }
}
