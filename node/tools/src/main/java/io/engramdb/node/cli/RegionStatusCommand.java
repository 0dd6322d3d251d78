package io.engramdb.node.cli;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.orchestration.ClusterReport;
import io.engramdb.node.regions.GroupStatus;
import io.engramdb.node.regions.RegionAdmin;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code engram region status}. */
@Command(
    name = "status",
    description = "Show the regions of a group, and the links into those that are listed.",
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:every region is active, and every link shown is up",
      "1:a region is unreachable, joining or leaving, or a link is not up",
      "2:no cluster can be queried, or none is a region"
    })
@NullMarked
final class RegionStatusCommand implements Callable<Integer> {
  @Mixin RegionOptions options = new RegionOptions();
  @Mixin OutputOptions output = new OutputOptions();

  /** What {@code -o json} prints. The state is ok, degraded or unlinked. */
  record Result(
      String state, String groupId, List<GroupStatus.Member> regions, List<String> problems) {

    static Result of(GroupStatus group) {
      List<String> problems = GroupText.problems(group);
      String healthy = group.groupId().isEmpty() ? "unlinked" : ClusterReport.OK;
      return new Result(
          problems.isEmpty() ? healthy : ClusterReport.DEGRADED,
          group.groupId(),
          group.regions(),
          problems);
    }
  }

  @Override
  public Integer call() {
    RegionAdmin admin = options.admin(output);
    try {
      GroupStatus group = admin.status(options.clusters(admin));
      Result result = Result.of(group);
      output.result(result, GroupText.render(group));
      return ExitCode.ofState(result.state());
    } catch (IOException | CliException | AdminException e) {
      output.spec.commandLine().getErr().println("engram: " + e.getMessage());
      return ExitCode.DOWN;
    }
  }
}
