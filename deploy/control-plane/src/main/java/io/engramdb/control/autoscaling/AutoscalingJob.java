package io.engramdb.control.autoscaling;

import io.engramdb.control.cluster.ShardChanges;
import io.engramdb.control.event.Events;
import io.engramdb.control.model.Autoscaling;
import io.engramdb.control.model.Cluster;
import io.engramdb.control.model.Resources;
import io.engramdb.control.platform.ClusterHandle;
import io.engramdb.control.platform.ClusterHandles;
import io.engramdb.control.worker.Failures;
import io.engramdb.control.worker.Workers;
import io.engramdb.node.orchestration.autoscale.Autoscaler;
import io.engramdb.node.orchestration.autoscale.ScalingEvent;
import io.engramdb.node.orchestration.autoscale.ScalingPolicy;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Polls the autoscaler of one cluster. A decision begins the same operation as UpdateCluster, which
 * resumes after a restart.
 */
final class AutoscalingJob implements Workers.Job {
  private final Resources resources;
  private final ClusterHandles handles;
  private final ShardChanges changes;
  private final Events events;
  private final String name;
  private final String clusterId;
  private @Nullable Autoscaler autoscaler;

  AutoscalingJob(
      Resources resources,
      ClusterHandles handles,
      ShardChanges changes,
      Events events,
      String name,
      String clusterId) {
    this.resources = resources;
    this.handles = handles;
    this.changes = changes;
    this.events = events;
    this.name = name;
    this.clusterId = clusterId;
  }

  @Override
  public void run() throws InterruptedException {
    Cluster cluster = runningCluster().orElse(null);
    Autoscaling stored = cluster == null ? null : resources.autoscalingOf(cluster).orElse(null);
    if (cluster == null || stored == null) {
      return;
    }
    ClusterHandle handle = handles.of(cluster);
    if (handle.driver().otherAutoscaler().isPresent()) {
      autoscaler = null;
      return;
    }
    if (autoscaler == null) {
      autoscaler = new Autoscaler(new ClusterTarget(resources, handle, changes, name));
    }
    Optional<ScalingEvent> decision = autoscaler.poll(stored.policy());
    Failures.rethrowIfStopped();
    decision.ifPresent(each -> resources.store().atomically(() -> commit(stored.policy(), each)));
  }

  private Optional<Cluster> runningCluster() {
    return resources
        .clusters()
        .find(name)
        .filter(each -> each.id().equals(clusterId) && each.isRunning());
  }

  /** Drops a decision that a request has overtaken. */
  private void commit(ScalingPolicy policy, ScalingEvent decision) {
    Cluster cluster = runningCluster().orElse(null);
    if (cluster == null
        || resources.autoscalingOf(cluster).filter(each -> each.policy().equals(policy)).isEmpty()
        || cluster.shape().shards() != decision.fromShards()
        || (decision.kind() != ScalingEvent.Kind.HOLD && !cluster.isIdle())) {
      return;
    }
    String message = handles.explain(cluster, decision.message()) + ".";
    Autoscaling.Decision last =
        new Autoscaling.Decision(Instant.ofEpochMilli(decision.timeMs()), message);
    resources.autoscaling().put(new Autoscaling(name, clusterId, policy, last));
    events.publish(
        cluster,
        switch (decision.kind()) {
          case SCALE_OUT -> "AutoscalingOut";
          case SCALE_IN -> "AutoscalingIn";
          case HOLD -> "AutoscalingHeld";
        },
        message);
    if (decision.kind() != ScalingEvent.Kind.HOLD) {
      changes.begin(cluster, decision.toShards());
    }
  }
}
