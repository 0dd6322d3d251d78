package io.engramdb.distribution.kubernetes.harness;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Plays the kubelets of three nodes in three zones. It knows nothing about Engram. */
@NullMarked
final class Kubelet {
  private static final String ARCHITECTURE =
      System.getProperty("os.arch").replace("aarch64", "arm64");

  private final Workspace workspace;
  private final ObjectCache cache;
  private final PodNetwork network;
  private final ContainerRuntime runtime;
  private final Set<String> admitted = new HashSet<>();
  private final List<PodLifecycle> pods = new ArrayList<>();

  Kubelet(Workspace workspace, ObjectCache cache, PodNetwork network, ContainerRuntime runtime) {
    this.workspace = workspace;
    this.cache = cache;
    this.network = network;
    this.runtime = runtime;
  }

  void registerNodes() {
    Map<String, Quantity> capacity =
        Map.of(
            "cpu",
            new Quantity("16"),
            "memory",
            new Quantity("32Gi"),
            "ephemeral-storage",
            new Quantity("500Gi"),
            "pods",
            new Quantity("20"));
    for (String letter : List.of("a", "b", "c")) {
      cache
          .client()
          .resource(
              new NodeBuilder()
                  .withNewMetadata()
                  .withName("node-" + letter)
                  .addToLabels("kubernetes.io/hostname", "node-" + letter)
                  .addToLabels("kubernetes.io/arch", ARCHITECTURE)
                  .addToLabels("topology.kubernetes.io/zone", "zone-" + letter)
                  .endMetadata()
                  .withNewStatus()
                  .withCapacity(capacity)
                  .addNewCondition()
                  .withType("Ready")
                  .withStatus("True")
                  .endCondition()
                  .endStatus()
                  .build())
          .create();
    }
  }

  synchronized void sync() throws IOException {
    for (Pod pod : cache.all(Pod.class)) {
      if (pod.getSpec().getNodeName() != null && admitted.add(pod.getMetadata().getUid())) {
        pods.add(new PodLifecycle(pod, workspace, cache, network, runtime));
      }
    }
    for (PodLifecycle pod : List.copyOf(pods)) {
      if (!pod.sync()) {
        pods.remove(pod);
      }
    }
  }

  synchronized void setPlugged(String pod, boolean plugged) {
    pods.forEach(each -> each.setPlugged(pod, plugged));
  }

  synchronized void reboot() {
    runtime.killAll();
    pods.forEach(PodLifecycle::replaceSandbox);
  }
}
