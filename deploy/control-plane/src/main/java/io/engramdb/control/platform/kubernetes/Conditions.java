package io.engramdb.control.platform.kubernetes;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.Step;
import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.EngramCluster;
import io.engramdb.snapshot.time.RunningClock;
import io.fabric8.kubernetes.api.model.Condition;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Follows the operator's work through the conditions of a resource. */
record Conditions(ClusterResource resource, Progress progress) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  // After these times the controller reports a delay, and then continues to wait.
  private static final Duration STEP_LIMIT = Duration.ofMinutes(5);
  private static final Duration OBSTACLE_LIMIT = Duration.ofMinutes(2);

  /** Returns nothing until the operator has seen the present spec. */
  static Optional<Condition> current(EngramCluster cluster, String type) {
    return Optional.ofNullable(cluster.getStatus())
        .filter(state -> state.observedGeneration() >= cluster.getMetadata().getGeneration())
        .flatMap(state -> state.condition(type));
  }

  /**
   * A cluster that has yet to join its regions counts as ready, because joining is a later step.
   */
  static boolean holds(EngramCluster cluster, String type) {
    return current(cluster, type)
        .filter(
            each ->
                each.getStatus().equals("True") || each.getReason().equals(ClusterState.JOINING))
        .isPresent();
  }

  /** Fails with INVALID_ARGUMENT if the operator refuses the spec. */
  void await(String type) {
    Set<String> steps = new HashSet<>();
    String reported = "";
    long lastStepNanos = RunningClock.nanoTime();
    for (EngramCluster cluster = resource.get(); !holds(cluster, type); cluster = resource.get()) {
      Optional<Condition> condition = current(cluster, type);
      String reason = condition.map(Condition::getReason).orElse("");
      String message = condition.map(Condition::getMessage).orElse("waiting for the operator");
      requireRecoverable(reason, message);
      if (!message.equals(reported)) {
        progress.step(new Step.Wait(message), 0, 1);
        reported = message;
      }
      boolean working = reason.equals("Reconciling");
      if (working && steps.add(message)) {
        lastStepNanos = RunningClock.nanoTime();
      } else if (RunningClock.since(lastStepNanos).compareTo(working ? STEP_LIMIT : OBSTACLE_LIMIT)
          > 0) {
        throw new AdminException(Reason.DEADLINE_EXCEEDED, message);
      }
      Poll.pause(POLL_INTERVAL);
    }
  }

  private static void requireRecoverable(String reason, String message) {
    switch (reason) {
      case "Invalid" -> throw new AdminException(Reason.INVALID_ARGUMENT, message);
      case "RestoreFailed" -> throw new AdminException(Reason.OPERATION_FAILED, message);
      default -> {}
    }
  }

  /** Waits for one pass of the operator over the present spec, but not beyond the limit. */
  void awaitObservation(Duration limit) {
    Poll.until(limit, () -> current(resource.get(), ClusterState.ACCEPTED).isPresent());
  }
}
