package io.engramdb.node.orchestration.autoscale;

/** Something that a shard can run out of. Its level is the used share, from 0 to about 1. */
enum Resource {
  /** The data and their indexes, against memory plus flash. */
  DATA("%s is %s%% full"),
  /** The part of the data that cannot move to flash, against memory. Zero without a flash tier. */
  RESIDENT("the data that cannot move to flash fill the memory of %s to %s%%"),
  /** The time of the busiest shard thread among the data nodes. */
  LOAD("the thread of %s is %s%% busy");

  /** Shards are removed only while the others would stay below this share of the target. */
  private static final double CALM_SHARE = 0.7;

  /** A change aims at this share of the target, so that the next one is not due at once. */
  private static final double AIM_SHARE = 0.85;

  private final String clause;

  Resource(String clause) {
    this.clause = clause;
  }

  double target(ScalingPolicy policy) {
    return (this == LOAD ? policy.loadPercent() : policy.memoryPercent()) / 100.0;
  }

  double calm(ScalingPolicy policy) {
    return CALM_SHARE * target(policy);
  }

  double aim(ScalingPolicy policy) {
    return AIM_SHARE * target(policy);
  }

  String describe(String shard, double level) {
    return clause.formatted(shard, percent(level));
  }

  static long percent(double level) {
    return Math.round(100 * level);
  }
}
