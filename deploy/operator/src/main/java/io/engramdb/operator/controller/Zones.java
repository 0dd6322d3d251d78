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
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the zones in which a cluster's pods can run. Lists the nodes at most once. */
final class Zones {
  private final KubernetesClient client;
  private final ClusterSpec.PodOptions pod;
  private @Nullable List<Node> selected;

  Zones(KubernetesClient client, ClusterSpec.PodOptions pod) {
    this.client = client;
    this.pod = pod;
  }

  /** Returns no zones if the operator may not list nodes. An empty architecture means any. */
  List<String> discover(String architecture) {
    List<Node> matching =
        selected().stream()
            .filter(
                node ->
                    architecture.isEmpty()
                        || architecture.equals(
                            node.getMetadata().getLabels().get(MemberPod.ARCHITECTURE_LABEL)))
            .toList();
    return of(matching, pod.tolerations());
  }

  /** Returns the nodes that the pods may use, or none if the operator may not list them. */
  List<Node> eligibleNodes() {
    return tolerated(selected(), pod.tolerations()).toList();
  }

  private List<Node> selected() {
    if (selected == null) {
      selected = list(client, pod.nodeSelector());
    }
    return selected;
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
