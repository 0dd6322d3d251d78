package io.engramdb.node.cli;

import io.engramdb.node.orchestration.ClusterStatus;
import io.engramdb.node.orchestration.Step;
import io.engramdb.node.orchestration.WaitLimit;
import io.engramdb.node.orchestration.local.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options and the output that {@code scale} and {@code upgrade} share. */
final class ReconcileOptions {

  /** What {@code -o json} prints: the planned or completed steps, and the state afterwards. */
  record Result(
      boolean dryRun,
      List<StepText> steps,
      String state,
      long featureVersion,
      ClusterStatus status) {}

  @Option(names = "--dry-run", description = "check and print the steps, and change nothing")
  boolean dryRun;

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      description =
          "how long one step may take (default: until it has made no progress for 3600 s)")
  @Nullable Integer waitSeconds;

  WaitLimit stepLimit(OutputOptions output) {
    if (waitSeconds != null && waitSeconds < 1) {
      throw new ParameterException(output.spec.commandLine(), "--wait-seconds must be at least 1");
    }
    return WaitLimit.ofFlag(waitSeconds, Duration.ofHours(1));
  }

  int print(LocalCluster cluster, List<Step> steps, OutputOptions output) {
    ClusterStatus status = cluster.status();
    long featureVersion = Objects.requireNonNullElse(status.featureVersion(), 0L);
    List<String> lines = new ArrayList<>();
    if (steps.isEmpty()) {
      lines.add("nothing to do");
    }
    if (dryRun) {
      steps.forEach(step -> lines.add(StepText.line(step, lines.size(), steps.size())));
    } else {
      lines.add(StatusText.render(status));
    }
    output.result(
        new Result(
            dryRun,
            steps.stream().map(StepText::of).toList(),
            status.state(),
            featureVersion,
            status),
        String.join("\n", lines));
    return ExitCode.OK;
  }
}
