package io.engramdb.node.cli;

import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.rdb.ModulePolicy;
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

  @Mixin RestoreOptions restoring;

  /** What {@code -o json} prints. */
  record Result(String directory, String state, List<String> started, ClusterReport report) {}

  @Override
  public Integer call() throws CliException, InterruptedException {
    options.check();
    List<StoreUrl> sources = sources();
    if (restoring.dryRun) {
      return dryRun(sources);
    }
    ClusterDirectory files = directory.open();
    files.requireUsable();
    ClusterSettings wanted = files.holdsCluster() ? null : options.forNewCluster();
    if (wanted != null) {
      ClusterStart.requireFreePorts(wanted, ClusterPlan.create(wanted).members());
    }
    try (ClusterDirectory.Lock lock = files.lock()) {
      ClusterFile cluster = load(files, sources);
      ClusterStart start = new ClusterStart(files, cluster, output);
      ClusterReport report = start.run(Duration.ofSeconds(waitSeconds));
      output.result(
          new Result(files.root().toString(), report.state(), start.startedNames(), report),
          StatusText.verdict(report) + "\n" + ConnectText.of(files, cluster));
      ExposureWarning.of(cluster.settings().host(), cluster.settings().password())
          .ifPresent(options.spec.commandLine().getErr()::println);
      return ExitCode.OK;
    }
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

  private int dryRun(List<StoreUrl> sources) throws CliException {
    try {
      List<String> lines = restoring.plan(sources);
      output.result(lines, String.join("\n", lines));
      return ExitCode.OK;
    } catch (IOException e) {
      throw new CliException("can't restore: " + e.getMessage(), e);
    }
  }

  private ClusterFile load(ClusterDirectory files, List<StoreUrl> sources) throws CliException {
    if (files.holdsCluster()) {
      if (!fromRdb.isEmpty() || !sources.isEmpty()) {
        throw new CliException(
            "there is a cluster in "
                + files.root()
                + " already; --from-rdb and --restore are for a new one, in another --dir");
      }
      ClusterFile cluster = files.read();
      options.requireAgreement(files, cluster.settings());
      // The command that made it may have ended before it could note that the cluster serves.
      cluster = files.lacksVoter(cluster) ? cluster.asInitialized() : cluster;
      if (options.shards != null && options.shards > cluster.shardCount()) {
        cluster = ClusterPlan.grow(cluster, options.shards);
        files.write(cluster);
        output.progress("new shards have no slots yet: engram rebalance gives them their part");
      }
      return cluster;
    }
    ClusterFile cluster = ClusterPlan.create(options.forNewCluster());
    ClusterSeed seed =
        new ClusterSeed(
            files, cluster, skipModules ? ModulePolicy.SKIP : ModulePolicy.FAIL, output);
    if (!fromRdb.isEmpty()) {
      seed.plant(fromRdb);
    } else if (!sources.isEmpty()) {
      seed.restore(restoring, sources);
    }
    files.write(cluster);
    return cluster;
  }
}
