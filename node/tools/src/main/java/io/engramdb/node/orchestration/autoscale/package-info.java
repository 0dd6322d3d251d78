/**
 * Decides how many shards a cluster needs. The supervisor, the control plane and the operator each
 * give the {@link io.engramdb.node.orchestration.autoscale.Autoscaler} a {@link
 * io.engramdb.node.orchestration.autoscale.ScalingTarget}, and their reconciler does the work.
 */
@NullMarked
package io.engramdb.node.orchestration.autoscale;

import org.jspecify.annotations.NullMarked;
