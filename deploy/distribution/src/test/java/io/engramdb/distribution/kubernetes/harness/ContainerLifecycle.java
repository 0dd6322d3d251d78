package io.engramdb.distribution.kubernetes.harness;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Lifecycle;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Starts, probes, stops and restarts one container of a pod. */
@NullMarked
final class ContainerLifecycle {
  private static final Duration BACK_OFF = Duration.ofSeconds(10);

  private record Run(
      ContainerRuntime.Instance instance, Prober startup, Prober liveness, Prober readiness) {}

  final Container container;
  private final String restartPolicy;
  private @Nullable Run run;
  private @Nullable Instant killAt;
  private @Nullable Thread preStop;
  private ContainerState state = waiting("ContainerCreating", "");
  private ContainerState lastState = new ContainerState();
  private Instant nextStart = Instant.MIN;
  private int starts;

  ContainerLifecycle(Container container, String restartPolicy) {
    Lifecycle hooks = container.getLifecycle();
    if (hooks != null && (hooks.getPostStart() != null || hooks.getPreStop().getExec() == null)) {
      throw new UnsupportedOperationException("other hooks than a preStop command");
    }
    this.container = container;
    this.restartPolicy = restartPolicy;
  }

  boolean isRunning() {
    return run != null;
  }

  boolean hasStarted() {
    return starts > 0;
  }

  boolean isFinished() {
    return state.getTerminated() != null;
  }

  boolean hasSucceeded() {
    return isFinished() && state.getTerminated().getExitCode() == 0;
  }

  boolean isReady() {
    return run != null && run.startup.passes() && run.readiness.passes();
  }

  void startIfDue(RuntimeSpec spec, ContainerRuntime runtime, PodNetwork network)
      throws IOException {
    if (run == null && !isFinished() && Instant.now().isAfter(nextStart)) {
      ContainerRuntime.Instance instance = runtime.start(spec);
      run =
          new Run(
              instance,
              new Prober(container.getStartupProbe(), spec, network, instance),
              new Prober(container.getLivenessProbe(), spec, network, instance),
              new Prober(container.getReadinessProbe(), spec, network, instance));
      state = new ContainerStateBuilder().withNewRunning(run.instance.started.toString()).build();
      starts++;
    }
  }

  void postpone(CannotStartException cause) {
    if (state.getWaiting() != null) {
      state = waiting(cause.reason, String.valueOf(cause.getMessage()));
    }
  }

  void supervise(boolean podDeleted, long graceSeconds) {
    if (run == null) {
      return;
    }
    if (!run.instance.isAlive()) {
      ended(run.instance.reap(), podDeleted);
    } else if (podDeleted || run.startup.hasFailed() || run.liveness.hasFailed()) {
      stop(run.instance, graceSeconds);
    } else if (run.startup.passes()) {
      run.liveness.runIfDue();
      run.readiness.runIfDue();
    } else {
      run.startup.runIfDue();
    }
  }

  private void stop(ContainerRuntime.Instance instance, long graceSeconds) {
    if (killAt == null) {
      killAt = Instant.now().plusSeconds(graceSeconds);
      Lifecycle hooks = container.getLifecycle();
      if (hooks == null || graceSeconds == 0) {
        instance.signal("TERM");
      } else {
        preStop =
            Thread.startVirtualThread(
                () -> instance.exec(hooks.getPreStop().getExec().getCommand()));
      }
    } else if (preStop != null && !preStop.isAlive()) {
      preStop = null;
      instance.signal("TERM");
    } else if (Instant.now().isAfter(killAt)) {
      instance.kill();
    }
  }

  private void ended(ContainerState exit, boolean podDeleted) {
    run = null;
    killAt = null;
    preStop = null;
    state = exit;
    if (!podDeleted
        && (restartPolicy.equals("Always")
            || (restartPolicy.equals("OnFailure") && !hasSucceeded()))) {
      lastState = exit;
      state = waiting("CrashLoopBackOff", "back-off restarting failed container");
      // The first restart is immediate.
      nextStart = starts == 1 ? Instant.MIN : Instant.now().plus(BACK_OFF);
    }
  }

  ContainerStatus status() {
    return new ContainerStatusBuilder()
        .withName(container.getName())
        .withImage(container.getImage())
        .withState(state)
        .withLastState(lastState)
        .withReady(isReady())
        .withRestartCount(Math.max(0, starts - 1))
        .build();
  }

  private static ContainerState waiting(String reason, String message) {
    return new ContainerStateBuilder().withNewWaiting(message, reason).build();
  }
}
