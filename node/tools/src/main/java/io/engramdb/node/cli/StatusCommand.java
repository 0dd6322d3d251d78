package io.engramdb.node.cli;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.ClusterAccess;
import io.engramdb.node.orchestration.ClusterStatus;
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
      "1:degraded: a primary serves, a member is missing or slots overlap",
      "2:down: no primary serves, or --cluster cannot be queried"
    })
final class StatusCommand implements Callable<Integer> {
  @Mixin DirectoryOption directory;
  @Mixin ClusterOption remote;
  @Mixin OutputOptions output;

  @Override
  public Integer call() {
    if (!remote.isRemote()) {
      if (directory.regions().exists()) {
        return RegionsStatus.print(directory.regions(), output);
      }
      LocalStatus status = LocalStatus.of(directory.open(), output);
      output.result(status, status.text());
      return ExitCode.ofState(status.cluster().state());
    }
    try (ClusterAccess cluster = remote.connect()) {
      return print(ClusterStatus.of(cluster.observe(), Instant.now()));
    } catch (AdminException e) {
      // Not exit code 1, which would tell a monitor that a primary serves.
      output.spec.commandLine().getErr().println("engram: " + e.getMessage());
      return ExitCode.DOWN;
    }
  }

  private int print(ClusterStatus status) {
    output.result(status, remote.adapt(StatusText.render(status)));
    return ExitCode.ofState(status.state());
  }
}
