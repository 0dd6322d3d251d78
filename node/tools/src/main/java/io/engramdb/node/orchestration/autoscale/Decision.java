package io.engramdb.node.orchestration.autoscale;

/** The result of a rule, with its reason as a clause. */
sealed interface Decision {

  /** Another number of shards. */
  record Change(int shards, String reason) implements Decision {}

  /** A reason not to act. Holds with the same cause are reported once. */
  record Hold(Cause cause, String reason) implements Decision {}

  /** The kinds of holds. */
  enum Cause {
    CHANGING,
    UNHEALTHY,
    AT_MAXIMUM,
    CACHE,
    UNEVEN_DATA,
    UNEVEN_LOAD,
    WOULD_NOT_FIT,
    REGION_AWAY,
    REFUSED
  }
}
