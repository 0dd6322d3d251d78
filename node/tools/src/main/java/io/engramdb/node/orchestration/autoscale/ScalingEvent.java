package io.engramdb.node.orchestration.autoscale;

import java.util.Objects;

/**
 * A decision of the autoscaler. The names of the components and of the kinds are stored.
 *
 * @param toShards equal to {@code fromShards} for a hold
 * @param reason a clause in lower case; it names shards and slots, but never a key
 */
public record ScalingEvent(long timeMs, Kind kind, int fromShards, int toShards, String reason) {

  public ScalingEvent {
    Objects.requireNonNull(kind, "kind");
    Objects.requireNonNull(reason, "reason");
  }

  /** What the autoscaler has done. */
  public enum Kind {
    SCALE_OUT,
    SCALE_IN,
    /** It has a lasting reason not to act. */
    HOLD
  }

  /** Returns the decision and its reason, as a sentence without a full stop. */
  public String message() {
    return switch (kind) {
      case SCALE_OUT -> "Scaling out from " + fromShards + " to " + shards() + ": " + reason;
      case SCALE_IN -> "Scaling in from " + fromShards + " to " + shards() + ": " + reason;
      case HOLD -> "Staying at " + shards() + ": " + reason;
    };
  }

  private String shards() {
    return toShards + (toShards == 1 ? " shard" : " shards");
  }
}
