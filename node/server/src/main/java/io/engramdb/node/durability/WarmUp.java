package io.engramdb.node.durability;

import org.jspecify.annotations.NullMarked;

/** Makes a replica's JVM compile the code of a primary before a planned failover. Shard thread. */
@NullMarked
public interface WarmUp {
  WarmUp NONE = new WarmUp() {};

  /** Begins, unless it is under way, impossible or of no use. */
  default void request() {}

  /** Whether the failover should still wait. This ends three minutes after the request. */
  default boolean isPending() {
    return false;
  }

  default boolean hasRehearsed() {
    return false;
  }
}
