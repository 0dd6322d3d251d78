package io.engramdb.node.cli;

import io.engramdb.node.orchestration.WaitLimit;
import io.engramdb.node.orchestration.local.LocalCluster;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code engram upgrade}. */
@Command(
    name = "upgrade",
    description = {
      "Restart the local cluster with this build, one process at a time, replicas first.",
      "Run it again to resume after an interruption."
    },
    mixinStandardHelpOptions = true)
final class UpgradeCommand implements Callable<Integer> {

  @Mixin DirectoryOption directory = new DirectoryOption();
  @Mixin ReconcileOptions options = new ReconcileOptions();
  @Mixin OutputOptions output = new OutputOptions();

  @Override
  public Integer call() {
    WaitLimit limit = options.stepLimit(output);
    LocalCluster cluster = directory.cluster(output);
    return options.print(
        cluster, options.dryRun ? cluster.planUpgrade() : cluster.upgrade(limit), output);
  }
}
