package io.engramdb.control.model;

import io.engramdb.control.store.Named;
import io.engramdb.node.orchestration.autoscale.ScalingPolicy;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The autoscaling policy of the cluster with this name.
 *
 * @param clusterId an earlier release deletes a cluster without its policy, and may reuse the name
 */
public record Autoscaling(
    String name, String clusterId, ScalingPolicy policy, @Nullable Decision lastDecision)
    implements Named {

  /** The date and message of a decision's event. */
  public record Decision(Instant date, String message) {}
}
