package io.engramdb.operator.api;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.engramdb.node.orchestration.autoscale.ScalingPolicy;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import org.jspecify.annotations.NullMarked;

/** The spec's autoscaling policy. Its minimum is the spec's {@code shards}. */
@NullMarked
public record Autoscaling(
    @Required @Min(1) @Max(ScalingPolicy.MAX_SHARDS) int maxShards,
    @JsonPropertyDescription("Target for a shard's data. Default: 70.") @Min(5) @Max(90)
        Integer memoryPercent,
    @JsonPropertyDescription("Target for a shard's thread. Default: 60.") @Min(5) @Max(90)
        Integer loadPercent,
    @JsonPropertyDescription("Delay before shards are added. Default: 60.") @Min(5) @Max(3600)
        Integer scaleOutSeconds,
    @JsonPropertyDescription("Delay before a shard is removed. Default: 3600.")
        @Min(5)
        @Max(604_800)
        Integer scaleInSeconds) {
  public Autoscaling {
    memoryPercent = requireNonNullElse(memoryPercent, ScalingPolicy.DEFAULT_MEMORY_PERCENT);
    loadPercent = requireNonNullElse(loadPercent, ScalingPolicy.DEFAULT_LOAD_PERCENT);
    scaleOutSeconds = requireNonNullElse(scaleOutSeconds, ScalingPolicy.DEFAULT_SCALE_OUT_SECONDS);
    scaleInSeconds = requireNonNullElse(scaleInSeconds, ScalingPolicy.DEFAULT_SCALE_IN_SECONDS);
  }

  /** Fails with INVALID_ARGUMENT if a value is out of range. */
  public ScalingPolicy policy(int minShards) {
    return new ScalingPolicy(
        minShards, maxShards, memoryPercent, loadPercent, scaleOutSeconds, scaleInSeconds);
  }
}
