package io.engramdb.node.cli;

import io.engramdb.node.orchestration.local.DirectoryLock;
import io.engramdb.node.orchestration.local.LocalRegions;
import io.engramdb.node.regions.GroupStatus;
import io.engramdb.node.regions.RegionAdmin;
import io.engramdb.node.regions.RegionCluster;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code engram region remove}. */
@Command(
    name = "remove",
    description = {
      "Remove regions from their group. A running region hands over all its writes first, and keeps"
          + " its data as an ordinary cluster.",
      "List every member that still runs. Repeating the command completes an interrupted one."
    },
    mixinStandardHelpOptions = true)
@NullMarked
final class RegionRemoveCommand implements Callable<Integer> {
  @Mixin RegionOptions options = new RegionOptions();
  @Mixin OutputOptions output = new OutputOptions();

  @Parameters(paramLabel = "NAME", arity = "1..*", description = "the regions to remove")
  Set<String> names = new LinkedHashSet<>();

  @Option(
      names = "--dead",
      description = "do not contact them; their writes that no other region has received are lost")
  boolean dead;

  @Override
  public Integer call() throws CliException {
    RegionAdmin admin = options.admin(output);
    List<RegionCluster> clusters =
        options.clusters(admin).stream()
            .filter(cluster -> !dead || !names.contains(cluster.name()))
            .toList();
    if (clusters.isEmpty()) {
      throw options.usage(
          "--dead needs the regions that remain: list them with --dir or --cluster");
    }
    for (LocalRegions local : options.localGroups()) {
      // Otherwise the next engram up would add the region again.
      try (DirectoryLock _ = local.lock()) {
        local.dropPending(names);
      }
    }
    GroupStatus group = RegionCommand.ask(() -> admin.remove(clusters, names, dead));
    output.result(RegionStatusCommand.Result.of(group), GroupText.render(group));
    // Such as a name that the group does not have.
    return group.problems().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
  }
}
