package io.engramdb.node.cli;

import static java.util.Objects.requireNonNullElse;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.autoscale.ScalingPolicy;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.LocalAutoscaling;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code engram up} for autoscaling. An omitted one keeps its stored value. */
@NullMarked
final class AutoscaleOptions {
  private static final String OFF = "off";
  private static final Pattern RANGE = Pattern.compile("([0-9]{1,9})-([0-9]{1,9})");

  @Option(
      names = "--autoscale",
      paramLabel = "MIN-MAX|off",
      description =
          "let the supervisor add and remove shards within these limits, such as 1-4; the cluster"
              + " keeps this and the next four options")
  @Nullable String limits;

  @Option(
      names = "--autoscale-memory",
      paramLabel = "PERCENT",
      description =
          "how full a shard may get (default: " + ScalingPolicy.DEFAULT_MEMORY_PERCENT + ")")
  @Nullable Integer memoryPercent;

  @Option(
      names = "--autoscale-load",
      paramLabel = "PERCENT",
      description =
          "how busy a shard's thread may get (default: " + ScalingPolicy.DEFAULT_LOAD_PERCENT + ")")
  @Nullable Integer loadPercent;

  @Option(
      names = "--autoscale-out-seconds",
      paramLabel = "N",
      description =
          "how long a target is exceeded before shards are added (default: "
              + ScalingPolicy.DEFAULT_SCALE_OUT_SECONDS
              + ")")
  @Nullable Integer scaleOutSeconds;

  @Option(
      names = "--autoscale-in-seconds",
      paramLabel = "N",
      description =
          "how long fewer shards suffice before one is removed (default: "
              + ScalingPolicy.DEFAULT_SCALE_IN_SECONDS
              + ")")
  @Nullable Integer scaleInSeconds;

  /**
   * Returns the policy that the cluster will have, or null for none. With a policy, {@code
   * --shards} is only the size of a new cluster, so that the same command line works after scaling.
   */
  @Nullable ScalingPolicy resolve(ClusterDirectory files, UpOptions options, Progress progress) {
    ScalingPolicy stored = OFF.equals(limits) ? null : stored(files, progress);
    try {
      ScalingPolicy policy = merge(stored, options);
      if (policy != null && files.holdsCluster()) {
        ClusterSettings settings = files.read().settings();
        LocalAutoscaling.check(policy, settings);
        if (options.shards != null && options.shards != settings.shards()) {
          progress.message("--shards is ignored, because autoscaling sets the number of shards");
        }
        options.shards = null;
      } else if (policy != null) {
        LocalAutoscaling.check(policy, options.check());
        options.shards = requireNonNullElse(options.shards, policy.minShards());
        policy.requireAllows(options.shards);
        options.heap = requireNonNullElse(options.heap, defaultHeap(policy, options));
      }
      return policy;
    } catch (AdminException e) {
      throw new ParameterException(options.spec.commandLine(), e.getMessage(), e);
    }
  }

  /** A damaged policy does not keep the cluster from starting. */
  private static @Nullable ScalingPolicy stored(ClusterDirectory files, Progress progress) {
    try {
      return new LocalAutoscaling(files).policy().orElse(null);
    } catch (AdminException e) {
      progress.message("warning: autoscaling: " + e.getMessage());
      return null;
    }
  }

  /** The machine needs memory for the most shards, not only for the first. */
  private static String defaultHeap(ScalingPolicy policy, UpOptions options) {
    return ClusterSettings.builder()
        .shards(policy.maxShards())
        .clustersOnMachine(requireNonNullElse(options.regions, 1))
        .build()
        .heap();
  }

  private @Nullable ScalingPolicy merge(@Nullable ScalingPolicy stored, UpOptions options) {
    if (stored == null && (limits == null || limits.equals(OFF))) {
      if (hasDetails()) {
        throw new ParameterException(
            options.spec.commandLine(), "the options --autoscale-* need --autoscale MIN-MAX");
      }
      return null;
    }
    ScalingPolicy base = requireNonNullElse(stored, ScalingPolicy.of(1, 1));
    Matcher range =
        RANGE.matcher(requireNonNullElse(limits, base.minShards() + "-" + base.maxShards()));
    if (!range.matches()) {
      throw new ParameterException(
          options.spec.commandLine(), "--autoscale is MIN-MAX, such as 1-4, or off");
    }
    return new ScalingPolicy(
        Integer.parseInt(range.group(1)),
        Integer.parseInt(range.group(2)),
        requireNonNullElse(memoryPercent, base.memoryPercent()),
        requireNonNullElse(loadPercent, base.loadPercent()),
        requireNonNullElse(scaleOutSeconds, base.scaleOutSeconds()),
        requireNonNullElse(scaleInSeconds, base.scaleInSeconds()));
  }

  private boolean hasDetails() {
    return Stream.of(memoryPercent, loadPercent, scaleOutSeconds, scaleInSeconds)
        .anyMatch(Objects::nonNull);
  }

  /** Stores the result of {@link #resolve}. */
  void store(@Nullable ScalingPolicy policy, ClusterDirectory files) {
    LocalAutoscaling stored = new LocalAutoscaling(files);
    if (OFF.equals(limits)) {
      stored.turnOff();
    } else if (policy != null && !policy.equals(stored(files, _ -> {}))) {
      stored.turnOn(policy);
    }
  }
}
