package io.engramdb.node.cli;

import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.ClusterBackup;
import io.engramdb.snapshot.objects.StoreUrl;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code engram snapshot create}. */
@Command(
    name = "create",
    description = {
      "Have the snapshotter of a cluster, or else a replica, make a snapshot, and"
          + " bring it into a store.",
      "A primary is asked only if no other is up. It stays there until it is deleted by hand."
    },
    mixinStandardHelpOptions = true)
final class SnapshotCreateCommand implements Callable<Integer> {
  @Mixin SnapshotOptions options;
  @Mixin DirectoryOption directory;
  @Mixin ClusterOption remote;
  @Mixin OutputOptions output;

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      description = "how long the node may take to make it (default: 3600)")
  long waitSeconds = 3600;

  @Override
  public Integer call() {
    StoreUrl given = SnapshotOptions.url(options.spec, options.store).withDataKey(options.key.file);
    StoreUrl store = remote.isRemote() ? given : directory.cluster(output).backupTarget(given);
    try (ClusterAccess cluster = remote.open(directory, output)) {
      for (ClusterBackup.Stored each :
          new ClusterBackup(cluster, remote.timeout(waitSeconds), output).run(store)) {
        output.result(
            SnapshotText.document(each.snapshot()),
            each.snapshot().path() + " is in " + each.store());
      }
      return ExitCode.OK;
    }
  }
}
