package io.engramdb.node.cli;

import io.engramdb.node.orchestration.local.DirectoryLock;
import io.engramdb.node.orchestration.local.LocalCluster;
import io.engramdb.node.orchestration.local.LocalRegions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
  public Integer call() throws CliException {
    LocalCluster.Stopped result =
        directory.regions().exists() ? stop(directory.regions()) : stop(directory.cluster(output));
    int count = result.stopped().size() + result.killed().size();
    output.result(
        result,
        count == 0
            ? "nothing was running"
            : "stopped " + count + " processes; engram up starts them again");
    return ExitCode.OK;
  }

  private LocalCluster.Stopped stop(LocalCluster cluster) {
    Duration limit = Duration.ofSeconds(waitSeconds);
    return snapshot
        ? cluster.stopWithSnapshot(null, Duration.ofSeconds(snapshotWaitSeconds), limit)
        : cluster.stop(limit);
  }

  private LocalCluster.Stopped stop(LocalRegions regions) throws CliException {
    List<String> stopped = new ArrayList<>();
    List<String> killed = new ArrayList<>();
    try (DirectoryLock _ = regions.lock()) {
      RegionProgress.forEach(
          regions.regions(),
          output,
          (region, progress) -> {
            LocalCluster.Stopped own = stop(region.cluster(progress));
            own.stopped().forEach(name -> stopped.add(region.name() + "/" + name));
            own.killed().forEach(name -> killed.add(region.name() + "/" + name));
          });
    }
    return new LocalCluster.Stopped(stopped, killed);
  }
}
