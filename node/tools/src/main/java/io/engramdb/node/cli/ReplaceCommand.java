package io.engramdb.node.cli;

import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.ClusterReport;
import io.engramdb.node.orchestration.Replacement;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code engram replace}: a new member takes the place of one that has lost its disk. What is to be
 * done is written down first; this command, or {@code engram up}, completes what was interrupted.
 */
@Command(
    name = "replace",
    description = {
      "Replace a member that has lost its disk.",
      "A new member with another name starts in its zone and on its ports, catches up, and takes"
          + " its place. Writes go on meanwhile. To repeat it does no harm.",
      "With --cluster, first start the new member yourself, with log-join yes."
    },
    mixinStandardHelpOptions = true)
final class ReplaceCommand implements Callable<Integer> {

  @Mixin DirectoryOption directory;
  @Mixin ClusterOption remote;
  @Mixin OutputOptions output;

  @Parameters(paramLabel = "MEMBER", description = "its name, as engram status shows it")
  String name;

  @Option(
      names = "--force",
      description = "also a member that runs, which is stopped first, or that still has its log")
  boolean force;

  @Option(
      names = "--with",
      paramLabel = "MEMBER",
      description = "with --cluster: the successor, if several members ask to join")
  @Nullable String joining;

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      description = "how long the new member may take to catch up (default: 3600)")
  int waitSeconds = 3600;

  /** What {@code -o json} prints. */
  record Result(String lost, String successor, String state) {}

  @Override
  public Integer call() {
    Duration limit = remote.timeout(waitSeconds);
    try (ClusterAccess cluster = remote.open(directory, output)) {
      String successor =
          remote.isRemote()
              ? Replacement.run(cluster, name, joining, force, limit)
              : directory.cluster(output).replace(name, force, limit);
      ClusterReport report = ClusterReport.of(cluster.observe());
      output.result(
          new Result(name, successor, report.state()),
          successor + " has replaced " + name + "\n" + remote.adapt(StatusText.verdict(report)));
      return ExitCode.OK;
    }
  }
}
