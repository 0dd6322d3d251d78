package io.engramdb.node.orchestration.autoscale;

import io.engramdb.node.orchestration.MemberClient;
import io.engramdb.node.orchestration.ObservedCluster;
import io.engramdb.node.orchestration.ObservedMember;
import java.time.Duration;

/**
 * A cluster as its manager presents it to the {@link Autoscaler}. Only the thread that polls calls
 * it. An {@link io.engramdb.node.admin.AdminException} from any method becomes a reason not to act.
 */
public interface ScalingTarget {

  /** Returns the desired number of shards, as stored. */
  int shards();

  /** Returns whether any change is requested or unfinished, including a scaling. */
  boolean isChanging();

  /** Queries every member. The shards are in the order of their creation. */
  ObservedCluster observe();

  /** Connects to a data node's client port, as a user who may run every command. */
  MemberClient connect(ObservedMember member, Duration timeout);

  /**
   * Checks and stores a new desired number of shards as for a user's request, and returns without
   * waiting for the reconciler. Fails if the desired number is no longer {@code from}, if another
   * change has begun, or if the check refuses.
   */
  void scale(int from, int to);
}
