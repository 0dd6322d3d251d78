package io.engramdb.node.orchestration.autoscale;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.admin.v1.Reason;

/**
 * The limits and targets of autoscaling. An invalid value fails with INVALID_ARGUMENT. The names of
 * the components are stored.
 *
 * @param memoryPercent the share of its capacity that a shard's data should stay below
 * @param loadPercent the share of the time that a shard thread should be busy at most
 * @param scaleOutSeconds how long a target must be exceeded before shards are added
 * @param scaleInSeconds how long fewer shards must have sufficed before one is removed
 */
public record ScalingPolicy(
    int minShards,
    int maxShards,
    int memoryPercent,
    int loadPercent,
    int scaleOutSeconds,
    int scaleInSeconds) {

  public static final int MAX_SHARDS = 500;
  public static final int DEFAULT_MEMORY_PERCENT = 70;
  public static final int DEFAULT_LOAD_PERCENT = 60;
  public static final int DEFAULT_SCALE_OUT_SECONDS = 60;
  public static final int DEFAULT_SCALE_IN_SECONDS = 3600;

  public ScalingPolicy {
    range("the minimum number of shards", minShards, 1, MAX_SHARDS, "");
    range("the maximum number of shards", maxShards, minShards, MAX_SHARDS, "");
    range("the memory target", memoryPercent, 5, 90, " percent");
    range("the load target", loadPercent, 5, 90, " percent");
    range("the scale-out delay", scaleOutSeconds, 5, 3600, " seconds");
    range("the scale-in delay", scaleInSeconds, scaleOutSeconds, 7 * 86_400, " seconds");
  }

  /** Returns a policy with the default targets and delays. */
  public static ScalingPolicy of(int minShards, int maxShards) {
    return new ScalingPolicy(
        minShards,
        maxShards,
        DEFAULT_MEMORY_PERCENT,
        DEFAULT_LOAD_PERCENT,
        DEFAULT_SCALE_OUT_SECONDS,
        DEFAULT_SCALE_IN_SECONDS);
  }

  /** Refuses a manual change that the autoscaler would undo at once. */
  public void requireAllows(int shards) {
    if (shards < minShards || shards > maxShards) {
      throw new AdminException(
          Reason.FAILED_PRECONDITION,
          "autoscaling keeps %s to %s shards, not %s; change its limits or turn it off"
              .formatted(minShards, maxShards, shards));
    }
  }

  /** Returns the policy in one line, for a status. */
  public String describe() {
    return "%s to %s shards, memory target %s%%, load target %s%%, adds after %s, removes after %s"
        .formatted(
            minShards,
            maxShards,
            memoryPercent,
            loadPercent,
            duration(scaleOutSeconds),
            duration(scaleInSeconds));
  }

  static String duration(int seconds) {
    if (seconds % 3600 == 0) {
      return seconds / 3600 + " h";
    }
    return seconds % 60 == 0 ? seconds / 60 + " min" : seconds + " s";
  }

  private static void range(String name, int value, int least, int most, String unit) {
    if (value < least || value > most) {
      throw new AdminException(
          Reason.INVALID_ARGUMENT,
          "%s must be from %s to %s%s, not %s".formatted(name, least, most, unit, value));
    }
  }
}
