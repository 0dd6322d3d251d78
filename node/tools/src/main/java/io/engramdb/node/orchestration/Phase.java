package io.engramdb.node.orchestration;

/** Where a shard or member is in its life. The provisioner stores it, so it survives a crash. */
public enum Phase {
  /** A shard that has never served, whose members may create logs; or a member that is joining. */
  NEW,
  ACTIVE,
  /** Its removal has started and will be completed, even if the goal changes. */
  LEAVING,
  /** It has left the cluster and holds nothing that is needed. Its disks may be partly deleted. */
  DELETING;

  /** Returns the phase of a member added to a shard in this phase. Founders need not join. */
  public Phase ofAddedMember() {
    return this == NEW ? ACTIVE : NEW;
  }

  /** Returns whether it still counts as part of the cluster, and must be observed. */
  public boolean isInCluster() {
    return this != DELETING;
  }

  boolean stays() {
    return this == NEW || this == ACTIVE;
  }
}
