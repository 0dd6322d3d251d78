package io.engramdb.node.cli;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.ClusterReport;
import io.engramdb.node.orchestration.EncryptionProgress;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.orchestration.local.ClusterDirectory;
import io.engramdb.node.orchestration.local.ClusterSettings;
import io.engramdb.node.orchestration.local.LocalCluster;
import io.engramdb.node.orchestration.local.Seed;
import io.engramdb.node.orchestration.local.Supervisor;
import io.engramdb.node.restore.Restore;
import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * {@code engram up}: makes a cluster, or starts what is missing of one, and returns when it takes
 * writes. The servers live on when this command ends.
 */
@Command(
    name = "up",
    description = {
      "Start a three-zone cluster on this machine.",
      "In a directory that holds a cluster it starts whatever does not run, with the settings that"
          + " the cluster was made with."
    },
    mixinStandardHelpOptions = true)
final class UpCommand implements Callable<Integer> {
  private static final Duration SUPERVISION_INTERVAL = Duration.ofMillis(500);

  @Mixin DirectoryOption directory;
  @Mixin UpOptions options;
  @Mixin OutputOptions output;

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      description = "how long to wait until the cluster takes writes (default: 60)")
  int waitSeconds = 60;

  @Option(
      names = "--from-rdb",
      paramLabel = "FILE",
      split = ",",
      splitSynopsisLabel = ",",
      description = {
        "RDB files of Redis or Valkey with which a new cluster begins: every data node gets the"
            + " keys of all of them before it starts.",
        "Refused where there is a cluster already, and for a file that is damaged or holds what is"
            + " not supported."
      })
  List<Path> fromRdb = List.of();

  @Option(
      names = "--skip-modules",
      description =
          "with --from-rdb or --restore: leave out keys that only a module understands, and say how"
              + " many")
  boolean skipModules;

  @Option(
      names = "--supervise",
      description =
          "stay in the foreground: restart crashed members, replace those that lost their disk, and"
              + " resume an interrupted scale or upgrade")
  boolean supervise;

  @Mixin RestoreOptions restoring;

  /** What {@code -o json} prints. */
  record Result(String directory, String state, List<String> started, ClusterReport report) {}

  @Override
  public Integer call() throws CliException {
    options.check();
    Seed seed = sources().isEmpty() ? Seed.files(fromRdb) : Seed.restore(restoring.request());
    if (restoring.dryRun) {
      return dryRun();
    }
    LocalCluster cluster = directory.cluster(output);
    boolean existed = cluster.exists();
    boolean changed = existed && update(cluster, seed);
    if (!existed) {
      cluster.create(options.forNewCluster(), skipModules ? seed.skippingModules() : seed);
    }
    try {
      start(cluster, changed);
    } catch (AdminException e) {
      if (!supervise || !existed) {
        throw e;
      }
      // Such as a lost disk, which the supervisor repairs.
      output.progress("warning: " + e.getMessage());
    }
    if (supervise) {
      output.progress("supervising; Ctrl-C leaves the members running, engram down stops them");
      Supervisor supervisor = cluster.supervisor();
      while (supervisor.heal()) {
        Poll.pause(SUPERVISION_INTERVAL);
      }
      output.progress("the cluster was stopped");
    }
    return ExitCode.OK;
  }

  /** Applies the options to an existing cluster. Returns whether members have to restart. */
  private boolean update(LocalCluster cluster, Seed seed) throws CliException {
    if (!seed.equals(Seed.NONE)) {
      throw new CliException(
          "there is a cluster in "
              + directory.open().root()
              + " already; --from-rdb and --restore are for a new one, in another --dir");
    }
    options.requireAgreement(directory.open(), cluster.settings());
    ClusterSettings desired = options.withChangeable(cluster.settings());
    boolean changed = !desired.equals(cluster.settings());
    if (changed) {
      // A refused change must not leave new shards behind.
      cluster.plan(desired);
    }
    if (options.shards != null && options.shards > cluster.settings().shards()) {
      cluster.addEmptyShards(options.shards);
      output.progress("new shards have no slots yet: engram rebalance gives them their part");
    }
    if (changed) {
      cluster.update(options.withChangeable(cluster.settings()));
    }
    return changed;
  }

  private void start(LocalCluster cluster, boolean changed) {
    Duration limit = Duration.ofSeconds(waitSeconds);
    LocalCluster.Started started = cluster.start(limit);
    ClusterReport report = started.report();
    if (changed) {
      cluster.reconcile(limit);
      report = ClusterReport.of(cluster.access().observe());
    } else if (started.names().isEmpty()) {
      output.progress("every member runs already");
    }
    if (options.dataKeyFile != null) {
      EncryptionProgress encryption =
          Poll.value(
              limit,
              () -> cluster.status().encryption(),
              progress -> progress.state() == EncryptionProgress.State.ON);
      output.progress("Encryption at rest: " + encryption.text());
    }
    if (cluster.operation() != null && !supervise) {
      output.progress("an operation is unfinished; to resume it: engram " + cluster.operation());
    }
    ClusterDirectory files = directory.open();
    output.result(
        new Result(files.root().toString(), report.state(), started.names(), report),
        StatusText.verdict(report) + "\n" + ConnectText.of(files, cluster.describe()));
    ExposureWarning.of(cluster.settings().host(), cluster.settings().password())
        .ifPresent(options.spec.commandLine().getErr()::println);
  }

  private List<StoreUrl> sources() {
    List<StoreUrl> sources = restoring.sources();
    if (!sources.isEmpty() && !fromRdb.isEmpty()) {
      throw new ParameterException(
          options.spec.commandLine(), "--restore and --from-rdb exclude each other");
    }
    if (skipModules && sources.isEmpty() && fromRdb.isEmpty()) {
      throw new ParameterException(
          options.spec.commandLine(), "--skip-modules needs --restore or --from-rdb");
    }
    return sources;
  }

  private int dryRun() throws CliException {
    try {
      List<String> lines = new Restore(restoring.request().withDataKey(options.dataKeyFile)).plan();
      output.result(lines, String.join("\n", lines));
      return ExitCode.OK;
    } catch (IOException e) {
      throw new CliException("can't restore: " + e.getMessage(), e);
    }
  }
}
