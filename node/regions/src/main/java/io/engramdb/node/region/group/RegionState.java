package io.engramdb.node.region.group;

import java.util.Locale;

/** The stage of a region's membership. It only advances. The names are stored. */
public enum RegionState {
  /** It copies the data, and serves neither reads nor writes. The others only keep their logs. */
  JOINING,
  ACTIVE,
  /** It refuses writes and hands over its last ones. A region has this state only for itself. */
  LEAVING,
  /** Its operations are accepted only from other peers' logs. Only a peer has this state. */
  REMOVING;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
