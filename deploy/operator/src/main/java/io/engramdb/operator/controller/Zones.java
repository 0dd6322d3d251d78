package io.engramdb.operator.controller;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.operator.api.ClusterSpec;
import io.engramdb.operator.manifest.MemberPod;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.authorization.v1.SelfSubjectAccessReview;
import io.fabric8.kubernetes.api.model.authorization.v1.SelfSubjectAccessReviewBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the zones in which a cluster's pods can run. */
final class Zones {
  private Zones() {}

  /** Returns no zones if the operator may not list nodes. An empty architecture means any. */
  static List<String> discover(
      KubernetesClient client, ClusterSpec.PodOptions pod, String architecture) {
    Map<String, String> labels = new HashMap<>(pod.nodeSelector());
    if (!architecture.isEmpty()) {
      labels.put(MemberPod.ARCHITECTURE_LABEL, architecture);
    }
    return of(list(client, labels), pod.tolerations());
  }

  /** Returns the nodes that the pods may use, or none if the operator may not list them. */
  static List<Node> eligibleNodes(KubernetesClient client, ClusterSpec.PodOptions pod) {
    return tolerated(list(client, pod.nodeSelector()), pod.tolerations()).toList();
  }

  private static List<Node> list(KubernetesClient client, Map<String, String> labels) {
    boolean permitted = unlessForbidden(() -> mayList(client), true);
    return permitted
        ? unlessForbidden(() -> client.nodes().withLabels(labels).list().getItems(), List.of())
        : List.of();
  }

  /** Asking first keeps denied requests out of the API server's audit log. */
  private static boolean mayList(KubernetesClient client) {
    SelfSubjectAccessReview review =
        new SelfSubjectAccessReviewBuilder()
            .withNewSpec()
            .withNewResourceAttributes()
            .withVerb("list")
            .withResource("nodes")
            .endResourceAttributes()
            .endSpec()
            .build();
    return client
        .authorization()
        .v1()
        .selfSubjectAccessReview()
        .create(review)
        .getStatus()
        .getAllowed();
  }

  private static <T> T unlessForbidden(Supplier<T> request, T fallback) {
    try {
      return request.get();
    } catch (KubernetesClientException e) {
      if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
      return fallback;
    }
  }

  private static Stream<Node> tolerated(List<Node> nodes, List<Toleration> tolerations) {
    return nodes.stream()
        .filter(
            node ->
                node.getSpec().getTaints().stream().allMatch(taint -> permits(taint, tolerations)));
  }

  static List<String> of(List<Node> nodes, List<Toleration> tolerations) {
    return tolerated(nodes, tolerations)
        .map(node -> node.getMetadata().getLabels().getOrDefault(MemberPod.ZONE_LABEL, ""))
        .filter(zone -> !zone.isEmpty())
        .distinct()
        .sorted()
        .toList();
  }

  /** Taints of Kubernetes itself, such as not-ready, are temporary, whereas the zones are kept. */
  private static boolean permits(Taint taint, List<Toleration> tolerations) {
    return taint.getEffect().equals("PreferNoSchedule")
        || taint.getKey().startsWith("node.kubernetes.io/")
        || tolerations.stream()
            .anyMatch(
                toleration ->
                    covers(toleration.getKey(), taint.getKey())
                        && covers(toleration.getEffect(), taint.getEffect())
                        && ("Exists".equals(toleration.getOperator())
                            || requireNonNullElse(toleration.getValue(), "")
                                .equals(requireNonNullElse(taint.getValue(), ""))));
  }

  private static boolean covers(@Nullable String tolerated, String actual) {
    return tolerated == null || tolerated.isEmpty() || tolerated.equals(actual);
  }
}
