package io.engramdb.operator.controller;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;
import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import io.engramdb.node.orchestration.autoscale.Autoscaler;
import io.engramdb.node.orchestration.autoscale.ScalingEvent;
import io.engramdb.node.orchestration.autoscale.ScalingTarget;
import io.engramdb.operator.api.Autoscaling;
import io.engramdb.operator.api.ClusterSpec;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs the autoscaler for a resource. A decision changes the inventory and never the resource, so
 * applying the manifest again does not undo it.
 */
@NullMarked
final class ShardScaling implements ScalingTarget {
  private final InventoryStore store;
  private final MemberConnections connections;
  private final SpecAdmission admission;
  private @Nullable Autoscaler autoscaler;
  private boolean changing;

  ShardScaling(InventoryStore store, MemberConnections connections, SpecAdmission admission) {
    this.store = store;
    this.connections = connections;
    this.admission = admission;
  }

  /** Call it in every pass. A refused spec pauses the autoscaler. */
  Optional<ScalingEvent> poll(ClusterSpec spec, StatusReport report) {
    Autoscaling autoscaling = spec.autoscaling();
    if (autoscaling == null || report.isRefused()) {
      autoscaler = null;
      return Optional.empty();
    }
    if (autoscaler == null) {
      autoscaler = new Autoscaler(this);
    }
    changing = report.isProgressing();
    return autoscaler.poll(autoscaling.policy(spec.shards()));
  }

  @Override
  public int shards() {
    return store.get().spec().shards();
  }

  @Override
  public boolean isChanging() {
    return changing || !store.get().unfinished().isEmpty();
  }

  @Override
  public ObservedCluster observe() {
    return connections.observe();
  }

  @Override
  public MemberClient connect(ObservedMember member, Duration timeout) {
    return new MemberClient(connections.clientAddress(member), timeout);
  }

  /** Nothing else changes the inventory during a pass, so {@code from} is still in force. */
  @Override
  public void scale(int from, int to) {
    try {
      admission.scale(to);
    } catch (KubernetesClientException e) {
      throw new AdminException(Reason.UNAVAILABLE, Problems.describe(e));
    }
  }
}
