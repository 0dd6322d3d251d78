package io.engramdb.node.cli;

import io.engramdb.node.orchestration.ClusterReport;
import io.engramdb.node.orchestration.EncryptionProgress;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.orchestration.Progress;
import io.engramdb.node.orchestration.WaitLimit;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.LocalCluster;
import io.engramdb.node.orchestration.local.Seed;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** What {@code engram up} does to one existing cluster, which may be one of several regions. */
@NullMarked
final class ClusterStart {

  /** What {@code -o json} prints. */
  record Result(String directory, String state, List<String> started, ClusterReport report) {}

  private final ClusterDirectory files;
  private final LocalCluster cluster;
  private final UpOptions options;
  private final Progress progress;
  private boolean needsRestart;

  ClusterStart(ClusterDirectory files, UpOptions options, Progress progress) {
    this.files = files;
    this.options = options;
    this.progress = progress;
    cluster = new LocalCluster(files.root(), progress);
  }

  static void requireNoSeed(Seed seed, Path existing) throws CliException {
    if (!seed.equals(Seed.NONE)) {
      throw new CliException(
          "there is a cluster in "
              + existing
              + " already; --from-rdb and --restore are for a new one, in another --dir");
    }
  }

  /** Stores a change of the settings and any new shards, for {@link #start} to apply. */
  void update(UnaryOperator<ClusterSettings> change) {
    ClusterSettings desired = change.apply(cluster.settings());
    needsRestart = !desired.equals(cluster.settings());
    if (needsRestart) {
      // A refused change must not leave new shards behind.
      cluster.plan(desired);
    }
    if (options.shards != null && options.shards > cluster.settings().shards()) {
      cluster.addEmptyShards(options.shards);
      progress.message("new shards have no slots yet: engram rebalance gives them their part");
    }
    if (needsRestart) {
      cluster.update(change.apply(cluster.settings()));
    }
  }

  /** Returns when the cluster takes writes. A supervisor will resume an unfinished operation. */
  Result start(WaitLimit limit, boolean supervised) {
    LocalCluster.Started started = cluster.start(limit);
    ClusterReport report = started.report();
    if (needsRestart) {
      cluster.reconcile(limit);
      report = ClusterReport.of(cluster.access().observe());
    } else if (started.names().isEmpty()) {
      progress.message("every member runs already");
    }
    if (options.dataKeyFile != null) {
      EncryptionProgress encryption =
          Poll.value(
              limit.duration(),
              () -> cluster.status().encryption(),
              each -> each.state() == EncryptionProgress.State.ON);
      progress.message("Encryption at rest: " + encryption.text());
    }
    if (cluster.operation() != null && !supervised) {
      progress.message("an operation is unfinished; to resume it: engram " + cluster.operation());
    }
    return new Result(files.root().toString(), report.state(), started.names(), report);
  }

  /** Returns the verdict, and how to connect. */
  String text(Result result) {
    return StatusText.verdict(result.report()) + "\n" + ConnectText.of(files, cluster.describe());
  }
}
