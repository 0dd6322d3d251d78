package io.engramdb.control.autoscaling;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.cluster.ShardChanges;
import io.engramdb.control.event.Events;
import io.engramdb.control.model.Autoscaling;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.worker.Workers;
import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.autoscale.ScalingPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Puts, describes and deletes autoscaling policies, and keeps a job for each. */
public record AutoscalingActions(
    Resources resources, ClusterHandles handles, ShardChanges changes, Events events) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  record Put(
      String clusterName,
      Integer minShards,
      Integer maxShards,
      @Nullable Integer memoryPercent,
      @Nullable Integer loadPercent,
      @Nullable Integer scaleOutSeconds,
      @Nullable Integer scaleInSeconds) {

    ScalingPolicy toPolicy() {
      try {
        return new ScalingPolicy(
            minShards,
            maxShards,
            requireNonNullElse(memoryPercent, ScalingPolicy.DEFAULT_MEMORY_PERCENT),
            requireNonNullElse(loadPercent, ScalingPolicy.DEFAULT_LOAD_PERCENT),
            requireNonNullElse(scaleOutSeconds, ScalingPolicy.DEFAULT_SCALE_OUT_SECONDS),
            requireNonNullElse(scaleInSeconds, ScalingPolicy.DEFAULT_SCALE_IN_SECONDS));
      } catch (AdminException e) {
        throw ApiException.invalid("The policy is invalid: " + e.getMessage() + ".");
      }
    }
  }

  record ForCluster(String clusterName) {}

  record View(
      String clusterName,
      @Nullable ScalingPolicy policy,
      Autoscaling.@Nullable Decision lastDecision,
      @Nullable String unavailableReason) {}

  private record Key(String name, String clusterId) {}

  public void register(ActionDispatcher api) {
    api.write("PutAutoscalingPolicy", Put.class, this::requireAvailable, this::put);
    api.write("DeleteAutoscalingPolicy", ForCluster.class, this::delete);
    api.read("DescribeAutoscalingPolicy", ForCluster.class, this::describe);
  }

  public void start(Workers workers) {
    workers.repeatForEach(
        "autoscaling",
        POLL_INTERVAL,
        this::keys,
        key ->
            new AutoscalingJob(resources, handles, changes, events, key.name(), key.clusterId()));
  }

  private List<Key> keys() {
    return resources.autoscaling().all().stream()
        .map(each -> new Key(each.name(), each.clusterId()))
        .toList();
  }

  private void requireAvailable(Put request) {
    Optional<String> reason = unavailableReason(resources.clusters().get(request.clusterName()));
    if (reason.isPresent()) {
      throw ApiException.invalidCombination(reason.get());
    }
  }

  private Optional<String> unavailableReason(Cluster cluster) {
    if (resources.membershipOf(cluster).isPresent()) {
      return Optional.of(
          "The regions of a Multi-Region cluster have the same number of shards, so one of them"
              + " cannot scale by itself.");
    }
    try {
      return cluster.isRunning()
          ? handles
              .of(cluster)
              .driver()
              .otherAutoscaler()
              .map(other -> "This cluster is scaled by " + other + ". Remove that first.")
          : Optional.empty();
    } catch (AdminException unreachable) {
      // The job asks again before every decision.
      return Optional.empty();
    }
  }

  private Object put(Put request) {
    Cluster cluster = resources.clusters().get(request.clusterName());
    if (!cluster.isRunning() && cluster.phase() != Cluster.Phase.CREATING) {
      throw cluster.invalidState("has status " + cluster.phase().label());
    }
    ScalingPolicy policy = request.toPolicy();
    changes.requireValid(cluster, policy.maxShards());
    Optional<Autoscaling> old = resources.autoscalingOf(cluster);
    Autoscaling.Decision last = old.map(Autoscaling::lastDecision).orElse(null);
    if (old.filter(each -> each.policy().equals(policy)).isEmpty()) {
      resources.autoscaling().put(new Autoscaling(cluster.name(), cluster.id(), policy, last));
      events.publish(
          cluster, "AutoscalingPolicyChanged", "Autoscaling keeps " + policy.describe() + ".");
    }
    return new View(cluster.name(), policy, last, null);
  }

  private Object delete(ForCluster request) {
    Cluster cluster = resources.clusters().get(request.clusterName());
    if (resources.autoscalingOf(cluster).isPresent()) {
      resources.autoscaling().delete(cluster.name());
      events.publish(
          cluster, "AutoscalingPolicyDeleted", "Autoscaling is off. The cluster keeps its shards.");
    }
    return new View(cluster.name(), null, null, null);
  }

  private Object describe(ForCluster request) {
    Cluster cluster = resources.clusters().get(request.clusterName());
    Optional<Autoscaling> stored = resources.autoscalingOf(cluster);
    return new View(
        cluster.name(),
        stored.map(Autoscaling::policy).orElse(null),
        stored.map(Autoscaling::lastDecision).orElse(null),
        unavailableReason(cluster).orElse(null));
  }
}
