package io.engramdb.control.diagnosis;

import io.engramdb.control.model.Cluster;
import io.engramdb.control.platform.ClusterDriver;
import io.engramdb.control.worker.Failures;
import io.engramdb.node.doctor.Doctor;
import io.engramdb.node.doctor.Observation;
import io.engramdb.node.orchestration.ClusterAccess;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Examines a cluster in the background, and only while somebody asks for its verdict: members load
 * gRPC on first use, and a hung one holds a query longer than a request may take.
 */
final class Examiner {
  private static final Duration REFRESH_AGE = Duration.ofSeconds(5);
  private static final Duration MAX_AGE = Duration.ofMinutes(2);
  private static final Duration FIRST_WAIT = Duration.ofSeconds(1);

  private final Clock clock;

  // By cluster id.
  private final Map<String, Examination> latest = new ConcurrentHashMap<>();
  private final Map<String, Thread> running = new ConcurrentHashMap<>();

  Examiner(Clock clock) {
    this.clock = clock;
  }

  /** Returns a recent examination, or {@link Examination#PENDING}. */
  Examination recent(Cluster cluster, ClusterDriver driver) {
    Instant now = clock.instant();
    latest.values().removeIf(each -> each.time().plus(MAX_AGE).isBefore(now));
    Examination last = latest.get(cluster.id());
    if (last == null || Duration.between(last.time(), now).abs().compareTo(REFRESH_AGE) > 0) {
      Thread thread =
          running.computeIfAbsent(
              cluster.id(), id -> Thread.startVirtualThread(() -> examine(id, driver)));
      if (last == null) {
        await(thread);
      }
    }
    return latest.getOrDefault(cluster.id(), Examination.PENDING);
  }

  private static void await(Thread thread) {
    try {
      thread.join(FIRST_WAIT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void examine(String id, ClusterDriver driver) {
    try (ClusterAccess access = driver.connect()) {
      Observation observation = Doctor.observePromptly(access);
      latest.put(id, new Examination(clock.instant(), observation, ""));
    } catch (RuntimeException e) {
      latest.put(id, Examination.failed(clock.instant(), Failures.describe(e)));
    } finally {
      running.remove(id);
    }
  }
}
