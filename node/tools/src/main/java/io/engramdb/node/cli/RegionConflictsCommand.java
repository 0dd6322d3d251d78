package io.engramdb.node.cli;

import io.engramdb.node.admin.AdminException;
import io.engramdb.node.regions.LostWrites;
import io.engramdb.node.regions.RegionAdmin;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code engram region conflicts}. */
@Command(
    name = "conflicts",
    description = {
      "List recent writes that a concurrent write of another region has replaced or voided.",
      "The region of the later write records a conflict, so list all regions. Each primary keeps"
          + " those of its last 1000 keys in memory, until a restart or a failover."
    },
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:every shard of the listed regions has answered, with or without conflicts",
      "2:a region or a shard cannot be queried, so the list is incomplete"
    })
@NullMarked
final class RegionConflictsCommand implements Callable<Integer> {
  @Mixin RegionOptions options = new RegionOptions();
  @Mixin OutputOptions output = new OutputOptions();

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "list the newest N, up to 10000 (default: 100)")
  int limit = 100;

  @Override
  public Integer call() {
    if (limit < 1 || limit > RegionAdmin.MAX_CONFLICTS) {
      throw options.usage("--limit must be from 1 to " + RegionAdmin.MAX_CONFLICTS);
    }
    RegionAdmin admin = options.admin(output);
    try {
      LostWrites found = admin.conflicts(options.clusters(admin), limit);
      output.result(ConflictText.document(found), ConflictText.render(found));
      return found.problems().isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
    } catch (IOException | CliException | AdminException e) {
      output.spec.commandLine().getErr().println("engram: " + e.getMessage());
      return ExitCode.INCOMPLETE;
    }
  }
}
