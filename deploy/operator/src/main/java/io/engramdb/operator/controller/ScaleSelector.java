package io.engramdb.operator.controller;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import io.engramdb.operator.api.ClusterState;
import io.engramdb.operator.api.Names;
import io.fabric8.kubernetes.api.model.autoscaling.v2.CrossVersionObjectReference;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The pod selector of the scale subresource. The status has it only while a HorizontalPodAutoscaler
 * needs it: earlier operators cannot parse it, and would manage no cluster after a rollback.
 */
@NullMarked
final class ScaleSelector {
  /** The period of the HPA controller. */
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final ClusterObjects objects;
  private long dueNanos = System.nanoTime();
  private boolean needed;
  private boolean forbidden;

  ScaleSelector(ClusterObjects objects) {
    this.objects = objects;
  }

  /** Looks for a HorizontalPodAutoscaler of the resource. */
  void refresh() {
    if (forbidden || System.nanoTime() - dueNanos < 0) {
      return;
    }
    try {
      needed =
          objects
              .client()
              .autoscaling()
              .v2()
              .horizontalPodAutoscalers()
              .inNamespace(objects.namespace())
              .list()
              .getItems()
              .stream()
              .anyMatch(each -> isOwner(each.getSpec().getScaleTargetRef()));
      dueNanos = System.nanoTime() + REFRESH_NANOS;
    } catch (KubernetesClientException e) {
      if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
      // A role that was written for an earlier release is enough for everything else.
      forbidden = true;
      new Publisher(objects).message("cannot serve an HPA: " + Problems.describe(e));
    }
  }

  private boolean isOwner(CrossVersionObjectReference target) {
    return objects.owner().getKind().equals(target.getKind())
        && objects.names().cluster().equals(target.getName());
  }

  boolean isNeeded() {
    return needed;
  }

  /**
   * Selects each shard's primary, or else one of its replicas. An HPA multiplies its usage ratio by
   * the number of selected pods, which must therefore be the number of shards.
   */
  static String of(Names names, List<ClusterState.Member> members) {
    Map<String, ClusterState.Member> byShard =
        members.stream()
            .filter(member -> List.of("primary", "replica").contains(member.role()))
            .collect(
                toMap(
                    ClusterState.Member::shard,
                    member -> member,
                    (first, next) -> next.role().equals("primary") ? next : first));
    return "%s=%s,%s in (%s)"
        .formatted(
            Names.CLUSTER_LABEL,
            names.cluster(),
            Names.MEMBER_LABEL,
            byShard.values().stream()
                .map(ClusterState.Member::name)
                .sorted()
                .collect(joining(",")));
  }
}
