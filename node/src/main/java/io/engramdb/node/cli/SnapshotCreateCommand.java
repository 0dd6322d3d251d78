package io.engramdb.node.cli;

import io.engramdb.snapshot.store.StoredSnapshot;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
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
  public Integer call() throws CliException, InterruptedException {
    if (remote.isRemote()) {
      return new RemoteCommands(remote, output)
          .createSnapshot(SnapshotOptions.url(options.spec, options.store), waitSeconds);
    }
    ClusterDirectory files = directory.open();
    if (!files.holdsCluster()) {
      throw new CliException("there is no cluster in " + files.root());
    }
    ClusterFile cluster = files.read();
    for (int shard = 0; shard < cluster.shardCount(); shard++) {
      String folder = cluster.shardCount() == 1 ? null : ClusterFile.shardName(shard);
      create(new ClusterSnapshot(files, cluster.only(shard), output, waitSeconds), folder);
    }
    return ExitCode.OK;
  }

  private void create(ClusterSnapshot snapshot, @Nullable String folder)
      throws CliException, InterruptedException {
    ClusterMember member = snapshot.choose(0);
    options.run(
        folder,
        store -> {
          // Before the node does its work: an address that is wrong is said at once.
          store.objects().ping();
          snapshot.make(member);
          StoredSnapshot stored = snapshot.publish(member, store);
          output.result(
              SnapshotText.document(stored), stored.path() + " is in " + store.description());
          return ExitCode.OK;
        });
  }
}
