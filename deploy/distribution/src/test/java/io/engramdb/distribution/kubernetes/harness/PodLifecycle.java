package io.engramdb.distribution.kubernetes.harness;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Runs one pod from its scheduling to its removal, and reports its status. */
@NullMarked
final class PodLifecycle {
  private final ObjectCache cache;
  private final PodNetwork network;
  private final ContainerRuntime runtime;
  private final PodVolumes volumes;
  private final List<ContainerLifecycle> initializers;
  private final List<ContainerLifecycle> containers;
  private final List<ContainerLifecycle> all;
  private Pod pod;
  private PodNetwork.Sandbox sandbox;
  private PodStatus reported = new PodStatus();
  private boolean plugged = true;

  PodLifecycle(
      Pod pod,
      Workspace workspace,
      ObjectCache cache,
      PodNetwork network,
      ContainerRuntime runtime) {
    this.pod = pod;
    this.cache = cache;
    this.network = network;
    this.runtime = runtime;
    PodSpec spec = pod.getSpec();
    volumes =
        new PodVolumes(
            workspace,
            workspace.file("pod-" + pod.getMetadata().getUid()),
            spec.getSecurityContext().getFsGroup());
    initializers =
        spec.getInitContainers().stream()
            .map(each -> new ContainerLifecycle(each, "OnFailure"))
            .toList();
    containers =
        spec.getContainers().stream()
            .map(each -> new ContainerLifecycle(each, spec.getRestartPolicy()))
            .toList();
    all = Stream.concat(initializers.stream(), containers.stream()).toList();
    sandbox = network.newSandbox();
  }

  void replaceSandbox() {
    sandbox.machine().close();
    sandbox = network.newSandbox();
  }

  /** An unplugged pod keeps running, but its kubelet neither acts nor reports. */
  void setPlugged(String name, boolean value) {
    if (pod.getMetadata().getName().equals(name)) {
      plugged = value;
      sandbox.machine().setPlugged(value);
    }
  }

  /** Returns false once the pod and its containers are gone. */
  boolean sync() throws IOException {
    if (!plugged) {
      return true;
    }
    Optional<Pod> current =
        cache
            .find(Pod.class, pod, pod.getMetadata().getName())
            .filter(each -> each.getMetadata().getUid().equals(pod.getMetadata().getUid()));
    pod = current.orElse(pod);
    boolean deleted = current.isEmpty() || pod.isMarkedForDeletion();
    long graceSeconds =
        current.isEmpty()
            ? 0
            : requireNonNullElse(
                pod.getMetadata().getDeletionGracePeriodSeconds(),
                pod.getSpec().getTerminationGracePeriodSeconds());
    all.forEach(each -> each.supervise(deleted, graceSeconds));
    try {
      if (!deleted) {
        startContainers();
        report();
      } else if (all.stream().noneMatch(ContainerLifecycle::isRunning)) {
        sandbox.machine().close();
        current.ifPresent(this::remove);
        return current.isPresent();
      }
    } catch (KubernetesClientException e) {
      // The cache was behind. The next call sees the change.
      if (e.getCode() != 404 && e.getCode() != 409) {
        throw e;
      }
    }
    return true;
  }

  private void startContainers() throws IOException {
    List<ContainerLifecycle> next =
        initializers.stream()
            .filter(each -> !each.hasSucceeded())
            .findFirst()
            .map(List::of)
            .orElse(containers);
    PodInputs inputs = new PodInputs(cache, pod);
    try {
      volumes.sync(inputs);
      for (ContainerLifecycle each : next) {
        each.startIfDue(
            new RuntimeSpec(inputs, each.container, volumes, sandbox), runtime, network);
      }
    } catch (CannotStartException e) {
      next.forEach(each -> each.postpone(e));
    }
  }

  private void report() {
    String ready = containers.stream().allMatch(ContainerLifecycle::isReady) ? "True" : "False";
    PodStatus status =
        new PodStatusBuilder()
            .withPhase(phase())
            .withQosClass(pod.getStatus().getQosClass())
            .withPodIP(sandbox.address())
            .addNewPodIP(sandbox.address())
            .addNewCondition()
            .withType("Ready")
            .withStatus(ready)
            .endCondition()
            .withInitContainerStatuses(
                initializers.stream().map(ContainerLifecycle::status).toList())
            .withContainerStatuses(containers.stream().map(ContainerLifecycle::status).toList())
            .build();
    // Like a real kubelet, it corrects a readiness that a controller has overwritten.
    if (!status.equals(reported) || Readiness.isPodReady(pod) != ready.equals("True")) {
      cache.client().resource(pod.edit().withStatus(status).build()).updateStatus();
      reported = status;
    }
  }

  private String phase() {
    if (containers.stream().allMatch(ContainerLifecycle::isFinished)) {
      return containers.stream().allMatch(ContainerLifecycle::hasSucceeded)
          ? "Succeeded"
          : "Failed";
    }
    return containers.stream().allMatch(ContainerLifecycle::hasStarted) ? "Running" : "Pending";
  }

  /** The version protects a successor with the same name. */
  private void remove(Pod stopped) {
    ObjectMeta metadata = stopped.getMetadata();
    cache
        .client()
        .raw(
            "/api/v1/namespaces/%s/pods/%s".formatted(metadata.getNamespace(), metadata.getName()),
            "DELETE",
            new DeleteOptionsBuilder()
                .withGracePeriodSeconds(0L)
                .withNewPreconditions(metadata.getResourceVersion(), metadata.getUid())
                .build());
  }
}
