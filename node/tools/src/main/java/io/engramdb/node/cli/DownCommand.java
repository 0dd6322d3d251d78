package io.engramdb.node.cli;

import io.engramdb.node.orchestration.local.LocalCluster;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code engram down}: stops every member of the local cluster. All are asked at the same moment:
 * nobody is left to hand over to. What does not end in time is killed; nothing that was
 * acknowledged depends on a proper end.
 */
@Command(
    name = "down",
    description = "Stop the local cluster; its data stays.",
    mixinStandardHelpOptions = true)
final class DownCommand implements Callable<Integer> {

  @Mixin DirectoryOption directory;
  @Mixin OutputOptions output;

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      description = "kill what has not stopped by then (default: 15)")
  int waitSeconds = 15;

  @Option(
      names = "--snapshot",
      description = {
        "make a snapshot first, and bring it into the cluster's --snapshot-store if it has one.",
        "Nobody can write from its beginning on. If it fails, nothing is stopped"
      })
  boolean snapshot;

  @Option(
      names = "--snapshot-wait-seconds",
      paramLabel = "N",
      description = "how long a node may take to make it (default: 3600)")
  long snapshotWaitSeconds = 3600;

  @Override
  public Integer call() {
    LocalCluster cluster = directory.cluster(output);
    Duration limit = Duration.ofSeconds(waitSeconds);
    LocalCluster.Stopped result =
        snapshot
            ? cluster.stopWithSnapshot(null, Duration.ofSeconds(snapshotWaitSeconds), limit)
            : cluster.stop(limit);
    int count = result.stopped().size() + result.killed().size();
    output.result(
        result,
        count == 0
            ? "nothing was running"
            : "stopped " + count + " processes; engram up starts them again");
    return ExitCode.OK;
  }
}
