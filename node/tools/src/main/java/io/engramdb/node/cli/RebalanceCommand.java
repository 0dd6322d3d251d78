package io.engramdb.node.cli;

import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.ClusterReport;
import io.engramdb.node.orchestration.Rebalance;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code engram rebalance}: gives each shard as many slots as the others, while clients go on. */
@Command(
    name = "rebalance",
    description = {
      "Spread the slots of a cluster evenly over its shards.",
      "Clients go on meanwhile. To repeat it does no harm."
    },
    mixinStandardHelpOptions = true)
final class RebalanceCommand implements Callable<Integer> {

  @Mixin DirectoryOption directory;
  @Mixin ClusterOption remote;
  @Mixin OutputOptions output;

  @Override
  public Integer call() {
    try (ClusterAccess cluster = remote.open(directory, output)) {
      ClusterReport report =
          remote.isRemote()
              ? Rebalance.run(cluster, output)
              : directory.cluster(output).rebalance();
      output.result(report, remote.adapt(StatusText.render(report)));
      return ExitCode.OK;
    }
  }
}
