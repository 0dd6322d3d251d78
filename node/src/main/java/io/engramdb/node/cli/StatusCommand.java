package io.engramdb.node.cli;

import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code engram status}: asks every member and gives a verdict. */
@Command(
    name = "status",
    description = "Show the state of a local or remote cluster.",
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:ok: every member is up and a primary serves",
      "1:degraded: a primary serves, a member is missing",
      "2:down: no primary serves, or --cluster cannot be queried"
    })
final class StatusCommand implements Callable<Integer> {
  @Mixin DirectoryOption directory;
  @Mixin ClusterOption remote;
  @Mixin OutputOptions output;

  @Override
  public Integer call() throws CliException, InterruptedException {
    if (remote.isRemote()) {
      return new RemoteCommands(remote, output).status();
    }
    ClusterDirectory files = directory.open();
    ClusterProbe probe = new ClusterProbe(files, files.read());
    ClusterReport report = probe.ask();
    StatusResult result = StatusResult.of(report, probe.verifiedBackupsMs(), Instant.now());
    output.result(result, result.text());
    return report.exitCode();
  }
}
