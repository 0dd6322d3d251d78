package io.engramdb.control.model;

import io.engramdb.control.store.Named;

/**
 * A cluster's membership in a Multi-Region cluster. It is deleted with the cluster.
 *
 * @param name the cluster's name
 * @param region the region for which its creation was signed
 */
public record RegionalCluster(String name, String multiRegionCluster, String region, State state)
    implements Named {

  /** What the other regions may know of the cluster. */
  public enum State {
    /** Nothing yet. */
    PENDING,
    /** They may have registered it. */
    JOINING,
    MEMBER,
    /** They are to remove it without waiting for its writes. */
    ABANDONED,
    /** They have removed it. */
    LEFT
  }

  public boolean hasLeft() {
    return state == State.LEFT;
  }

  public RegionalCluster with(State next) {
    return new RegionalCluster(name, multiRegionCluster, region, next);
  }
}
