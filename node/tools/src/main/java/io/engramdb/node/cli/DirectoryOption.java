package io.engramdb.node.cli;

import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.LocalCluster;
import io.engramdb.node.orchestration.local.LocalRegions;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option that says which cluster is meant. */
final class DirectoryOption {
  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "directory of the cluster (default: ./.engram)")
  Path path = Path.of(".engram");

  ClusterDirectory open() {
    return new ClusterDirectory(path);
  }

  LocalCluster cluster(Progress progress) {
    return new LocalCluster(path, progress);
  }

  LocalRegions regions() {
    return new LocalRegions(path);
  }
}
