package io.engramdb.node.cli;

import io.engramdb.txlog.api.TxLogConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code engram replace}: a new member takes the place of one that has lost its disk. What is to be
 * done is written down first; this command, or {@code engram up}, completes what was interrupted.
 */
@Command(
    name = "replace",
    description = {
      "Replace a member that has lost its disk.",
      "A new member with another name starts in its zone and on its ports, catches up, and takes"
          + " its place. Writes go on meanwhile. To repeat it does no harm.",
      "With --cluster, first start the new member yourself, with log-join yes."
    },
    mixinStandardHelpOptions = true)
final class ReplaceCommand implements Callable<Integer> {
  private static final Duration STOP_LIMIT = Duration.ofSeconds(15);

  @Mixin DirectoryOption directory;
  @Mixin ClusterOption remote;
  @Mixin OutputOptions output;

  @Parameters(paramLabel = "MEMBER", description = "its name, as engram status shows it")
  String name;

  @Option(
      names = "--force",
      description = "also a member that runs, which is stopped first, or that still has its log")
  boolean force;

  @Option(
      names = "--with",
      paramLabel = "MEMBER",
      description = "with --cluster: the successor, if several members ask to join")
  @Nullable String joining;

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      description = "how long the new member may take to catch up (default: 3600)")
  int waitSeconds = 3600;

  /** What {@code -o json} prints. */
  record Result(String lost, String successor, String state) {}

  @Override
  public Integer call() throws CliException, InterruptedException {
    if (remote.isRemote()) {
      return new RemoteCommands(remote, output).replace(name, joining, force, waitSeconds);
    }
    ClusterDirectory files = directory.open();
    ClusterFile cluster = files.read();
    try (ClusterDirectory.Lock lock = files.lock()) {
      // Another command may have changed it before this one had the lock.
      cluster = files.read();
      if (cluster.replacement() == null && cluster.member(name).isPresent()) {
        cluster = begin(files, cluster, cluster.member(name).get());
      }
      ClusterMember successor = successor(cluster);
      ClusterReport report =
          new ClusterStart(files, cluster, output).run(Duration.ofSeconds(waitSeconds));
      output.result(
          new Result(name, successor.name(), report.state()),
          successor.name() + " has replaced " + name + "\n" + StatusText.verdict(report));
      return ExitCode.OK;
    }
  }

  /** Who has, or will have, the place of the lost member. */
  private ClusterMember successor(ClusterFile cluster) throws CliException {
    ClusterFile.Replacement other = cluster.replacement();
    if (other != null && !other.lost().equals(name)) {
      throw new CliException(
          "%s is being replaced; complete that first: engram replace %s"
              .formatted(other.lost(), other.lost()));
    }
    for (ClusterMember member : cluster.members()) {
      if (ClusterPlan.isSuccessor(member, name)) {
        return member;
      }
    }
    throw new CliException(
        "there is no member %s; there are %s"
            .formatted(
                name,
                cluster.members().stream()
                    .map(ClusterMember::name)
                    .collect(Collectors.joining(", "))));
  }

  private ClusterFile begin(ClusterDirectory files, ClusterFile cluster, ClusterMember lost)
      throws CliException, InterruptedException {
    if (lost.role().equals(ClusterMember.SNAPSHOTTER)) {
      throw new CliException(name + " has no vote and needs no successor; engram up starts it");
    }
    ClusterReport report = new ClusterProbe(files, cluster).ask().only(lost.shard());
    MemberProcess process = new MemberProcess(files, lost);
    if (!force) {
      requireLost(files, lost, process);
    }
    requireOthers(report);
    if (process.find().isPresent()) {
      ProcessHandle running = process.find().get();
      running.destroy();
      if (!MemberProcess.awaitExit(running, STOP_LIMIT)) {
        throw new CliException(name + " does not stop: process " + running.pid());
      }
      output.progress(name + "  stopped");
    }
    ClusterFile changed = cluster.replacing(lost, ClusterPlan.successor(lost));
    files.write(changed);
    return changed;
  }

  private void requireLost(ClusterDirectory files, ClusterMember lost, MemberProcess process)
      throws CliException {
    if (process.find().isPresent()) {
      throw new CliException(
          "%s runs, process %d; to replace it all the same add --force"
              .formatted(name, process.find().get().pid()));
    }
    Path log = files.log(lost);
    boolean hasLog;
    try {
      hasLog = !TxLogConfig.isUnused(log);
    } catch (IOException e) {
      output.progress(log + " can't be read: " + e.getMessage());
      hasLog = false;
    }
    if (hasLog) {
      throw new CliException(
          name + " still has its log: engram up starts it; to replace it all the same add --force");
    }
  }

  /** All others are needed: with one less there would be no majority that could agree to it. */
  private void requireOthers(ClusterReport report) throws CliException {
    List<String> missing =
        report.members().stream()
            .filter(each -> !each.isUp() && !each.name().equals(name))
            .filter(each -> !each.role().equals(MemberReport.SNAPSHOTTER))
            .map(MemberReport::name)
            .toList();
    if (!missing.isEmpty()) {
      throw new CliException(
          "%s is not up either; start it first: engram up".formatted(String.join(", ", missing)));
    }
    if (report.primary().isEmpty()) {
      throw new CliException("no primary serves, so nobody can be replaced: see engram status");
    }
  }
}
