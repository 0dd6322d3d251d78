package io.engramdb.node.cli;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.Poll;
import io.engramdb.node.orchestration.WaitLimit;
import io.engramdb.node.orchestration.autoscale.ScalingPolicy;
import io.engramdb.node.orchestration.local.LocalCluster;
import io.engramdb.node.orchestration.local.LocalRegion;
import io.engramdb.node.orchestration.local.LocalRegions;
import io.engramdb.node.orchestration.local.Seed;
import io.engramdb.node.orchestration.local.Supervisor;
import io.engramdb.node.restore.Restore;
import io.engramdb.snapshot.objects.StoreUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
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
  private static final Duration DEFAULT_WAIT = Duration.ofSeconds(60);

  @Mixin DirectoryOption directory;
  @Mixin UpOptions options;
  @Mixin OutputOptions output;

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      description =
          "how long to wait until the cluster takes writes (default: until the members have made"
              + " no progress for 60 s)")
  @Nullable Integer waitSeconds;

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

  @Mixin AutoscaleOptions autoscaling;
  @Mixin RestoreOptions restoring;

  @Override
  public Integer call() throws CliException {
    options.check();
    Seed seed = sources().isEmpty() ? Seed.files(fromRdb) : Seed.restore(restoring.request());
    if (restoring.dryRun) {
      return dryRun();
    }
    seed = skipModules ? seed.skippingModules() : seed;
    WaitLimit limit = WaitLimit.ofFlag(waitSeconds, DEFAULT_WAIT);
    List<Supervisor> supervisors =
        options.regions != null || directory.regions().exists()
            ? startRegions(seed, limit)
            : List.of(startCluster(seed, limit));
    if (supervise) {
      output.progress("supervising; Ctrl-C leaves the members running, engram down stops them");
      while (heal(supervisors)) {
        Poll.pause(SUPERVISION_INTERVAL);
      }
      output.progress("the cluster was stopped");
    }
    return ExitCode.OK;
  }

  /** Every region gets the same policy, and scales by itself. */
  private List<Supervisor> startRegions(Seed seed, WaitLimit limit) throws CliException {
    LocalRegions regions = directory.regions();
    List<LocalRegion> present = regions.exists() ? regions.regions() : List.of();
    ScalingPolicy policy =
        autoscaling.resolve(
            present.isEmpty() ? directory.open() : present.getFirst().files(), options, output);
    List<Supervisor> supervisors =
        new RegionsStart(regions, options, output, limit, supervise).run(seed);
    regions.regions().forEach(region -> autoscaling.store(policy, region.files()));
    return supervisors;
  }

  private Supervisor startCluster(Seed seed, WaitLimit limit) throws CliException {
    ScalingPolicy policy = autoscaling.resolve(directory.open(), options, output);
    LocalCluster cluster = directory.cluster(output);
    ClusterStart start = new ClusterStart(directory.open(), options, output);
    boolean existed = cluster.exists();
    if (existed) {
      ClusterStart.requireNoSeed(seed, directory.open().root());
      options.requireAgreement(directory.open(), cluster.settings());
      start.update(options::withChangeable);
    } else {
      cluster.create(options.forCreation(), seed);
    }
    autoscaling.store(policy, directory.open());
    if (policy != null && !supervise) {
      output.progress("autoscaling, while a supervisor runs: " + policy.describe());
    }
    try {
      ClusterStart.Result result = start.start(limit, supervise);
      output.result(result, start.text(result));
      ExposureWarning.of(cluster.settings().host(), cluster.settings().password())
          .ifPresent(options.spec.commandLine().getErr()::println);
    } catch (AdminException e) {
      if (!supervise || !existed) {
        throw e;
      }
      // Such as a lost disk, which the supervisor repairs.
      output.progress("warning: " + e.getMessage());
    }
    return cluster.supervisor();
  }

  /** Takes one step in each cluster. Returns false once all of them have been stopped. */
  private static boolean heal(List<Supervisor> supervisors) {
    boolean running = false;
    for (Supervisor supervisor : supervisors) {
      running |= supervisor.heal();
    }
    return running;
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
