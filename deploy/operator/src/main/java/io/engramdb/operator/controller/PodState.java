package io.engramdb.operator.controller;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.operator.manifest.MemberPod;
import io.engramdb.operator.manifest.Revision;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Interprets the status of a pod, which may not exist. */
record PodState(@Nullable Pod pod) {
  private static final Set<String> STARTING = Set.of("ContainerCreating", "PodInitializing");
  private static final Duration START_LIMIT = Duration.ofMinutes(5);

  private Optional<Pod> current() {
    return Optional.ofNullable(pod).filter(each -> !each.isMarkedForDeletion());
  }

  private Stream<ContainerStatus> containers(String... names) {
    return current().map(Pod::getStatus).stream()
        .flatMap(
            status ->
                Stream.concat(
                    status.getInitContainerStatuses().stream(),
                    status.getContainerStatuses().stream()))
        .filter(
            container ->
                List.of(names).contains(container.getName()) && container.getState() != null);
  }

  Optional<String> revision() {
    return current().map(each -> Revision.of(each.getMetadata()));
  }

  /** Returns the image of the template. Admission webhooks may rewrite the container's. */
  String image() {
    return current()
        .map(each -> each.getMetadata().getAnnotations().get(MemberPod.IMAGE_ANNOTATION))
        .orElse("");
  }

  boolean isServerRunning() {
    return containers(MemberPod.PREPARE).findAny().isEmpty()
        && containers(MemberPod.SERVER).anyMatch(each -> each.getState().getRunning() != null);
  }

  boolean hasAddress(InetAddress address) {
    return current().stream()
        .flatMap(each -> each.getStatus().getPodIPs().stream())
        .anyMatch(each -> InetAddress.ofLiteral(each.getIp()).equals(address));
  }

  /** Returns the pod's first address while Services send clients to it. */
  Optional<InetAddress> readyAddress() {
    return current()
        .filter(Readiness::isPodReady)
        .map(each -> each.getStatus().getPodIP())
        .map(InetAddress::ofLiteral);
  }

  /** Returns the scheduler's reason for not placing the pod. */
  Optional<String> unschedulable() {
    return current().stream()
        .flatMap(each -> each.getStatus().getConditions().stream())
        .filter(condition -> "Unschedulable".equals(condition.getReason()))
        .findFirst()
        .map(condition -> String.valueOf(condition.getMessage()));
  }

  /** Stands in for a process id, which is 1 in every container. */
  long process() {
    return current()
            .map(each -> Integer.toUnsignedLong(each.getMetadata().getUid().hashCode()))
            .orElse(0L)
        + containers(MemberPod.SERVER).mapToLong(ContainerStatus::getRestartCount).sum();
  }

  /** Returns how the container last ended, unless it is running again. */
  Optional<ContainerStateTerminated> exit(String container) {
    return containers(container)
        .findFirst()
        .filter(each -> each.getState().getRunning() == null)
        .map(
            each -> each.getState().getTerminated() == null ? each.getLastState() : each.getState())
        .map(ContainerState::getTerminated);
  }

  boolean exitedWith(String container, int code) {
    return exit(container).filter(exit -> exit.getExitCode() == code).isPresent();
  }

  /** Returns why the pod cannot run. A start, or a single crash, is no failure. */
  Optional<String> failure() {
    return containers(MemberPod.PREPARE, MemberPod.SERVER)
        .filter(each -> each.getState().getWaiting() != null)
        .filter(
            each -> !STARTING.contains(String.valueOf(each.getState().getWaiting().getReason())))
        .findFirst()
        .map(this::describe)
        .or(() -> unschedulable().map(message -> "Unschedulable: " + message))
        .or(
            () ->
                current()
                    .filter(this::isOverdue)
                    .map(_ -> "the pod does not start; see its events"));
  }

  private boolean isOverdue(Pod pending) {
    return "Pending".equals(pending.getStatus().getPhase())
        && containers(MemberPod.PREPARE).allMatch(each -> each.getState().getWaiting() != null)
        && Instant.parse(pending.getMetadata().getCreationTimestamp())
            .plus(START_LIMIT)
            .isBefore(Instant.now());
  }

  private String describe(ContainerStatus container) {
    var waiting = container.getState().getWaiting();
    return waiting.getReason()
        + ": "
        + exit(container.getName())
            .map(
                exit ->
                    String.format(
                        Locale.ROOT,
                        "exit code %d (%s) %s",
                        exit.getExitCode(),
                        exit.getReason(),
                        requireNonNullElse(exit.getMessage(), "")
                            .strip()
                            .lines()
                            .reduce("", (_, last) -> last)))
            .orElse(requireNonNullElse(waiting.getMessage(), ""));
  }
}
