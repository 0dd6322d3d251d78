package io.engramdb.node.replication;

import org.jspecify.annotations.Nullable;

/**
 * Which databases of the source are imported, and what they are in the target. Stateless.
 *
 * @param only the one that is wanted; null: all of them
 * @param cluster the target is in cluster mode
 */
public record DatabaseMap(@Nullable Integer only, boolean cluster) {

  public boolean isWanted(long database) {
    return only == null || only == database;
  }

  /** Whether some databases of the source stay behind. */
  public boolean isSelective() {
    return only != null;
  }

  /** Its number in the target. A named database becomes database 0 of a cluster. */
  public int target(long database) {
    return cluster && isSelective() ? 0 : (int) database;
  }
}
