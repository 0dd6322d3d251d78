package io.engramdb.operator.controller;

import static java.util.Objects.requireNonNull;

import io.engramdb.operator.api.Ports;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Takes the pods of a dead machine out of the Services, for which Kubernetes needs up to 50 s.
 *
 * <p>It marks them as not ready, as the node controller would. A mistake is harmless, because a
 * kubelet that is alive restores the status. It never deletes such a pod: the process may still run
 * and write to its volume.
 */
@NullMarked
final class SilentMachines {
  /** Long enough for two lost packets. */
  private static final int CONNECT_TIMEOUT_MS = 3500;

  /** A kubelet that contradicts the operator is believed for this long. */
  private static final Duration REPEAT_AFTER = Duration.ofMinutes(5);

  /** A kubelet confirms the end of a pod within this time after its grace period. */
  private static final Duration CONFIRMATION_TIME = Duration.ofSeconds(30);

  private final Predicate<InetAddress> isSilent;
  private final Consumer<Pod> markUnready;
  private final Map<String, Instant> markedByPodUid = new HashMap<>();

  SilentMachines(Predicate<InetAddress> isSilent, Consumer<Pod> markUnready) {
    this.isSilent = isSilent;
    this.markUnready = markUnready;
  }

  /** A kernel accepts or refuses a connection however busy the member is. */
  static boolean isSilent(InetAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address, Ports.ADMIN), CONNECT_TIMEOUT_MS);
      return false;
    } catch (IOException e) {
      return e instanceof SocketTimeoutException || e instanceof NoRouteToHostException;
    }
  }

  /** Acts only while most of a shard answers, since the operator itself may be cut off. */
  void withdraw(List<Workload> workloads, Instant now) {
    markedByPodUid.values().removeIf(at -> at.plus(REPEAT_AFTER).isBefore(now));
    Map<Integer, List<Workload>> shards =
        workloads.stream().collect(Collectors.groupingBy(each -> each.member().shard()));
    Map<InetAddress, CompletableFuture<Boolean>> silence = probe(workloads);
    for (List<Workload> shard : shards.values()) {
      Map<Boolean, List<PodState>> bySilence =
          shard.stream()
              .map(Workload::pod)
              .filter(pod -> pod.readyAddress().isPresent())
              .collect(
                  Collectors.partitioningBy(
                      pod -> requireNonNull(silence.get(pod.readyAddress().orElseThrow())).join()));
      if (2 * requireNonNull(bySilence.get(false)).size() > shard.size()) {
        requireNonNull(bySilence.get(true)).stream()
            .map(state -> requireNonNull(state.pod()))
            .filter(pod -> markedByPodUid.putIfAbsent(pod.getMetadata().getUid(), now) == null)
            .forEach(markUnready);
      }
    }
  }

  private Map<InetAddress, CompletableFuture<Boolean>> probe(List<Workload> workloads) {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return workloads.stream()
          .flatMap(each -> each.pod().readyAddress().stream())
          .distinct()
          .collect(
              Collectors.toMap(
                  address -> address,
                  address -> CompletableFuture.supplyAsync(() -> isSilent.test(address), threads)));
    }
  }

  /** Returns the remedy if the pod's machine does not confirm that the pod has ended. */
  static Optional<String> stuckTermination(PodState state, Instant now) {
    return Optional.ofNullable(state.pod())
        .filter(pod -> pod.isMarkedForDeletion() && pod.getSpec().getNodeName() != null)
        .filter(
            pod ->
                Instant.parse(pod.getMetadata().getDeletionTimestamp())
                    .plus(CONFIRMATION_TIME)
                    .isBefore(now))
        .map(pod -> pod.getSpec().getNodeName())
        .map(
            node ->
                "node %1$s does not confirm the pod's end. If it is powered off, run: kubectl taint"
                    .concat(" node %1$s node.kubernetes.io/out-of-service=nodeshutdown:NoExecute")
                    .formatted(node));
  }
}
